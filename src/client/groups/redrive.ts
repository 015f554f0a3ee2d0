import { counted } from '../../base/index.ts';
import { ResourceType } from '../../config/index.ts';
import { ErrorCode, type KafkaRecord } from '../../protocol/index.ts';
import { describeSettings } from '../admin/resource-settings.ts';
import { ExplainedError, KafkaError } from '../errors.ts';
import type { KafkaClient } from '../kafka-client.ts';
import {
  existingTopics,
  findOffsets,
  LATEST,
  partitionKey,
  type TopicPartition,
} from '../partitions/partition-offsets.ts';
import { sendValidRecords } from '../partitions/partition-records.ts';
import { eachRecord, type Fetched, visibleRecords } from '../reading/fetched.ts';
import { Fetcher } from '../reading/fetcher.ts';
import { type DeadLetter, deadLetterOf } from './dead-letters.ts';
import { withGroupLock } from './group-lock.ts';
import { commitOffsets, type Member } from './group-offsets.ts';
import { committedOffsets } from './group-state.ts';
import { type Input, type Originals, originalsOf, recordsToSend } from './redrive-originals.ts';
import { markIn, markOf, progressMetadata, resumeOffset } from './redrive-progress.ts';
import { shareProgress } from './share-group-state.ts';

const FETCH_BYTES = 1024 * 1024;
/** Limit for the originals in memory, unless a single one is larger. */
const ROUND_BYTES = 16 * 1024 * 1024;

/** Dead letters that have their progress in common. */
interface Selection {
  /** The group whose committed offsets record the progress, so that a later run sends nothing twice. */
  readonly memory: string;
  readonly accepts: (letter: DeadLetter) => boolean;
  /** The share group that is known to write to the topic. Its letters may go to the topics that it reads. */
  readonly group?: string | undefined;
}

interface RedriveOptions {
  /** The topic with the dead letters. */
  readonly topic: string;
  /** Also sends dead letters that an earlier run has sent. */
  readonly isAgain?: boolean;
  /** Also sends the copies in dead letters whose originals are gone, and may have been aborted. */
  readonly sendsUnchecked?: boolean;
  /** Topics that may get letters although only the letters' headers name them. */
  readonly targets?: readonly string[] | undefined;
  /** Topics whose letters are left out. The progress passes them. */
  readonly skipped?: readonly string[] | undefined;
  readonly isDryRun: boolean;
  /** Called with the number of records rebuilt from a share group's dead letters, which lack the original headers. */
  readonly onCopies?: (count: number) => void;
  readonly signal?: AbortSignal;
}

/** The result of a redrive for one original topic. */
export interface Redriven {
  readonly origin: string;
  readonly sent: number;
  /** Dead letters whose partition is deleted, or whose original record is, and that contain no copy of it. */
  readonly lost: number;
  /** Dead letters that are passed over on request. */
  readonly skipped: number;
}

/** A sentence for each topic whose letters are passed over on request. */
export function skipWarnings(redriven: readonly Redriven[]): string[] {
  return redriven
    .filter(({ skipped }) => skipped > 0)
    .map(
      ({ origin, skipped }) =>
        `${counted(skipped, 'dead letter')} for ${origin} ${skipped === 1 ? 'is' : 'are'} skipped, and left out by later runs too`,
    );
}

/**
 * Sends dead letters back to their original partitions: the original records, or with `sendsUnchecked` their copies if
 * the originals are deleted. After an error, the progress until then is committed, and the message tells of it.
 * Records that their topic refuses are skipped, and cause an error at the end.
 */
export function redriveDeadLetters(client: KafkaClient, options: RedriveOptions & Selection): Promise<Redriven[]> {
  return redriveSelections(client, options, [options]);
}

/** Like {@link redriveDeadLetters} for one selection after the other, with one result for all of them. */
export async function redriveSelections(
  client: KafkaClient,
  options: RedriveOptions,
  selections: readonly Selection[],
): Promise<Redriven[]> {
  const both = options.skipped?.find((topic) => options.targets?.includes(topic));
  if (both !== undefined)
    throw new ExplainedError(
      ErrorCode.INVALID_REQUEST,
      `the letters for ${both} cannot be both sent (--to, to=) and skipped (--skip, skip=): choose one`,
    );
  const redrive = new Redrive(client, options);
  try {
    for (const selection of selections) await redrive.run(selection);
  } catch (error) {
    if (redrive.counts.size === 0 || options.isDryRun) throw error;
    // The next run does not tell of the letters that this one has sent or skipped.
    const message = `${(error as Error).message}. Before that, the redrive ${redrive.summary()}`;
    throw error instanceof KafkaError ? new ExplainedError(error.code, message) : new Error(message, { cause: error });
  }
  if (redrive.hasRefused) throw new ExplainedError(ErrorCode.INVALID_RECORD, redrive.summary());
  return [...redrive.counts.values()];
}

