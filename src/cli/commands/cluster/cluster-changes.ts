import { setTimeout as sleep } from 'node:timers/promises';
import type { AdminClient } from '../../../admin/index.ts';
import { formatAddress } from '../../../base/index.ts';
import type { Progress, RebalancePlan } from '../../../cluster/index.ts';
import type { PartitionMove, PartitionOutcome } from '../../../metadata/index.ts';
import { type ClusterOptions, withCluster } from '../../connection/cluster-session.ts';
import { CommandError, InterruptedError, UsageError } from '../../failure.ts';
import { note, printJson, printLine, printTable, report } from '../../output/output.ts';
import { StepProgress } from '../../output/progress.ts';
import { adviceAfterRestart } from './restart-advice.ts';

/** Interval for polling the progress of a reassignment. */
const POLL_MS = 500;

export interface TimeoutOptions extends ClusterOptions {
  /** Timeout in seconds. */
  readonly timeout: number;
}

/** `chronik cluster add-node ID` */
export function addNode(nodeId: number, options: TimeoutOptions): Promise<void> {
  return follow(
    options,
    { nodeId, added: true },
    `node ${nodeId} takes part in the cluster; the balancer moves partitions to it, or at once: chronik cluster rebalance`,
    (client, signal) => client.addNode(nodeId, options.timeout * 1_000, signal),
  );
}

/** `chronik cluster remove-node ID [--cancel]` */
export async function removeNode(nodeId: number, options: ClusterOptions & { cancel?: boolean }): Promise<void> {
  if (options.cancel === true) {
    await withCluster(options, (client) => client.cancelRemoval(nodeId));
    report(options.output, { nodeId, canceled: true }, `node ${nodeId} stays in the cluster`);
    return;
  }
  const text = `node ${nodeId} is removed and exits by itself: disable its service; its data folder is no longer needed`;
  await follow(options, { nodeId, removed: true }, text, async function* (client, signal) {
    // Follow the removal through another node: one that has left gets no more updates, not even of its removal.
    const { members } = await client.status();
    const staying = members.filter((member) => member.nodeId !== nodeId && member.state === 'up');
    await client.prefer(staying.map(({ raftHost, raftPort }) => formatAddress(raftHost, raftPort)));
    yield* client.removeNode(nodeId, signal);
  });
}

/** `chronik cluster transfer-leader TOPIC PARTITION --to ID` */
export async function transferLeader(
  topic: string,
  partition: number,
  options: TimeoutOptions & { to: number },
): Promise<void> {
  const { to, timeout } = options;
  await withCluster(options, (client) => client.transferLeader({ topic, partition }, to, timeout * 1_000));
  report(options.output, { topic, partition, leader: to }, `node ${to} leads ${topic}-${partition}`);
}

/** `chronik cluster restart-partition TOPIC PARTITION --accept-data-loss --offset N` */
export async function restartPartition(
  topic: string,
  partition: number,
  options: ClusterOptions & { readonly offset: number },
): Promise<void> {
  const { offset } = options;
  await withCluster(options, (client) => client.restartPartition({ topic, partition }, offset));
  const text = `${topic}-${partition} continues empty at offset ${offset}, with one replica`;
  report(options.output, { topic, partition, offset }, text);
  const advice = adviceAfterRestart(topic);
  if (advice !== undefined) note(advice);
}

export interface RebalanceCommandOptions extends ClusterOptions {
  readonly dryRun?: boolean;
  readonly replicationFactor?: number;
}

/** `chronik cluster rebalance [--dry-run]` */
export async function rebalance(options: RebalanceCommandOptions): Promise<void> {
  const request = options.replicationFactor === undefined ? {} : { replicationFactor: options.replicationFactor };
  if (options.dryRun === true) {
    const plan = await withCluster(options, (client) => client.planRebalance(request));
    if (options.output === 'json') printJson(planJson(plan));
    else printPlan(plan);
    return;
  }
  await follow(options, { rebalanced: true }, 'replicas and leaders are spread evenly', (client, signal) =>
    client.rebalance(request, signal),
  );
}

export interface ReassignOptions extends ClusterOptions {
  readonly cancel?: boolean;
  /** False with --no-wait. */
  readonly wait: boolean;
}

/** `chronik cluster reassign TOPIC:PARTITION=ID,ID… [--cancel] [--no-wait]` */
export async function reassign(words: readonly string[], options: ReassignOptions): Promise<void> {
  const moves = words.map((word) => parseMove(word, options.cancel === true));
  await withCluster(options, async (client) => {
    const outcomes = await client.reassign(moves);
    const refused = outcomes.filter(({ errorCode }) => errorCode !== 0);
    for (const { topic, partition, errorMessage } of refused) note(`${topic}-${partition}: ${errorMessage}`);
    const begun = moves.filter((_, at) => outcomes[at]!.errorCode === 0);
    const waits = options.wait && begun.length > 0 && options.cancel !== true;
    const missed = waits ? await waitForMoves(client, begun) : [];
    for (const { topic, partition, errorMessage } of missed) note(`${topic}-${partition}: ${errorMessage}`);
    if (options.output === 'json') {
      const byName = new Map(missed.map((each) => [`${each.topic}-${each.partition}`, each]));
      printJson(outcomes.map((each) => byName.get(`${each.topic}-${each.partition}`) ?? each));
    }
    if (refused.length > 0) throw new CommandError(`${refused.length} of ${moves.length} reassignments were refused`);
    if (missed.length > 0)
      throw new CommandError(`${missed.length} of ${moves.length} reassignments were not completed`);
    if (options.output === 'table') note(options.cancel === true ? 'canceled' : options.wait ? 'done' : 'begun');
  });
}

