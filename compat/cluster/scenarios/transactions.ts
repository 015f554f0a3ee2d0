import type { Cluster } from '../../../test/support/system/cluster.ts';
import { equal, expect, pause, until } from '../../../test/support/system/expect.ts';
import { Load } from '../../../test/support/system/load.ts';
import { runProgram } from '../../../test/support/system/tools.ts';
import { allClients } from '../../clients/checks.ts';
import { allInSync, ms, type Scenario, type Stage } from './scenario.ts';

/** The topics whose leaders coordinate transactions, groups and share groups. */
const COORDINATORS = ['__transaction_state', '__consumer_offsets', '__share_group_state'];
const SETTINGS = {
  'transaction.state.log.num.partitions': '3',
  'offsets.topic.num.partitions': '3',
  'share.coordinator.state.topic.num.partitions': '3',
};
/** Apache Kafka takes longer to replace a node. */
const DOWN_MS = { chronik: 1_500, kafka: 12_000 } as const;
const RECORDS = 6_000;
/**
 * From one kill to the next: longer than a session, so that groups can forget the members that a client has given up. If the
 * coordinator fails before that, they wait for them anew.
 */
const PAUSE_MS = 8_000;

/** Kills the leader of a partition of each of the topics, one after the other, and starts it again. */
async function killCoordinators(stage: Stage, cluster: Cluster, isDone: () => boolean): Promise<number> {
  let kills = 0;
  for (let turn = 0; !isDone(); turn++) {
    const topics = (await cluster.describe())?.topics;
    const topic = COORDINATORS[turn % COORDINATORS.length]!;
    const partitions = topics?.get(topic)?.length ?? 0;
    if (partitions > 0) {
      const node = await cluster.leader(topic, stage.random.between(0, partitions - 1));
      await node.kill();
      kills++;
      await pause(DOWN_MS[cluster.kind]);
      node.launch();
      await allInSync(cluster, 60_000);
    }
    for (const endMs = performance.now() + (partitions > 0 ? PAUSE_MS : 500); performance.now() < endMs && !isDone();)
      await pause(200);
  }
  return kills;
}

/** Runs a check of a client against three nodes while coordinators are killed. */
function check(client: string, name: string): Scenario {
  return {
    shows: `${client}: the check ${name}, while leaders and coordinators are killed`,
    run: async (stage) => {
      const cluster = await stage.cluster({ settings: SETTINGS });
      const { command, folder } = allClients.find((each) => each.name === client)!;
      const [program = '', ...parameters] = command;
      const environment = {
        COMPAT_BOOTSTRAP: cluster.bootstrap,
        COMPAT_REPLICATION: '3',
        COMPAT_RECORDS: `${RECORDS}`,
        PYTHONDONTWRITEBYTECODE: '1',
      };
      let isDone = false;
      const began = performance.now();
      const running = runProgram(program, [...parameters, name], { environment, folder, timeoutMs: 200_000 });
      const ended = running.finally(() => {
        isDone = true;
      });
      const [{ code, output }, kills] = await Promise.all([ended, killCoordinators(stage, cluster, () => isDone)]);
      expect(code === 0, `the check ended with ${code}:\n${output.split('\n').slice(-25).join('\n')}`);
      stage.tell(`${ms(performance.now() - began)}, ${kills} kills`);
    },
  };
}

export const transactions: Readonly<Record<string, Scenario>> = {
  'transactions-killed': {
    shows: 'a load that copies in transactions while coordinators are killed: each record once, and no aborted one',
    run: async (stage) => {
      const cluster = await stage.cluster({ settings: SETTINGS });
      const load = await Load.transactions({ bootstrap: cluster.bootstrap, topic: 'orders', partitions: 4 });
      try {
        await until(60_000, 'records are copied', () => load.stat.read > 0);
        load.resetGaps();
        const limit = performance.now() + 20_000;
        const kills = await killCoordinators(stage, cluster, () => performance.now() > limit);
        const last = await load.finish();
        equal(last.failed, 0, `broken promises: ${last.error}`);
        stage.tell(`${last.acked} committed, ${kills} kills, longest gap between commits ${last.longestGapMs} ms`);
      } finally {
        await load.kill();
      }
    },
  },
  'transactions-java': check('java-clients', 'transactional-chain'),
  'transactions-librdkafka': check('confluent-kafka', 'transactional-chain'),
  'streams-killed': check('java-streams', 'streams-exactly-once'),
  'share-group-killed': check('java-clients', 'share-group'),
};
