import { setTimeout as sleep } from 'node:timers/promises';
import {
  alterLink,
  type DescribedLink,
  isRetriable,
  type KafkaClient,
  KafkaError,
  linkTotals,
  transactionalTopics,
} from '../../../client/index.ts';
import { ErrorCode } from '../../../protocol/index.ts';
import type { GlobalOptions } from '../../connection/session.ts';
import { withKafka } from '../../connection/with-kafka.ts';
import { CommandError, explain, InterruptedError } from '../../failure.ts';
import { note, printHeading, printJson, printTable, report } from '../../output/output.ts';
import { StepProgress } from '../../output/progress.ts';
import { terminal } from '../../output/terminal.ts';
import { counted } from './link-changes.ts';
import { confirm } from './link-options.ts';
import { isChosen } from './link-source.ts';
import { describeLink, known, lagText, movedGroups, printProblems, type Topic } from './link-status.ts';

const POLL_MS = 200;
/** Minimum interval between progress lines without a terminal; they contain offsets, which change constantly. */
const LINE_MS = 5_000;
/** Grace period for stale link state: the queried node may learn of the promotion later than the node that began it. */
const STALE_MS = 5_000;
const LOOK_MS = 1_000;
/** Prefix of `waitingFor` for a group that would skip records; only the operator can end that wait. */
const DIVERGED = 'diverged ';

export const PRODUCERS_PAUSE = 'Producers pause for as long as their restart takes.';

interface PromoteOptions extends GlobalOptions {
  readonly topics?: readonly string[];
  readonly quietSeconds?: number;
  readonly timeout?: number;
  readonly cancel?: boolean;
  readonly yes?: boolean;
}

export function promote(name: string, options: PromoteOptions): Promise<void> {
  const { topics, quietSeconds } = options;
  return withKafka(options, async (client) => {
    const before = await describeLink(client, name);
    if (options.cancel === true) {
      const chosen = await alterLink(client, name, 'cancel', { topics });
      const cancelled = before.topics
        .filter((topic) => topic.state === 'promoting' && chosen.includes(topic.name))
        .map((topic) => topic.name);
      const text =
        cancelled.length > 0 || before.state === 'promoting'
          ? 'the promotion is cancelled; the link goes on copying'
          : 'no promotion is waiting, so nothing was cancelled';
      return report(options.output, { name, topics: cancelled }, text);
    }
    await confirmRestingGroups(client, before, options);
    const quietMs = quietSeconds === undefined ? undefined : quietSeconds * 1_000;
    const lost = lostContact(
      options,
      `The promotion may go on: start no producers at the source, and repeat this command or see "chronik link status ${name}"`,
    );
    const chosen = await alterLink(client, name, 'promote', { topics, quietMs }).catch(lost);
    note(`Stop the producers at the source now. ${PRODUCERS_PAUSE}`);
    const waiting = new Promotion(client, before, topics === undefined ? undefined : chosen);
    const failure = await waiting.wait(options.timeout).catch(lost);
    if (failure !== undefined) {
      const isCancelled = await alterLink(client, name, 'cancel', { topics }).then(
        () => true,
        (error: unknown) => (error instanceof KafkaError && error.is(ErrorCode.INVALID_REQUEST) ? false : lost(error)),
      );
      const state = isCancelled
        ? 'Nothing more is promoted, and the link goes on copying'
        : `The promotion goes on: see "chronik link status ${name}"`;
      throw new CommandError(`${failure.replace(/\.$/, '')}. ${state}`);
    }
    waiting.print(options);
    const flaw = waiting.flaw();
    if (flaw !== undefined)
      throw new CommandError(
        `${flaw}. The topics take writes here all the same: do not start their producers at the source again, and send the missing records from there`,
      );
  });
}

/**
 * Only the operator knows whether a group that has read here, and has no members now, has moved or was a trial. A script
 * cannot be asked, and must not fail for a job that has moved, so it gets the names with the result.
 */