class Redrive {
  readonly counts = new Map<string, Redriven>();
  readonly #client: KafkaClient;
  readonly #options: RedriveOptions;
  readonly #fetcher: Fetcher;
  /** The topics that share groups read, by group. */
  readonly #topicsOf = new Map<string, Promise<readonly string[]>>();
  #member: Member | undefined;
  #refusedCount = 0;
  #firstRefused: string | undefined;

  constructor(client: KafkaClient, options: RedriveOptions) {
    this.#client = client;
    this.#options = options;
    this.#fetcher = new Fetcher(client);
  }

  get hasRefused(): boolean {
    return this.#refusedCount > 0;
  }

  /** Runs that overlap would begin at the same progress, and each would send every letter. */
  run(selection: Selection): Promise<void> {
    const { topic, isDryRun } = this.#options;
    if (isDryRun) return this.#sendAll(selection);
    const whenTaken = `a redrive of ${topic} is running, or the group ${selection.memory} has other members: try again when it has none`;
    return withGroupLock(this.#client, selection.memory, whenTaken, (member) => {
      this.#member = member;
      return this.#sendAll(selection);
    });
  }

  async #sendAll(selection: Selection): Promise<void> {
    const { memory } = selection;
    const { topic, isAgain, isDryRun, signal } = this.#options;
    const { topicId, partitions } = (await existingTopics(this.#client, [topic]))[0]!;
    const indexes = [...partitions.keys()];
    const [ends, committed] = await Promise.all([
      findOffsets(this.#client, topic, indexes, LATEST, false),
      isAgain === true && isDryRun ? [] : committedOffsets(this.#client, memory),
    ]);
    const progress = new Map(committed.map((each) => [partitionKey(each), each]));
    if (!isDryRun) {
      // In Apache Kafka, each offset expires on its own. A run that may not commit also ends here, before it has sent anything.
      const rows = indexes.map((partition) => {
        const { committed: after = 0, metadata = '' } = progress.get(partitionKey({ topic, partition })) ?? {};
        return { partition, after, metadata };
      });
      await commitOffsets(this.#client, memory, topic, rows, this.#member);
    }
    for (const partition of indexes) {
      const place = { topic, topicId, partition };
      const earlier = isAgain === true ? undefined : progress.get(partitionKey(place));
      let offset = await resumeOffset(this.#client, this.#fetcher, place, earlier);
      let mark = offset > 0 ? markIn(earlier) : undefined;
      while (offset < ends.get(partition)!.offset) {
        signal?.throwIfAborted();
        const fetched = await this.#fetcher.read({ ...place, offset }, { maxBytes: FETCH_BYTES });
        mark = await this.#sendFetched(fetched, selection, mark);
        offset = fetched.nextOffset;
      }
    }
  }

  summary(): string {
    const lost = this.#total('lost');
    const parts = [`sent ${counted(this.#total('sent'), 'record')} back`];
    if (lost > 0) parts.push(`skipped ${counted(lost, 'dead letter')} whose record or partition is gone`);
    for (const { origin, skipped } of this.counts.values())
      if (skipped > 0) parts.push(`skipped ${counted(skipped, 'dead letter')} for ${origin} for good`);
    if (!this.hasRefused) return parts.join(', and ');
    return (
      `${parts.join(', ')}, and skipped ${counted(this.#refusedCount, 'dead letter')} that the original topic refuses. ` +
      `Skipped letters stay in ${this.#options.topic}, but the next run leaves them out. The first is at ${this.#firstRefused}`
    );
  }

  #total(field: 'sent' | 'lost'): number {
    return [...this.counts.values()].reduce((sum, each) => sum + each[field], 0);
  }

  /** Sends in the order of the letters, since the progress is one offset. Takes and returns the mark of the last record. */
  async #sendFetched(
    fetched: Fetched,
    { memory, accepts, group }: Selection,
    earlierMark: string | undefined,
  ): Promise<string | undefined> {
    const letters: DeadLetter[] = [];
    let last: KafkaRecord | undefined;
    for (const record of eachRecord(visibleRecords(fetched))) {
      last = record;
      const letter = deadLetterOf(record);
      if (letter !== undefined && accepts(letter)) letters.push(letter);
    }
    let done: { readonly after: number; readonly mark: string | undefined } | undefined;
    try {
      // The sizes of the originals are unknown until they are read, so the number of letters in a round adapts.
      for (let at = 0, count = letters.length; at < letters.length;) {
        const round = letters.slice(at, at + count);
        const budget = { bytes: round.length === 1 ? Number.POSITIVE_INFINITY : ROUND_BYTES };
        const wanted = round.filter((letter) => !this.#isSkipped(letter));
        const originals = await originalsOf(this.#client, this.#fetcher, wanted, budget);
        if (budget.bytes < 0) {
          count = Math.ceil(round.length / 2);
          continue;
        }
        for (const series of seriesOf(round)) {
          const { origin } = series[0]!;
          if (this.#isSkipped(series[0]!)) this.#count(origin.topic, { skipped: series.length });
          else await this.#sendSeries(fetched.position, series, originals.get(partitionKey(origin)), group);
          const { record } = series.at(-1)!;
          done = { after: record.offset + 1, mark: markOf(record) };
        }
        at += round.length;
        if (budget.bytes > ROUND_BYTES / 2) count = 2 * round.length;
      }
      done = { after: fetched.nextOffset, mark: last === undefined ? earlierMark : markOf(last) };
      return done.mark;
    } finally {
      if (done !== undefined && !this.#options.isDryRun) {
        const { topic, partition } = fetched.position;
        const metadata = progressMetadata(fetched, done.after, done.mark);
        await commitOffsets(this.#client, memory, topic, [{ partition, after: done.after, metadata }], this.#member);
      }
    }
  }

  #isSkipped({ origin }: DeadLetter): boolean {
    return this.#options.skipped?.includes(origin.topic) === true;
  }

  #count(origin: string, { sent = 0, lost = 0, skipped = 0 }: Partial<Redriven>): void {
    const before = this.counts.get(origin) ?? { sent: 0, lost: 0, skipped: 0 };
    this.counts.set(origin, {
      origin,
      sent: before.sent + sent,
      lost: before.lost + lost,
      skipped: before.skipped + skipped,
    });
  }

  /** Whoever may write dead letters can name any topic in them, and would use the permissions of this client. */
  async #isTarget(topic: string, group: string | undefined): Promise<boolean> {
    if (this.#options.targets?.includes(topic) === true) return true;
    if (group === undefined) return false;
    const read = async () => (await shareProgress(this.#client, group)).map((each) => each.topic);
    return (await this.#topicsOf.getOrInsertComputed(group, read)).includes(topic);
  }

  /** `originals` is undefined if the partition of these letters does not exist. */
  async #sendSeries(
    from: TopicPartition,
    letters: readonly DeadLetter[],
    originals: Originals | undefined,
    group: string | undefined,
  ): Promise<void> {
    const { origin } = letters[0]!;
    const { inputs, lost, unchecked, unproven } =
      originals === undefined
        ? { inputs: [], lost: letters.length, unchecked: [], unproven: [] }
        : recordsToSend(letters, originals);
    const { isDryRun, onCopies, sendsUnchecked } = this.#options;
    if (unchecked.length > 0 && sendsUnchecked !== true) throw uncheckedError(from, unchecked[0]!);
    if (unproven.length > 0 && !(await this.#isTarget(origin.topic, group))) throw unprovenError(from, unproven[0]!);
    const copies = unchecked.filter(({ source }) => source === 'share-group').length;
    const refused = isDryRun ? new Map<Input, string>() : await sendValidRecords(this.#client, origin, inputs);
    this.#refusedCount += refused.size;
    for (const [{ letterOffset }, reason] of refused)
      this.#firstRefused ??= `offset ${letterOffset} of ${from.topic}-${from.partition}: ${reason}`;
    if (copies > 0) onCopies?.(copies);
    this.#count(origin.topic, { sent: inputs.length - refused.size, lost });
  }
}

function uncheckedError(from: TopicPartition, { origin, record }: DeadLetter): KafkaError {
  return new ExplainedError(
    ErrorCode.INVALID_RECORD,
    `the original of the dead letter at offset ${record.offset} of ${from.topic}-${from.partition} is gone, differs or may not be read, so its copy may be of an aborted transaction. If ${origin.topic} has no transactions, or was read with read_committed, send unchecked copies too (--unchecked, unchecked=true)`,
  );
}

function unprovenError(from: TopicPartition, { origin: { topic }, record }: DeadLetter): KafkaError {
  return new ExplainedError(
    ErrorCode.INVALID_RECORD,
    `only its headers say that the dead letter at offset ${record.offset} of ${from.topic}-${from.partition} comes from ${topic}, and whoever writes to ${from.topic} can choose them. Allow that topic (--to ${topic}, to=${topic}), or leave its letters out (--skip ${topic}, skip=${topic})`,
  );
}

/** Divides letters where their original partition changes. */
function seriesOf(letters: readonly DeadLetter[]): DeadLetter[][] {
  const all: DeadLetter[][] = [];
  for (const letter of letters) {
    const series = all.at(-1);
    if (series !== undefined && partitionKey(series[0]!.origin) === partitionKey(letter.origin)) series.push(letter);
    else all.push([letter]);
  }
  return all;
}

/** The topic to which a share group writes its dead letters; '' if it has none. */
export async function deadLetterTopicOf(client: KafkaClient, group: string): Promise<string> {
  const resource = { resourceType: ResourceType.Group, resourceName: group };
  const [settings] = await describeSettings(client, [resource], ['errors.deadletterqueue.topic.name']);
  return settings?.[0]?.value ?? '';
}
