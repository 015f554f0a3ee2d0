import { type ClusterResult, makeClusterPlan, runCluster, SOUND_CLUSTER } from '../../../sim/cluster/index.ts';
import type { SharedBuffer } from '../../../src/base/index.ts';
import { RefusedBatches } from '../../../src/broker/produce/refused-batches.ts';
import { MemberController } from '../../../src/cluster/controller/member-controller.ts';
import { PartitionLoader } from '../../../src/coordinator/runtime/loader.ts';
import { BatchCompactor, type CompactedBatch } from '../../../src/log/compaction/batch-compactor.ts';
import { EntryLog } from '../../../src/log/entries/entry-log.ts';
import { ProducerTable } from '../../../src/log/state/producer-table.ts';
import { EntryMemory } from '../../../src/log/tail/entry-memory.ts';
import { produceApi } from '../../../src/protocol/generated/produce.ts';
import type { ProduceResponse, Writer } from '../../../src/protocol/index.ts';
import { CoreRaftNode } from '../../../src/raft/node.ts';
import type { PendingAppend } from '../../../src/replication/append/pending-append.ts';
import { RaftPartition } from '../../../src/replication/raft-partition.ts';
import { ReplicaManager } from '../../../src/replication/replica-manager.ts';
import type { AppendOptions } from '../../../src/replication/types.ts';
import { startServer } from '../../../src/server/server.ts';
import { type ClusterMutant, patch } from './cluster-mutant.ts';
import { diskMutants } from './disk-mutants.ts';
import { shareMutants } from './share-mutants.ts';
import { tieringMutants } from './tiering-mutants.ts';
import { transactionMutants } from './transaction-mutants.ts';

/** Answers appends of one origin as soon as the leader alone has them. */
function acksOne(origin: AppendOptions['origin']): () => void {
  return patch(RaftPartition.prototype, 'submit', ({ value: submit }) => ({
    value(this: RaftPartition, records: Buffer, options: AppendOptions, pending: PendingAppend, memory?: SharedBuffer) {
      const acks = options.origin === origin && options.acks === -1 ? 1 : options.acks;
      submit.call(this, records, { ...options, acks }, pending, memory);
    },
  }));
}

/** Returns the answers for the partitions of a request in the wrong order. */
function swapAnswers(response: ProduceResponse): ProduceResponse {
  const { responses } = response;
  const offsets = responses.flatMap((topic) => topic.partitionResponses.map(({ baseOffset }) => baseOffset)).reverse();
  const swapped = responses.map((topic) => ({
    ...topic,
    partitionResponses: topic.partitionResponses.map((answer) => ({ ...answer, baseOffset: offsets.shift()! })),
  }));
  return { ...response, responses: swapped };
}

