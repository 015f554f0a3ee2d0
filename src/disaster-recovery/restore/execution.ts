// The third stage of a restore: the only one that changes the cluster. Each step can be repeated.
import { Limiter, type Logger, listed } from '../../base/index.ts';
import type { RestoreStep } from '../../cluster/index.ts';
import type { GroupOffsets } from '../../coordinator/index.ts';
import { ApiError } from '../../metadata/index.ts';
import { ErrorCode } from '../../protocol/index.ts';
import { type AffectedTransaction, type Finding, finding } from '../../recovery-points/index.ts';
import { asApiError, kindOf, RestoreError } from '../source/api-error.ts';
import { interrupted } from './fill-log.ts';
import { type ClusterPlan, failureOf } from './plan-cluster.ts';
import { reserveNames } from './reserved-names.ts';
import { type Attempt, markSuccessor } from './restore-marker.ts';
import { type RestoreOffsetsOptions, restoreGroup } from './restore-offsets.ts';
import type { PlannedTopic } from './restore-plan.ts';
import { restoreSettings } from './restore-settings.ts';
import { fetchSegments, type RestoreTopicOptions, restoreTopic } from './restore-topic.ts';
import { awaitRevocation, rebalance } from './running-groups.ts';
import { deleteReplaced, topicsToReplace } from './target-check.ts';
import type { DamagedSegments } from './transfer.ts';

/** Number of topics or groups restored concurrently. */
const AT_ONCE = 8;
const CALLS_AT_ONCE = 64;
const REPAIR =
  'A gap can bring back deleted keys, so put back a good copy if you have one. Otherwise the next attempt leaves it out.';

export interface ExecutionOptions extends Omit<RestoreTopicOptions, 'onProblem'>, RestoreOffsetsOptions {
  readonly logger: Logger;
  /** Gets the segments that turn out to be damaged. Their topics are not created, and need another plan. */
  readonly damaged: DamagedSegments;
  /** See Attempt; as of the previous command. */
  readonly reported: readonly string[];
}

export class Execution {
  readonly #options: ExecutionOptions;
  readonly #plan: ClusterPlan;
  readonly #continues: boolean;
  readonly #findings: Finding[];
  readonly #transactions: AffectedTransaction[];
  /** Restored groups and settings are not restored again: the operator may have deleted or reset them since. */
  readonly #groups: Set<string>;
  readonly #reported: Set<string>;
  #hasSettings: boolean;
  #done = 0;

  constructor(options: ExecutionOptions, plan: ClusterPlan, earlier: Attempt | undefined) {
    this.#options = options;
    this.#plan = plan;
    this.#continues = earlier !== undefined;
    this.#findings = [...plan.findings];
    this.#transactions = [...plan.losses.transactions];
    this.#reported = new Set(earlier?.reported);
    this.#groups = new Set(earlier?.groups);
    this.#hasSettings = earlier?.hasSettings === true;
  }

