// Executes the plan of one topic. Each step can be repeated.
import { type KafkaClient, RawPartition } from '../client/index.ts';
import { ObjectStoreError } from '../object-store/index.ts';
import { ledgerOf } from '../recovery-points/index.ts';
import { intactPart, type RemoteManifest, type RemoteSegment } from '../tiering/index.ts';
import type { ChosenTopic } from './chosen-topics.ts';
import { BackupError, isDamage } from './errors.ts';
import {
  checkTarget,
  otherRecords,
  type PartitionResult,
  type RestoreContext,
  restorePartition,
  type TargetState,
} from './partition-restore.ts';
import {
  awaitsRepair,
  type Gap,
  type PartitionPlan,
  segmentsInGaps,
  type TopicPlan,
  unwrittenSegments,
  withGaps,
} from './restore-plan.ts';
import { confirmTopic, type PreparedTopic } from './restored-topic.ts';
import { hasLostEnd } from './same-log.ts';
import { checkedSegment } from './segment-reader.ts';
import { SourceReader } from './source-reader.ts';
import { checkTransactionsEnded, refuseOpenTransactions } from './targets.ts';
import { inParallel } from './workers.ts';

const UNRECORDED =
  'The restore cannot skip it, because it cannot record the gap in the setting restore.point: that needs AlterConfigs, and has room for some hundred gaps';
const LAST_CHANCE = 'Unless you put back a good copy, the next attempt leaves it out for good';

export interface TopicContext extends RestoreContext, PreparedTopic {
  readonly name: string;
  /** One for each partition that is restored concurrently. */
  readonly clients: readonly KafkaClient[];
  readonly onNote: (text: string) => void;
  /** Marks the topic as being restored, with these gaps. Resolves with false if the cluster refuses that. */
  mark(gaps: readonly Gap[]): Promise<boolean>;
}

/** How far the restore of a partition has got. */
export interface PartitionProgress {
  /** With the present range of the target. */
  plan: PartitionPlan;
  /** The manifest without the gaps. */
  intact: RemoteManifest;
  addedRecords: number;
  addedBytes: number;
  /** Why the partition is not restored to its end. */
  damage: string | undefined;
  /** The first damage that has led to a gap in this attempt. */
  skipped?: string | undefined;
  result?: PartitionResult;
}

export class TopicRestore {
  readonly #saved: ChosenTopic;
  readonly #plan: TopicPlan;
  readonly #context: TopicContext;
  readonly #partitions: readonly PartitionProgress[];