export const clusterMutants: readonly ClusterMutant[] = [
  {
    name: 'acknowledge acks=all without a quorum',
    bug: 'a failover loses acknowledged records',
    seedsMax: 60,
    sabotage: () => acksOne('client'),
  },
  {
    name: 'acknowledge offset commits without a quorum',
    bug: 'after a failover of the coordinator, a group continues at older offsets',
    seedsMax: 100,
    isRare: true,
    sabotage: () => acksOne('coordinator'),
  },
  {
    name: 'read beyond the high watermark',
    bug: 'consumers read records that the next leader does not have',
    seedsMax: 100,
    isRare: true,
    sabotage: () =>
      patch(EntryLog.prototype, 'highWatermark', () => ({
        get(this: EntryLog) {
          return this.logEndOffset;
        },
      })),
  },
  {
    name: 'lose the producer state in a failover',
    bug: 'a retry of an idempotent producer is stored twice, or always rejected',
    seedsMax: 60,
    sabotage: () =>
      patch(RaftPartition.prototype, 'onRole', ({ value: onRole }) => ({
        value(this: RaftPartition) {
          if (this.isLeader) Array.from((this.log.producers as ProducerTable).expire(Number.POSITIVE_INFINITY));
          return onRole.call(this);
        },
      })),
  },
  {
    name: 'accept every sequence number as new',
    bug: 'a retry stores its records twice',
    seedsMax: 60,
    sabotage: () => patch(ProducerTable.prototype, 'checkSequence', () => ({ value: () => ({ kind: 'ok' }) })),
  },
  {
    name: 'report a gap behind a refused batch',
    bug: 'after a change of leader, librdkafka bumps its epoch and stores unacknowledged records twice',
    seedsMax: 120,
    needs: ({ nodes }) => nodes.replicationFactor > 1,
    adapt: (plan) => ({ ...plan, load: { ...plan.load, pipeliningGapMs: 5 } }),
    sabotage: () => patch(RefusedBatches.prototype, 'note', () => ({ value: () => undefined })),
  },
  {
    name: 'ignore min.insync.replicas',
    bug: 'records are acknowledged with fewer replicas than required',
    seedsMax: 200,
    needs: ({ nodes }) => nodes.minInsyncReplicas > 1,
    sabotage: () =>
      patch(RaftPartition.prototype, 'settings', ({ get }) => ({
        get(this: RaftPartition) {
          return { ...get!.call(this), minInsyncReplicas: 1 };
        },
      })),
  },
  {
    name: 'start a group coordinator without loading its log',
    bug: 'after a failover of the coordinator, a group starts from the beginning',
    seedsMax: 60,
    sabotage: () =>
      patch(PartitionLoader.prototype, 'replay', () => ({ value: async () => ({ records: 0, sizeBytes: 0 }) })),
  },
  {
    name: 'keep a batch in a buffer without holding it',
    bug: 'the log and the followers get other bytes, because the memory is used again too early',
    seedsMax: 20,
    sabotage: () =>
      patch(EntryMemory.prototype, 'keep', ({ value: keep }) => ({
        value(this: EntryMemory, ...[entry, data, shared]: Parameters<EntryMemory['keep']>) {
          keep.call(this, entry, data, shared && { bytes: shared.bytes, retain() {}, release() {}, abandon() {} });
        },
      })),
  },
  {
    name: 'mix up the partitions of a response',
    bug: 'a producer gets the offset of another partition',
    seedsMax: 10,
    sabotage: () =>
      patch(produceApi, 'writeResponse', ({ value: write }) => ({
        value: (writer: Writer, response: ProduceResponse, version: number) =>
          write(writer, swapAnswers(response), version),
      })),
  },
  {
    name: 'remove the newest record of a key in compaction',
    bug: 'keys are missing from a compacted topic, or have an outdated value',
    seedsMax: 60,
    needs: ({ load, nodes }) => load.latestPartitions > 0 && nodes.cleanerBackoffMs < 1_000,
    sabotage: () =>
      patch(BatchCompactor.prototype, 'compact', ({ value: compact }) => ({
        value(this: BatchCompactor, batch: Buffer): CompactedBatch | undefined {
          return batch.readUInt32BE(batch.length - 4) % 2 === 0 ? undefined : compact.call(this, batch);
        },
      })),
  },
  {
    name: 'keep the logs of deleted topics',
    bug: 'a topic that is created again is not served, or has records of the deleted one',
    seedsMax: 60,
    needs: ({ faults }) => faults.some(({ kind }) => kind === 'recreate'),
    sabotage: () => patch(ReplicaManager.prototype, 'delete', () => ({ value: async () => {} })),
  },
  {
    name: 'remove a node before its replicas have moved',
    bug: 'partitions keep replicas on a node that no longer exists',
    seedsMax: 60,
    isRare: true,
    needs: ({ faults }) => faults.some(({ kind }) => kind === 'remove'),
    sabotage: () =>
      patch(MemberController.prototype, 'setDraining', ({ value: setDraining }) => ({
        async value(this: MemberController, nodeId: number, draining: boolean) {
          await setDraining.call(this, nodeId, draining);
          await this.leaveMetadata(nodeId, () => false);
          return this.remove(nodeId, () => false);
        },
      })),
  },
  {
    name: 'repeat elections without a backoff',
    bug: 'on an overloaded machine each election interrupts the previous one, and partitions have no leader for long',
    seedsMax: 200,
    needs: ({ faults }) => faults.some(({ kind }) => kind === 'starve'),
    sabotage: () =>
      patch(CoreRaftNode.prototype, 'tick', ({ value: tick }) => ({
        value(this: CoreRaftNode) {
          (this.core.settings as { electionBackoffMax: number }).electionBackoffMax = 1;
          return tick.call(this);
        },
      })),
  },
  {
    name: 'acknowledge without a sync',
    bug: 'a power failure of all nodes loses acknowledged records',
    seedsMax: 100,
    parts: {
      startServer: (options, dependencies) => {
        return startServer(
          { ...options, settings: new Map([...options.settings, ['wal.sync.enable', 'false']]) },
          dependencies,
        );
      },
    },
  },
  ...diskMutants,
  ...transactionMutants,
  ...shareMutants,
  ...tieringMutants,
];

/** Returns the first run that finds the mutant, up to `seedsMax`. */
export async function firstClusterCatch(mutant: ClusterMutant): Promise<ClusterResult | undefined> {
  for (let seed = 1; seed <= mutant.seedsMax; seed++) {
    const drawn = (mutant.makePlan ?? makeClusterPlan)(seed);
    const plan = mutant.adapt?.(drawn) ?? drawn;
    if (mutant.needs?.(plan) === false) continue;
    const mend = mutant.sabotage?.();
    const result = await runCluster(plan, mutant.parts ?? SOUND_CLUSTER).finally(() => mend?.());
    if (result.failure === undefined) continue;
    // A seed that fails without the deliberate bug proves nothing about it.
    if ((await runCluster(plan)).failure === undefined) return result;
  }
  return undefined;
}
