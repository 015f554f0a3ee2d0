import { setTimeout as sleep } from 'node:timers/promises';
import { deleteRecordsBefore, type KafkaClient } from '../../client/index.ts';
import type { TestNodes } from './nodes.ts';
import { endingTransaction, leadersOf, missingCoordinators, unsettledWrites, userTopics } from './settle.ts';
import type { TestClock } from './test-clock.ts';
import { waitUntil } from './wait.ts';

/** The table behind `ProducerStates`. The log calls this itself, but only with the real time. */
interface ExpiringProducers {
  expire(beforeMs: number): Iterable<void>;
}

/** Resolves when clients see the effects of all timeouts that have ended by the jump. */
export async function advanceTime(nodes: TestNodes, client: KafkaClient, clock: TestClock, ms: number): Promise<void> {
  const unsettled = unsettledWrites(nodes, () => true);
  const look = () => missingCoordinators(nodes, 'transactions') ?? missingCoordinators(nodes, 'groups') ?? unsettled();
  await waitUntil('the cluster to be ready for a jump in time', look);
  clock.advance(ms);
  // Later records must have later timestamps, or they would count as aged by the jump.
  for (const jumpMs = Date.now(); Date.now() === jumpMs;) await sleep(1);

  // Open transactions keep offsets and producers from expiring.
  await Promise.all(nodes.servers.map(({ parts }) => parts.coordinators.transactions.runtime.runPeriodicTasks()));
  await waitUntil('aborted transactions to end', () => endingTransaction(nodes));
  await Promise.all(nodes.servers.map(({ parts }) => parts.coordinators.groups.runtime.runPeriodicTasks()));
  for (const { parts, config } of nodes.servers) {
    const beforeMs = clock.timestampOfAge(config.number('producer.id.expiration.ms'));
    for (const { producers } of parts.logs.logs.values())
      Array.from((producers as unknown as ExpiringProducers).expire(beforeMs));
  }
  await deleteOldRecords(nodes, client, clock);
}

/** The log's own retention knows only the real time, and deletes whole segments. */
async function deleteOldRecords(nodes: TestNodes, client: KafkaClient, clock: TestClock): Promise<void> {
  for (const topic of userTopics(nodes)) {
    const deletions = [];
    for (const leader of leadersOf(nodes, topic)) {
      if (leader === undefined || !leader.settings.cleanupDelete || leader.settings.retentionMs < 0) continue;
      const { highWatermark, logStartOffset } = leader.status;
      const kept = await leader.offsetForTimestamp(
        Math.max(0, clock.timestampOfAge(leader.settings.retentionMs)),
        false,
      );
      const after = kept?.offset ?? highWatermark;
      const range = { before: logStartOffset, after, records: after - logStartOffset };
      if (range.records > 0) deletions.push({ topic: topic.name, partition: leader.partition, ...range });
    }
    if (deletions.length > 0) await deleteRecordsBefore(client, deletions);
  }
}
