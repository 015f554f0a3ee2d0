import type { Clock, Uuid } from '../../base/index.ts';
import { type LogSettings, logKey, type PartitionLog } from '../../log/index.ts';
import {
  encodeEventBatch,
  METADATA_TOPIC,
  type MetadataEvent,
  overtakeStoreToken,
  rememberFactors,
  SAFETY_LEVEL,
  TRANSACTION_STATE,
} from '../../metadata/index.ts';
import { decodeConfChange, FORCED_TERM_STEP, replicaIdsField, type Term } from '../../raft/index.ts';
import { METADATA_ID } from '../data-folder/metadata-opener.ts';
import { forceSoleVoter } from './forced-log.ts';
import type { PlannedPartition, RecoveryPlan } from './recovery-plan.ts';
import { REVOKED_FOLDERS, revokedFoldersOf } from './revoked-folders.ts';

const NOT_CHOSEN = 'the recovery continues without this replica';

/** Skipped producer ids; far more than the lost nodes can have handed out without the survivors. */
const PRODUCER_IDS_SKIPPED = 1_000_000_000;
/** Skipped epochs of assignments, and with them replica ids that the lost nodes may have given out. */
const EPOCHS_SKIPPED = 100_000;
/** Number of logs that are written together, and of assignments in a batch of the metadata. */
const PARTITIONS_AT_ONCE = 500;

type Endings = ReadonlyMap<PlannedPartition, { readonly batches: readonly Buffer[] }>;

/**
 * Rewrites the folders of stopped nodes so that they form the whole cluster, with one replica of each partition. The
 * folders are marked meanwhile, so that no node starts with some groups rewritten. After a crash, a new plan continues.
 */
export class SurvivorRecovery {
  readonly #plan: RecoveryPlan;
  readonly #settings: LogSettings;
  readonly #clock: Clock;

  /** `settings`: see `planRecovery`. */
  constructor(plan: RecoveryPlan, settings: LogSettings, clock: Clock) {
    this.#plan = plan;
    this.#settings = settings;
    this.#clock = clock;
  }