async function confirmRestingGroups(client: KafkaClient, link: DescribedLink, options: PromoteOptions): Promise<void> {
  const mirrors = link.topics.filter(({ name, state }) => state === 'copying' && isChosen(options.topics, name));
  const moved = movedGroups(link, mirrors);
  if (moved.length === 0 || options.yes === true || terminal().ask === undefined) return;
  const { selectedGroups } = await import('../../../links/index.ts');
  const { groups } = await selectedGroups(client, moved);
  const resting = moved.filter((name) => !groups.some(({ group, isActive }) => group === name && isActive));
  if (resting.length === 0) return;
  note(
    `These groups have been used here, and have no members now: ${resting.join(', ')}. If one was only tried here, it would skip records: answer no, and delete it here ("chronik group delete").`,
  );
  await confirm('Have all of them really moved?', options);
}

export function failOver(name: string, options: PromoteOptions): Promise<void> {
  const { topics } = options;
  return withKafka(options, async (client) => {
    const before = await describeLink(client, name);
    await confirm('Records that are not copied yet stay missing, and this cannot be undone. Fail over?', options);
    const lost = lostContact(
      options,
      `The failover may go on: repeat this command or see "chronik link status ${name}"`,
    );
    const chosen = await alterLink(client, name, 'failover', { topics }).catch(lost);
    const waiting = new Promotion(client, before, topics === undefined ? undefined : chosen);
    const failure = await waiting.wait(options.timeout).catch(lost);
    if (failure !== undefined)
      throw new CommandError(`${failure}. The failover goes on: see "chronik link status ${name}"`);
    const { lagMs } = linkTotals(before.topics.filter((topic) => chosen.includes(topic.name)));
    await waiting.lookAgain();
    waiting.print(options, lagMs);
  });
}

/** Adds `advice` to errors other than refusals, because the cluster may continue the operation without the command. */
function lostContact({ bootstrap, security }: GlobalOptions, advice: string): (error: unknown) => never {
  return (error) => {
    const isRefusal = error instanceof KafkaError && !isRetriable(error.code);
    if (isRefusal || error instanceof CommandError || error instanceof InterruptedError) throw error;
    throw new CommandError(`${explain(error, bootstrap, security).replace(/\.$/, '')}. ${advice}`);
  };
}

/** Follows a promotion or a failover, which the cluster does by itself. */
class Promotion {
  readonly #client: KafkaClient;
  readonly #name: string;
  /** The selected topics; undefined for the whole link, which can gain topics meanwhile. */
  readonly #chosen: ReadonlySet<string> | undefined;
  /** The topics that took writes, or had failed over, before this command. */
  readonly #earlier: ReadonlySet<string>;
  #link!: DescribedLink;
  /** Failed-over topics that contain transactional records. */
  #transactional: readonly string[] = [];

  constructor(client: KafkaClient, before: DescribedLink, chosen: readonly string[] | undefined) {
    this.#client = client;
    this.#name = before.name;
    const earlier = before.topics.filter(({ state, isFailover }) => state === 'promoted' || isFailover);
    this.#earlier = new Set(earlier.map(({ name }) => name));
    this.#chosen = chosen && new Set(chosen);
  }