  constructor(saved: ChosenTopic, plan: TopicPlan, context: TopicContext) {
    this.#saved = saved;
    this.#plan = plan;
    this.#context = context;
    this.#partitions = plan.partitions.map((each, at) => {
      return { plan: each, intact: each.manifest, addedRecords: 0, addedBytes: 0, damage: saved.unreadable.get(at) };
    });
  }

  /** Damage stops only its partition. Throws BackupError if the target has other records than the backup. */
  async run(): Promise<readonly PartitionProgress[]> {
    await (this.#plan.isUnharmed ? this.#leaveUnharmed() : this.#restore());
    return this.#partitions;
  }

  async #restore(): Promise<void> {
    const { clients, begin, mark, onNote } = this.#context;
    const [all, targets] = [this.#partitions, this.#plan.partitions.map(({ target }) => target)];
    const manifests = () => all.map(({ intact }) => intact);
    await this.#checkTargets();
    await refuseOpenTransactions(clients[0]!, targets, manifests());
    await begin();
    await mark(all.flatMap(({ plan }) => plan.gaps));
    for (const text of this.#saved.notes) onNote(text);
    const begun = this.#undamaged;
    await this.#each(begun, (each, log) => this.#fill(each, log));
    await this.#skipLost(begun.filter(({ damage }) => damage !== undefined));
    const ended = targets.filter(({ partition }) => all[partition]!.damage === undefined);
    await checkTransactionsEnded(clients[0]!, ended, manifests());
  }

  get #undamaged(): PartitionProgress[] {
    return this.#partitions.filter(({ damage }) => damage === undefined);
  }

  /** Throws BackupError if any partition shows that this is the wrong topic, before another one gets records. */
  async #checkTargets(): Promise<void> {
    const states: TargetState[] = [];
    await this.#each(this.#undamaged, async (each, log) => {
      const { target } = each.plan;
      each.intact = await this.#intactOf(each.plan);
      states[target.partition] = await checkTarget(each.intact, log, target, this.#context);
    });
    if (states.includes('same')) return;
    // Records that cannot be compared may be those of another topic.
    const uncompared = this.#partitions.find(({ damage, plan }) => damage !== undefined && plan.target.endOffset > 0);
    if (uncompared !== undefined) throw new BackupError(uncompared.damage);
    if (states.includes('unproven')) throw otherRecords(this.#partitions[states.indexOf('unproven')]!.plan.target);
  }

  async #intactOf(plan: PartitionPlan): Promise<RemoteManifest> {
    const lost = segmentsInGaps(plan);
    if (lost.length === 0) return plan.manifest;
    const { intact } = await intactPart(this.#context.store, plan.manifest, 0, lost);
    return { ...intact, ledger: { ...ledgerOf(intact), knownFrom: ledgerOf(plan.manifest).knownFrom } };
  }

  async #fill(each: PartitionProgress, log: RawPartition): Promise<void> {
    const { clients, name, topicId } = this.#context;
    const { target } = each.plan;
    const startOffset = Math.max(target.startOffset, each.intact.startOffset);
    each.result = await restorePartition(each.intact, log, target, {
      ...this.#context,
      confirmTarget: () => confirmTopic(clients[0]!, name, topicId),
      onAppend(endOffset, records, bytes) {
        each.plan = { ...each.plan, target: { ...target, startOffset, endOffset } };
        each.addedRecords += records;
        each.addedBytes += bytes;
      },
    });
  }

  /** Checks the remaining segments of the `stopped` partitions, and continues with the intact ones. */
  async #skipLost(stopped: readonly PartitionProgress[]): Promise<void> {
    const { mark, transfer } = this.#context;
    const lost = new Map<PartitionProgress, ReadonlySet<RemoteSegment>>();
    await this.#each(stopped, async (each) => void lost.set(each, await this.#findLost(each.plan)));
    if (lost.size === 0) return;
    // Segments are not lost if a running cluster has replaced them, or their whole disk is away.
    const present = await this.#saved.readAgain();
    const plans = new Map<PartitionProgress, PartitionPlan>();
    for (const [each, segments] of lost) {
      const named = new Set(present.manifests[each.intact.partition]?.segments.map(({ key }) => key));
      const plan = [...segments].every(({ key }) => named.has(key)) ? withGaps(each.plan, segments) : undefined;
      if (plan !== undefined) plans.set(each, plan);
    }
    if (plans.size === 0) return;
    // Without the mark, a repeated restore would take the topic for complete.
    const isMarked = await mark(this.#partitions.flatMap((each) => (plans.get(each) ?? each.plan).gaps));
    for (const [each, plan] of plans) {
      if (isMarked && !awaitsRepair(plan, this.#saved)) continue;
      each.damage = `${each.damage!.replace(/\.$/, '')}. ${isMarked ? LAST_CHANCE : UNRECORDED}`;
      plans.delete(each);
    }
    await this.#each([...plans.keys()], async (each, log) => {
      [each.plan, each.skipped, each.damage] = [plans.get(each)!, each.damage, undefined];
      each.intact = await this.#intactOf(each.plan);
      transfer.expect(Math.max(0, each.plan.target.endOffset - each.intact.startOffset));
      await this.#fill(each, log);
    });
  }

  async #findLost(plan: PartitionPlan): Promise<ReadonlySet<RemoteSegment>> {
    const lost = new Set<RemoteSegment>();
    for (const segment of unwrittenSegments(plan)) {
      await checkedSegment(this.#context.store, segment, this.#context.signal).catch((error: unknown) => {
        if (!isDamage(error)) throw error;
        lost.add(segment);
      });
    }
    return lost;
  }

  /** Throws BackupError if the saved topic has lost records that its backup has. */
  async #leaveUnharmed(): Promise<void> {
    const context = this.#context;
    const { name, transfer } = context;
    await this.#each(this.#undamaged, async ({ plan: { manifest, target } }, log) => {
      transfer.skip(manifest.endOffset - manifest.startOffset);
      if (!(await hasLostEnd(manifest, target.startOffset, new SourceReader(log, target, context), context))) return;
      throw new BackupError(
        `${name}-${target.partition} lacks records that the backup has, and has gone past their offsets. Restore the backup beside it with --as`,
      );
    });
  }

  /** Does `work` for each partition, and records the damage that it meets. */
  #each(
    partitions: readonly PartitionProgress[],
    work: (each: PartitionProgress, log: RawPartition) => Promise<void>,
  ): Promise<void> {
    const { clients, topicId, signal } = this.#context;
    return inParallel(clients.length, partitions, async (each, worker) => {
      signal.throwIfAborted();
      try {
        await work(each, new RawPartition(clients[worker]!, each.plan.target, topicId));
      } catch (error) {
        // A store that does not answer would keep each further partition waiting.
        const isRefused = error instanceof ObjectStoreError && ['invalid', 'denied'].includes(error.reason);
        if (!isRefused && !isDamage(error)) throw error;
        each.damage = error.message;
      }
    });
  }
}
