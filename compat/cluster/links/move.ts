import { expect } from '../../../test/support/system/expect.ts';
import type { Scenario, Stage } from '../scenarios/scenario.ts';
import { LINK, Pair, type Side } from './pair.ts';

/** The topics of `LinkLoad.java`. */
const [PLAIN, COMPACTED, TRANSACTIONAL] = ['shop.plain', 'shop.compacted', 'shop.transactional'];
const TOPICS = [PLAIN, COMPACTED, TRANSACTIONAL];
const PARTITIONS = 3;
const SETTINGS: Readonly<Record<string, readonly string[]>> = {
  [PLAIN]: [],
  [COMPACTED]: ['cleanup.policy=compact', 'segment.ms=2000', 'min.cleanable.dirty.ratio=0.01', 'delete.retention.ms=1'],
  [TRANSACTIONAL]: ['message.timestamp.type=LogAppendTime'],
};
/** This group moves by a rolling restart, while the source is still written. */
const EARLY = 'shop.early';
/** This one stops before the end of the topics, and continues when the source is gone. */
const LATE = 'shop.late';
/** Offsets by which a partition must grow, so that several transactions have ended in it. */
const PROGRESS = 20;

async function startLoad({ source, clients, release }: Pair): Promise<void> {
  // As usual in production, although a single node at the target has fewer replicas.
  const inSync = `min.insync.replicas=${Math.min(2, source.cluster.nodes.length)}`;
  for (const topic of TOPICS)
    await clients.ask('create', source.admin, topic, source.replicas(PARTITIONS), inSync, ...SETTINGS[topic]!);
  await clients.ask('start-load', source.application);
  await clients.ask('join', source.application, EARLY, 'classic');
  await clients.ask('join', source.application, LATE, lateProtocol(release));
  for (const group of [EARLY, LATE]) await clients.ask('await-reading', source.application, group);
  // The link finds the log as an old compacted topic has it, and then has the usual day to copy a tombstone.
  await clients.ask('await-compaction', source.admin);
  await clients.ask('reset', source.admin, 'TOPIC', COMPACTED, 'delete.retention.ms');
}

function lateProtocol(release: number): string {
  return release < 4 ? 'classic' : 'consumer';
}

/**
 * Kills the leader of a partition on each of these sides at once, and waits until the copy continues: with three nodes, without them.
 */
async function killLeaders(pair: Pair, sides: readonly Side[], partition: number): Promise<void> {
  const leaders = await Promise.all(sides.map(({ cluster }) => cluster.leader(TRANSACTIONAL, partition)));
  await Promise.all(leaders.map((leader) => leader.kill()));
  for (const side of sides) if (side.cluster.nodes.length === 1) side.launch();
  await pair.awaitCopy(TOPICS, PROGRESS);
}

async function recover({ clients }: Pair, sides: readonly Side[]): Promise<void> {
  for (const side of sides) side.launch();
  for (const side of sides) {
    await side.formed();
    await clients.ask('await-in-sync', side.admin);
  }
}

async function restartRolling(pair: Pair): Promise<void> {
  const { source, target, clients } = pair;
  await clients.ask('join', target.application, EARLY, 'classic');
  await pair.awaitStatus('the new member is held', ({ problems }) =>
    problems.some(({ kind, subject }) => kind === 'held' && subject === EARLY),
  );
  await clients.ask('leave', source.application, EARLY);
  await pair.explained(clients.ask('await-reading', target.application, EARLY));
}

/** The whole procedure of a move, with the load and the groups of `LinkClients.java`. */
export async function move(stage: Stage, pair: Pair): Promise<void> {
  const { source, target, clients } = pair;
  await startLoad(pair);
  await pair.checkAndCreate('shop.*');
  await pair.awaitCopy(TOPICS);
  await killLeaders(pair, [source], 0);
  await killLeaders(pair, [target], 1);
  await recover(pair, [source, target]);
  await killLeaders(pair, [source, target], 2);
  // The source stays without its broker, so groups move and topics are promoted while it is degraded.
  await recover(pair, [target]);
  await restartRolling(pair);
  await clients.ask('leave', source.application, LATE);
  await pair.awaitCopy(TOPICS, PROGRESS);
  await clients.ask('stop-writing', source.application);
  await pair.promote();

  const [plain] = await pair.compare(PLAIN);
  const [compacted] = await pair.compare(COMPACTED, 'compacted');
  const [committed, all] = await pair.compare(TRANSACTIONAL);
  expect(all > committed, 'the source has no aborted records');
  stage.tell(
    `equal: ${plain} plain, ${compacted} compacted, ${committed} committed, ${all - committed} aborted records`,
  );
  await pair.link('verify', LINK);

  await source.cluster.killAll();
  await clients.ask('join', target.application, LATE, lateProtocol(pair.release));
  await clients.ask('start-load', target.application);
  await pair.explained(clients.ask('await-reading', target.application, LATE));
  await clients.ask('await-copy', target.admin, target.admin, PROGRESS, ...TOPICS);
  await clients.ask('stop-writing', target.application);
  await clients.ask('audit-load', target.application);
  for (const group of [EARLY, LATE]) await clients.ask('audit-group', target.application, group);
}

function moving(release: 3 | 4, nodes: 1 | 3, isExtra: boolean): Scenario {
  return {
    shows: `from three brokers of Kafka ${release} to ${nodes === 1 ? 'one node' : 'three nodes'}, while leaders are killed: equal records, and groups continue exactly`,
    chronikOnly: true,
    isExtra,
    run: async (stage) => move(stage, await Pair.start(stage, { release, source: { nodes: 3 }, target: { nodes } })),
  };
}

export const moves: Readonly<Record<string, Scenario>> = {
  'kafka-4-to-three': moving(4, 3, false),
  'kafka-4-to-one': moving(4, 1, true),
  'kafka-3-to-three': moving(3, 3, true),
  'kafka-3-to-one': moving(3, 1, true),
};