  get #topics(): Topic[] {
    return this.#link.topics.filter(({ name }) => this.#chosen?.has(name) ?? true);
  }

  /** The topics that this command has opened for writes. */
  get #opened(): Topic[] {
    return this.#topics.filter(({ name }) => !this.#earlier.has(name));
  }

  /** Resolves with undefined when all topics take writes, or with the reason to give up. */
  async wait(timeoutSeconds = Number.POSITIVE_INFINITY): Promise<string | undefined> {
    const { interrupted, stderr } = terminal();
    const progress = new StepProgress();
    const startMs = performance.now();
    let shownMs = Number.NEGATIVE_INFINITY;
    try {
      for (; interrupted?.aborted !== true; await sleep(POLL_MS)) {
        this.#link = await describeLink(this.#client, this.#name);
        const [topics, { state, waitingFor }, nowMs] = [this.#topics, this.#link, performance.now()];
        const done = topics.filter((topic) => topic.state === 'promoted').length;
        if (this.#chosen === undefined ? state === 'promoted' : done === this.#chosen.size) return undefined;
        const states = this.#chosen === undefined ? [state] : topics.map((topic) => topic.state);
        const isEnded =
          states.length < (this.#chosen?.size ?? 1) || states.some((each) => each === 'copying' || each === 'paused');
        if (isEnded && nowMs - startMs > STALE_MS)
          throw new CommandError('the promotion was cancelled, or one of its topics was deleted');
        const stopped = stoppedPartition(topics.filter((topic) => topic.state === 'promoting'));
        if (stopped !== undefined) return stopped;
        if (waitingFor?.startsWith(DIVERGED) === true) return `the group ${waitingFor.slice(DIVERGED.length)}`;
        if (nowMs - startMs > timeoutSeconds * 1_000)
          return `not done after ${timeoutSeconds} s${waitingFor === null ? '' : `: ${waitingFor}`}`;
        if (waitingFor === null || (stderr.isTTY !== true && nowMs - shownMs < LINE_MS)) continue;
        shownMs = nowMs;
        progress.step({ message: `waiting: ${waitingFor}`, done, total: topics.length });
      }
      throw new InterruptedError(`interrupted; the cluster goes on: see "chronik link status ${this.#name}"`);
    } finally {
      progress.end();
    }
  }

  /** Refreshes the link after a pause, in which the cluster can get end offsets from a source that still responds. */
  async lookAgain(): Promise<void> {
    await sleep(LOOK_MS);
    this.#link = await describeLink(this.#client, this.#name).catch(() => this.#link);
    const failedOver = this.#topics.filter(({ isFailover }) => isFailover).map(({ name }) => name);
    // If the request fails, as for a user without Read, assume that every topic has transactions.
    this.#transactional = await transactionalTopics(this.#client, failedOver).catch(() => failedOver);
  }

  /** Returns why a finished promotion may lack records. If it opened no topic, as after an interruption, checks all. */
  flaw(): string | undefined {
    const opened = this.#opened;
    const topics = opened.length > 0 ? opened : this.#topics;
    const failedOver = topics.find(({ isFailover }) => isFailover);
    if (failedOver !== undefined && opened.length === 0)
      return `${failedOver.name} has failed over, and may lack records`;
    if (failedOver !== undefined) return `a failover has ended the wait for ${failedOver.name}, which may lack records`;
    const changed = topics.find(({ partitions }) =>
      partitions.some(
        ({ lagRecords, reason, splitOffsets }) => lagRecords > 0 || reason !== null || splitOffsets.length > 0,
      ),
    );
    return (
      changed && `the source of ${changed.name} changed at the moment of the promotion, and the copy lacks records`
    );
  }

  /** Prints the result. `lagMs`: the time from when the mirrors were last known to be complete until a failover. */
  print({ output }: GlobalOptions, lagMs: number | null = null): void {
    const [name, topics, { problems }] = [this.#name, this.#topics, this.#link];
    const opened = this.#opened;
    const earlierTopics = topics.map((topic) => topic.name).filter((topic) => this.#earlier.has(topic));
    const label = (topic: string): string => (this.#earlier.has(topic) ? `${topic} (opened earlier)` : topic);
    const cells = (row: { readonly topic: string }) => Object.values({ ...row, topic: label(row.topic) });
    const hasFailover = (opened.length > 0 ? opened : topics).some(({ isFailover }) => isFailover);
    const partitions = topics.flatMap(({ name: topic, isFailover, partitions }) =>
      partitions.map((partition) => ({ topic, isFailover, ...partition })),
    );
    // Unknown lag counts only for a failover: a promotion has compared the end offsets, even if a new leader wrote the
    // fence without knowing the source's end.
    const missing = partitions
      .filter(({ lagRecords, isFailover }) => (isFailover ? lagRecords !== 0 : lagRecords > 0))
      .map(({ topic, partition, endOffset, sourceEndOffset, lagRecords }) => {
        return { topic, partition, endOffset, sourceEndOffset: known(sourceEndOffset), missing: known(lagRecords) };
      });
    const stopped = partitions.flatMap(({ topic, partition, reason, stopOffset }) =>
      reason === null ? [] : [{ topic, partition, reason, stopOffset }],
    );
    // The rest of a transaction that is missing in one partition can be visible in any other.
    const transactional = missing.length + stopped.length === 0 ? [] : this.#transactional;
    const splitTransactions = partitions.flatMap(
      ({ topic, partition, splitOffsets, lagRecords, isFailover, endOffset }) => {
        const isCut = splitOffsets.length === 0 && isFailover && lagRecords !== 0 && transactional.length > 0;
        return (isCut ? [endOffset] : splitOffsets).map((firstOffset) => ({ topic, partition, firstOffset }));
      },
    );
    const already = earlierTopics.length === 0 ? '' : `, besides ${earlierTopics.length} opened earlier`;
    const state =
      opened.length === 0
        ? `No further topic of the link ${name} was opened: ${counted(earlierTopics.length, 'topic')} took writes already`
        : `${counted(opened.length, 'topic')} of the link ${name} ${opened.length === 1 ? 'takes' : 'take'} writes now${already}`;
    note(`${state}. Start the producers with the address of this cluster.${hasFailover ? ` ${PRODUCERS_PAUSE}` : ''}`);
    const moved = movedGroups(
      this.#link,
      topics.filter(({ isFailover }) => !isFailover),
    );
    if (moved.length > 0)
      note(
        `These groups count as moved, and continue at their offsets here: ${moved.join(', ')}. If one was only tried here, it would skip records: delete it here ("chronik group delete"), and it gets the offsets of the source again.`,
      );
    if (output === 'json') {
      printJson({
        name,
        topics: opened.map((topic) => topic.name),
        earlierTopics,
        missing,
        stopped,
        lagMs,
        splitTransactions,
        transactionalTopics: transactional,
        movedGroups: moved,
        problems,
      });
      return;
    }
    if (missing.length > 0) {
      printHeading('Missing, as far as the source was seen');
      const rows = missing.map((each) => [
        label(each.topic),
        each.partition,
        each.endOffset,
        each.sourceEndOffset,
        each.missing ?? 'unknown',
      ]);
      printTable(['TOPIC', 'PARTITION', 'COPIED TO', 'SOURCE END', 'MISSING'], rows);
    }
    if (hasFailover) {
      const since =
        lagMs === null ? '' : `; the copies were last known to be complete ${lagText(lagMs)} before the failover`;
      const uncopied = problems.filter(({ kind }) => kind === 'topic').length;
      if (uncopied > 0)
        note(`${counted(uncopied, 'topic')} of the source had no complete copy: see the problems below.`);
      const isComplete = missing.length + uncopied === 0;
      note(
        `${isComplete ? 'No record is known to be missing. ' : ''}Whatever the source got after it was last read is missing${isComplete ? '' : ' too'}${since}.`,
      );
    }
    if (stopped.length > 0) {
      printHeading('Partitions that had stopped: the source may have other records');
      printTable(['TOPIC', 'PARTITION', 'REASON', 'OFFSET'], stopped.map(cells));
    }
    if (splitTransactions.length > 0) {
      printHeading('Committed transactions that may lack records');
      printTable(['TOPIC', 'PARTITION', 'FIRST OFFSET'], splitTransactions.map(cells));
    }
    if (transactional.length > 0)
      note(`Other parts of these transactions can be visible in ${transactional.join(', ')}.`);
    printProblems(problems);
    note(
      `Keep the link until all consumers have moved: "chronik link status ${name}" warns if someone still writes to the source.`,
    );
  }
}

function stoppedPartition(topics: readonly Topic[]): string | undefined {
  for (const { name, partitions } of topics) {
    const stopped = partitions.find(({ state }) => state === 'stopped');
    if (stopped !== undefined) return `${name}-${stopped.partition} is stopped: ${stopped.message}`;
  }
  return undefined;
}