  /** What the next attempt needs, and the report. */
  get attempt(): Attempt & Pick<ClusterPlan, 'losses' | 'findings'> {
    const { survey, sources, losses } = this.#plan;
    return {
      point: survey.point.isExact ? survey.point.id : '',
      snapshots: survey.lost.keys,
      sources,
      losses: { ...losses, transactions: this.#transactions },
      findings: this.#findings,
      reported: [...this.#reported],
      isSameStore: this.#options.isSameStore,
      hasSettings: this.#hasSettings,
      groups: [...this.#groups],
    };
  }

  /** The failure of a topic or group is a finding. Otherwise rejects with ApiError or ObjectStoreError. */
  async *run(): AsyncIterable<RestoreStep> {
    const { metadata, controller } = this.#options;
    const { survey, groups, pending } = this.#plan;
    const absentNames = () => pending.filter(({ id }) => metadata.topicById(id) === undefined).map(({ name }) => name);
    await this.#save();
    await reserveNames(this.#options, absentNames());
    if (!this.#hasSettings && survey.lost.metadata !== undefined) {
      await restoreSettings(survey.lost.metadata, metadata, controller);
      this.#hasSettings = true;
      await this.#save();
    }
    // Moves the counter away from the lost cluster's ids.
    await controller.allocateProducerIds(1);
    // Delete before groups are restored, since deleting a topic also deletes the committed offsets for its name.
    const replaced = await topicsToReplace(this.#options, this.#plan, this.#continues);
    await deleteReplaced(this.#options, replaced);
    // An earlier attempt may have ended between its deletions and this step.
    await this.#revoke(new Set(this.#continues ? absentNames() : replaced.map(({ name }) => name)));
    // Restore groups before topics, so that no consumer finds a topic without its offsets.
    const absent = new Set(absentNames());
    yield* this.#each('group', groups, (group) => this.#restoreGroup(group, absent));
    if (groups.length > 0) await this.#save();
    const failed = groups.filter(({ group }) => !this.#groups.has(group));
    const readers = new Map(failed.flatMap(({ group, offsets }) => offsets.map(({ topic }) => [topic, group])));
    yield* this.#each('topic', pending, (topic) => this.#restoreTopic(topic, readers.get(topic.name)));
    await reserveNames(this.#options, absentNames());
    const calls = new Limiter(CALLS_AT_ONCE);
    await Promise.all(Array.from(this.#groups, (group) => calls.run(() => rebalance(this.#options, group))));
  }

  /** Takes the `replaced` topics from the consumers that have found them empty. */
  async #revoke(replaced: ReadonlySet<string>): Promise<void> {
    const calls = new Limiter(CALLS_AT_ONCE);
    const revoking = this.#plan.groups.map(async ({ group, offsets }) => {
      const topics = [...new Set(offsets.map(({ topic }) => topic))].filter((topic) => replaced.has(topic));
      if (topics.length === 0 || (await calls.run(() => awaitRevocation(this.#options, group, topics)))) return;
      const text = `Members of the group ${group} may keep the position that they had in ${listed(topics)} before the restore, and repeat or skip records. Restart them, and check the group's offsets.`;
      this.#findings.push(finding('note', text));
    });
    await Promise.all(revoking);
  }

  #save(): Promise<void> {
    const { ownStore, metadata } = this.#options;
    return markSuccessor(ownStore, this.#plan.survey.lost.clusterId, metadata.clusterId, {
      ...this.attempt,
      state: 'begun',
    });
  }

  /**
   * Restores a group's offsets. A group that is already restored gets only those of the `absent` topics again, since
   * they may have been deleted with a topic of the same name.
   */
  async #restoreGroup({ group, offsets }: GroupOffsets, absent: ReadonlySet<string>): Promise<void> {
    const missing = this.#groups.delete(group) ? offsets.filter(({ topic }) => absent.has(topic)) : offsets;
    await restoreGroup(this.#options, { group, offsets: missing });
    this.#groups.add(group);
  }

  /** `failedGroup`: a group that may lack its offsets in the topic, and would begin by `auto.offset.reset`. */
  async #restoreTopic(topic: PlannedTopic, failedGroup: string | undefined): Promise<void> {
    const options = this.#options;
    if (failedGroup !== undefined)
      throw new ApiError(ErrorCode.COORDINATOR_NOT_AVAILABLE, `It waits for the offsets of the group ${failedGroup}.`);
    if (options.metadata.topicById(topic.id) === undefined) {
      const damaged = await fetchSegments(options, topic);
      for (const [key, reason] of damaged) {
        if (!topic.isCompacted || options.reported.includes(key)) options.damaged.set(key, reason);
        else this.#reported.add(key);
      }
      if (damaged.size > 0)
        throw new RestoreError(
          'damaged segment',
          `${listed([...damaged.values()])} ${REPAIR}`,
          ErrorCode.CORRUPT_MESSAGE,
        );
    }
    const onProblem = (text: string): void => void this.#findings.push(finding('damage', text, topic.id));
    for (const [partition, unverified] of (await restoreTopic({ ...options, onProblem }, topic)).entries()) {
      for (const { producerId, producerEpoch, firstOffset } of unverified)
        this.#transactions.push({
          topic: topic.name,
          partition,
          producerId,
          producerEpoch,
          firstOffset,
          state: 'unverified',
        });
    }
  }

  /** Processes items in concurrent batches, and saves what they find: another attempt skips the complete topics. */
  async *#each<Item extends PlannedTopic | GroupOffsets>(
    kind: 'group' | 'topic',
    items: readonly Item[],
    work: (item: Item) => Promise<void>,
  ): AsyncIterable<RestoreStep> {
    const total = this.#plan.pending.length + this.#plan.groups.length + 1;
    const lasting = (): number =>
      this.#findings.filter(({ severity }) => severity === 'damage').length +
      this.#transactions.length +
      this.#reported.size;
    for (let from = 0; from < items.length; from += AT_ONCE) {
      const phase = `${kind}s` as const;
      yield {
        phase,
        message: `restoring ${phase}: ${from} of ${items.length}`,
        done: this.#done,
        total,
        report: undefined,
      };
      if (this.#options.signal.aborted) throw interrupted();
      const [batch, before] = [items.slice(from, from + AT_ONCE), lasting()];
      await Promise.all(
        batch.map((item) =>
          work(item).catch((error) => this.#fail(`the ${kind} ${'name' in item ? item.name : item.group}`, error)),
        ),
      );
      this.#done += batch.length;
      if (lasting() > before) await this.#save();
    }
  }

  /** Throws the error if the restore was interrupted. */
  #fail(name: string, error: unknown): void {
    const { signal, logger } = this.#options;
    if (signal.aborted) throw error;
    const reason = asApiError(error)?.message;
    if (reason === undefined) logger.error({ err: error }, `unexpected error in the restore of ${name}`);
    const failure = failureOf(name, reason ?? `Unexpected error, see the controller's log: ${String(error)}.`);
    this.#findings.push({ ...failure, kind: kindOf(error) });
  }
}