function parseMove(word: string, cancel: boolean): PartitionMove {
  const match = /^([^:=]+):(\d{1,6})(?:=(\d+(?:,\d+)*))?$/.exec(word);
  if (match === null || (match[3] === undefined) !== cancel) {
    const shape = cancel ? 'TOPIC:PARTITION, as in orders:0' : 'TOPIC:PARTITION=NODE,NODE, as in orders:0=1,2,3';
    throw new UsageError(`"${word}" must be ${shape}`);
  }
  const replicas = match[3] === undefined ? null : match[3].split(',').map(Number);
  return { topic: match[1]!, partition: Number(match[2]), replicas };
}

/**
 * Waits until none of the partitions is being reassigned, and returns those that have ended up elsewhere. Ctrl-C ends
 * the wait, not the reassignments.
 */
async function waitForMoves(
  client: AdminClient,
  moves: readonly PartitionMove[],
): Promise<readonly PartitionOutcome[]> {
  const wanted = new Set(moves.map(({ topic, partition }) => `${topic}-${partition}`));
  await watched(async (signal, progress) => {
    while (!signal.aborted) {
      const { reassignments, members } = await client.status();
      const moving = reassignments.filter(({ topic, partition }) => wanted.has(`${topic}-${partition}`));
      const lags = moving.flatMap(({ lagEntries }) => [...lagEntries.values()]);
      const known = lags.filter((lag) => lag !== undefined);
      const left = known.reduce((a, b) => a + b, 0);
      const count = known.length === lags.length ? left : left > 0 ? `at least ${left}` : 'an unknown number of';
      const down = members.find(
        ({ nodeId, state }) => state === 'fenced' && moving.some(({ lagEntries }) => lagEntries.has(nodeId)),
      );
      const work = down === undefined ? `${count} entries to copy` : `waiting for node ${down.nodeId}, which is down`;
      const message = moving.length === 0 ? 'the moves have ended' : work;
      progress.step({ message, done: wanted.size - moving.length, total: wanted.size });
      if (moving.length === 0) return;
      await sleep(POLL_MS);
    }
  });
  return client.checkMoves(moves);
}

/** Shows the progress of an operation until it ends, then reports `result` and `text`. */
async function follow(
  options: ClusterOptions,
  result: unknown,
  text: string,
  begin: (client: AdminClient, signal: AbortSignal) => AsyncIterable<Progress>,
): Promise<void> {
  await withCluster(options, (client) =>
    watched(async (signal, progress) => {
      for await (const step of begin(client, signal)) progress.step(step);
    }),
  );
  report(options.output, result, text);
}

/** Runs `work` until it ends, or until Ctrl-C: then the operation goes on without a watcher. */
async function watched(work: (signal: AbortSignal, progress: StepProgress) => Promise<void>): Promise<void> {
  const abort = new AbortController();
  const progress = new StepProgress();
  const interrupt = (): void => abort.abort();
  process.once('SIGINT', interrupt);
  try {
    await work(abort.signal, progress);
  } finally {
    process.off('SIGINT', interrupt);
    progress.end();
  }
  if (abort.signal.aborted)
    throw new InterruptedError('no longer watching; what was begun goes on in the cluster: chronik cluster status');
}

function planJson(plan: RebalancePlan): unknown {
  return { ...plan, before: Object.fromEntries(plan.before), after: Object.fromEntries(plan.after) };
}

function printPlan(plan: RebalancePlan): void {
  if (plan.moves.length === 0) {
    note('nothing to do: replicas and leaders are spread evenly');
    return;
  }
  printTable(
    ['TOPIC', 'PARTITION', 'FROM', 'TO'],
    plan.moves.map(({ topic, partition, from, to }) => [topic, partition, from.join(','), to.join(',')]),
  );
  printLine();
  const nodes = [...new Set([...plan.before.keys(), ...plan.after.keys()])].sort((a, b) => a - b);
  printTable(
    ['NODE', 'REPLICAS', 'THEN', 'LEADERS', 'THEN'],
    nodes.map((nodeId) => [
      nodeId,
      plan.before.get(nodeId)?.replicas ?? 0,
      plan.after.get(nodeId)?.replicas ?? 0,
      plan.before.get(nodeId)?.leaders ?? 0,
      plan.after.get(nodeId)?.leaders ?? 0,
    ]),
  );
  note(
    `\nreplicas to copy: ${plan.replicasMoved}, leaders to move: ${plan.leadersMoved}; without --dry-run it is done`,
  );
}