  /** `endings`: batches to append to some logs; `audit`: an event for the metadata. Rejects with LogError or DiskError. */
  async run(endings: Endings, audit: MetadataEvent): Promise<void> {
    const { survivors, controller, partitions } = this.#plan;
    await this.#mark(true);
    // After a crash, the next plan must end the remaining transactions as this one does. So a partition that is not
    // complete must not come to look so, and what proves a commit goes only when all transactions have their markers.
    await this.#deleteReplicas(({ condition }) => condition !== 'complete');
    await this.#rewrite(
      partitions.filter(({ topic }) => topic !== TRANSACTION_STATE),
      endings,
    );
    await this.#rewrite(
      partitions.filter(({ topic }) => topic === TRANSACTION_STATE),
      endings,
    );
    await this.#deleteReplicas(({ condition }) => condition === 'complete');
    await this.#rewriteMetadata(audit);
    // Last, so that a crash never leaves only an older copy. These members get the metadata again when they start.
    for (const { logs } of survivors.filter((each) => each !== controller)) await logs.giveUp(METADATA_ID, NOT_CHOSEN);
    await this.#mark(false);
  }

  async #mark(isRecovering: boolean): Promise<void> {
    const { survivors, state } = this.#plan;
    const revokedFolders = [...revokedFoldersOf(state), ...this.#lostFolders().keys()];
    for (const { store, record } of survivors) {
      // An old copy is all that is left, so it must not wait to be rebuilt. A repeated recovery still needs the mark.
      const isOldCopy = isRecovering && record.isOldCopy === true;
      await store.save({ ...record, revokedFolders, isRecovering, isOldCopy });
    }
  }

  /** A term above all leader epochs that clients can have seen. */
  termFor(log: PartitionLog, leaderEpoch: Term): Term {
    return Math.max(log.hardState.term, log.lastTerm, leaderEpoch) + FORCED_TERM_STEP;
  }

  /** An id above those of all producers that are still running. Sharing one would drop batches as duplicates. */
  nextProducerId(): number {
    return this.#plan.state.nextProducerId + PRODUCER_IDS_SKIPPED;
  }

  #lostFolders(): ReadonlyMap<Uuid, string> {
    const known = this.#plan.lostMembers.filter(({ directoryId }) => directoryId !== '');
    return new Map(known.map(({ directoryId, nodeId }) => [directoryId, String(nodeId)]));
  }

  /**
   * Deletes the replicas that are not kept, of the chosen partitions and of unknown ones. They must not return to their
   * groups with the members that they remember.
   */
  async #deleteReplicas(isChosen: (partition: PlannedPartition) => boolean): Promise<void> {
    const planned = new Map(this.#plan.partitions.map((partition) => [logKey(partition), partition]));
    for (const { record, logs } of this.#plan.survivors) {
      const obsolete = logs.found.filter((id) => {
        const partition = planned.get(logKey(id));
        if (partition === undefined) return id.topic !== METADATA_TOPIC;
        return isChosen(partition) && (partition.nodeId !== record.nodeId || partition.condition === 'lost');
      });
      await Promise.all(obsolete.map((id) => logs.giveUp(id, NOT_CHOSEN)));
    }
  }

  async #rewrite(partitions: readonly PlannedPartition[], endings: Endings): Promise<void> {
    for (const { record, logs } of this.#plan.survivors) {
      const own = partitions.filter(({ nodeId, condition }) => nodeId === record.nodeId && condition !== 'damaged');
      for (const some of slices(own)) {
        await Promise.all(
          some.map(async (planned) => {
            const { topic, topicId, partition, nodeId, leaderEpoch } = planned;
            const log = await logs.open({ topic, topicId, partition }, this.#settings);
            await planned.rebuiltProducers?.apply();
            await forceSoleVoter(log, nodeId, this.termFor(log, leaderEpoch), endings.get(planned)?.batches);
          }),
        );
      }
    }
  }

  async #rewriteMetadata(audit: MetadataEvent): Promise<void> {
    const { controller, state, partitions, lostMembers } = this.#plan;
    const { nodeId } = controller.record;
    const factors = state.topics().flatMap((topic) => rememberFactors(state, topic.id, [...topic.partitions.keys()]));
    const assignments = partitions.map((partition) => this.#assignment(partition));
    const log = await controller.logs.open(METADATA_ID, this.#settings);
    const nowMs = this.#clock.wallMs();
    // One batch, so that no member is forgotten before its folder is revoked.
    const last: MetadataEvent[] = [audit];
    for (const member of state.members.values()) {
      last.push({ kind: 'broker-fenced', nodeId: member.nodeId });
      if (lostMembers.includes(member)) last.push({ kind: 'broker-removed', nodeId: member.nodeId });
      else if (member.draining) last.push({ kind: 'broker-draining', nodeId: member.nodeId, draining: false });
    }
    last.push(
      // The empty list first, which also forgets the members whose metadata was lost.
      { kind: 'metadata-members', voters: [], learners: [] },
      { kind: 'metadata-members', voters: [nodeId], learners: [] },
      { kind: 'producer-ids-allocated', next: this.nextProducerId() },
      overtakeStoreToken(state, `recovered-${Math.floor(nowMs)}`),
      { kind: 'configs-changed', ...REVOKED_FOLDERS, changes: Object.fromEntries(this.#lostFolders()) },
    );
    if (log.replicaId !== (state.metadataReplicaIds[nodeId] ?? 0)) {
      last.push({ kind: 'metadata-replica', nodeId, replicaId: log.replicaId });
    }
    const batches = [...slices(factors), ...slices(assignments), last].map((events) =>
      encodeEventBatch(events, false, nowMs),
    );
    // The log is about to start at a snapshot, of which it may have only a part, or nothing.
    const lacksSnapshot = log.trackedEnd.startOffset > log.logStartOffset;
    const snapshot = [...slices(lacksSnapshot ? [...state.snapshot()] : [])].map((events) =>
      encodeEventBatch(events, true, nowMs),
    );
    await forceSoleVoter(log, nodeId, this.termFor(log, 0), [...snapshot, ...batches], lacksSnapshot);
  }

  /** The kept log keeps its replica id, which may be newer or older than the one in the surviving metadata. */
  #assignment({ topicId: id, partition, nodeId, log }: PlannedPartition): MetadataEvent {
    const { state } = this.#plan;
    const replicas = [nodeId];
    const event = {
      kind: 'partition-assignment',
      id,
      partition,
      replicas,
      target: null,
      holders: replicas,
      lost: [],
    } as const;
    const pending = log?.confChangesAfter(log.membershipIndex).map(({ data }) => decodeConfChange(data)) ?? [];
    const known = [state.assignment(id, partition), log?.membership, ...pending].map((each) => each?.epoch ?? 0);
    const replicaId = log?.replicaId ?? 0;
    const last = Math.max(...known, replicaId);
    if (last === 0 && state.featureLevel < SAFETY_LEVEL) return event;
    return { ...event, epoch: last + EPOCHS_SKIPPED, ...replicaIdsField(replicas, () => replicaId) };
  }
}

function* slices<Item>(items: readonly Item[]): Iterable<readonly Item[]> {
  for (let from = 0; from < items.length; from += PARTITIONS_AT_ONCE) {
    yield items.slice(from, from + PARTITIONS_AT_ONCE);
  }
}
