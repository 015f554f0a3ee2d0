import { counted } from '../../base/index.ts';
import { batchHeader, ErrorCode, iterateBatches, type KafkaRecord, type RecordInput } from '../../protocol/index.ts';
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
import { eachRecord, type Fetched, type ReadPosition, visibleRecords } from '../reading/fetched.ts';
import { Fetcher } from '../reading/fetcher.ts';
import { type DeadLetter, deadLetterOf, originalHeaders } from './dead-letters.ts';
import { commitOffsets } from './group-offsets.ts';
import { type CommittedOffset, committedOffsets } from './group-state.ts';

const FETCH_BYTES = 1024 * 1024;
/** Limit for the originals in memory, unless a single one is larger. */
const ROUND_BYTES = 16 * 1024 * 1024;

type Content = Pick<KafkaRecord, 'key' | 'value' | 'headers'>;
/** A record to send, with the offset of its dead letter. */
type Input = RecordInput & { readonly letterOffset: number };

/** The record that is now at the offset that a letter names. */
interface Original {
  readonly topicId: string;
  readonly record: KafkaRecord;
  readonly isAborted: boolean;
}

/** Original records by offset. */
type Originals = ReadonlyMap<number, Original>;

/** Remaining bytes of original records that this round may read; negative once ROUND_BYTES is exceeded. */
interface Budget {
  bytes: number;
}

/** Dead letters that have their progress in common. */
interface Selection {
  /** The group whose committed offsets record the progress, so that nothing is sent twice. */
  readonly memory: string;
  readonly accepts: (letter: DeadLetter) => boolean;
}

interface RedriveOptions {
  /** The topic with the dead letters. */
  readonly topic: string;
  /** Also sends dead letters that an earlier run has sent. */
  readonly isAgain?: boolean;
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
}

/**
 * Sends dead letters back to their original partitions: the original records, or their copies if the originals are
 * deleted. After an error, the progress until then is committed, and the message tells of it. Records that their topic
 * refuses are skipped, and cause an error at the end.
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

  async run(selection: Selection): Promise<void> {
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
      // Each offset expires on its own. A run that may not commit also ends here, before it has sent anything.
      const rows = indexes.map((partition) => {
        const { committed: after = 0, metadata = '' } = progress.get(partitionKey({ topic, partition })) ?? {};
        return { partition, after, metadata };
      });
      await commitOffsets(this.#client, memory, topic, rows);
    }
    for (const partition of indexes) {
      const place = { topic, topicId, partition };
      const earlier = isAgain === true ? undefined : progress.get(partitionKey(place));
      let offset = await resumeOffset(this.#client, this.#fetcher, place, earlier);
      while (offset < ends.get(partition)!.offset) {
        signal?.throwIfAborted();
        const fetched = await this.#fetcher.read({ ...place, offset }, { maxBytes: FETCH_BYTES });
        await this.#sendFetched(fetched, selection);
        offset = fetched.nextOffset;
      }
    }
  }

  summary(): string {
    const lost = this.#total('lost');
    const parts = [`sent ${counted(this.#total('sent'), 'record')} back`];
    if (lost > 0) parts.push(`skipped ${counted(lost, 'dead letter')} whose record or partition is gone`);
    if (!this.hasRefused) return parts.join(', and ');
    return (
      `${parts.join(', ')}, and skipped ${counted(this.#refusedCount, 'dead letter')} that the original topic refuses. ` +
      `Skipped letters stay in ${this.#options.topic}, but the next run leaves them out. The first is at ${this.#firstRefused}`
    );
  }

  #total(field: 'sent' | 'lost'): number {
    return [...this.counts.values()].reduce((sum, each) => sum + each[field], 0);
  }

  /** Sends in the order of the letters, since the progress is one offset. */
  async #sendFetched(fetched: Fetched, { memory, accepts }: Selection): Promise<void> {
    const letters: DeadLetter[] = [];
    for (const record of eachRecord(visibleRecords(fetched))) {
      const letter = deadLetterOf(record);
      if (letter !== undefined && accepts(letter)) letters.push(letter);
    }
    let done: number | undefined;
    try {
      // The sizes of the originals are unknown until they are read, so the number of letters in a round adapts.
      for (let at = 0, count = letters.length; at < letters.length; ) {
        const round = letters.slice(at, at + count);
        const budget = { bytes: round.length === 1 ? Number.POSITIVE_INFINITY : ROUND_BYTES };
        const originals = await this.#originalsOf(round, budget);
        if (budget.bytes < 0) {
          count = Math.ceil(round.length / 2);
          continue;
        }
        for (const series of seriesOf(round)) {
          await this.#sendSeries(fetched.position, series, originals.get(partitionKey(series[0]!.origin)));
          done = series.at(-1)!.record.offset + 1;
        }
        at += round.length;
        if (budget.bytes > ROUND_BYTES / 2) count = 2 * round.length;
      }
      done = fetched.nextOffset;
    } finally {
      if (done !== undefined && !this.#options.isDryRun) {
        const { topic, partition } = fetched.position;
        const metadata = `${fetched.topicId} ${checksumBefore(fetched, done)}`;
        await commitOffsets(this.#client, memory, topic, [{ partition, after: done, metadata }]);
      }
    }
  }

  /** By partition; without those that do not exist. */
  async #originalsOf(letters: readonly DeadLetter[], budget: Budget): Promise<ReadonlyMap<string, Originals>> {
    const originals = new Map<string, Originals>();
    for (const [key, mine] of Map.groupBy(letters, ({ origin }) => partitionKey(origin))) {
      const { origin } = mine[0]!;
      // Only share groups write letters without the complete record.
      const offsets = new Set(mine.flatMap(({ source, offset }) => (source === 'share-group' ? [offset] : [])));
      if (await exists(this.#client, origin))
        originals.set(key, await recordsAt(this.#client, this.#fetcher, origin, offsets, budget));
      if (budget.bytes < 0) break;
    }
    return originals;
  }

  /** `originals` is undefined if the partition of these letters does not exist. */
  async #sendSeries(
    from: TopicPartition,
    letters: readonly DeadLetter[],
    originals: Originals | undefined,
  ): Promise<void> {
    const { origin } = letters[0]!;
    const { inputs, lost, copies } =
      originals === undefined ? { inputs: [], lost: letters.length, copies: 0 } : recordsToSend(letters, originals);
    const { isDryRun, onCopies } = this.#options;
    const refused = isDryRun ? new Map<Input, string>() : await sendValidRecords(this.#client, origin, inputs);
    this.#refusedCount += refused.size;
    for (const [{ letterOffset }, reason] of refused)
      this.#firstRefused ??= `offset ${letterOffset} of ${from.topic}-${from.partition}: ${reason}`;
    if (copies > 0) onCopies?.(copies);
    const before = this.counts.get(origin.topic) ?? { sent: 0, lost: 0 };
    const sent = before.sent + inputs.length - refused.size;
    this.counts.set(origin.topic, { origin: origin.topic, sent, lost: before.lost + lost });
  }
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

/**
 * Returns the offset where an earlier run stopped. The offset is valid for the topic id that it was committed with, and
 * for a restored topic, which has another id but the same batch before that offset.
 */
export async function resumeOffset(
  client: KafkaClient,
  fetcher: Fetcher,
  place: Omit<ReadPosition, 'offset'>,
  progress: CommittedOffset | undefined,
): Promise<number> {
  if (progress === undefined) return 0;
  const [topicId, checksum] = progress.metadata?.split(' ') ?? [];
  if (checksum === undefined || topicId === place.topicId) return progress.committed;
  const last = await readExisting(client, fetcher, { ...place, offset: progress.committed - 1 }, 1);
  const isSameBatch = last !== undefined && last.bytes.length > 0 && checksumBefore(last, last.nextOffset) === checksum;
  return isSameBatch ? progress.committed : 0;
}

/** The checksum of the last batch that begins before `offset`. */
function checksumBefore({ bytes }: Fetched, offset: number): string {
  const last = [...iterateBatches(bytes)].findLast((at) => batchHeader.baseOffset(bytes, at) < offset);
  return last === undefined ? 'none' : String(batchHeader.crc(bytes, last));
}

async function exists(client: KafkaClient, { topic, partition }: TopicPartition): Promise<boolean> {
  try {
    const { errorCode, partitions } = (await existingTopics(client, [topic]))[0]!;
    // A topic that is being created may not list its partitions yet.
    return errorCode !== ErrorCode.NONE || (partition >= 0 && partition < partitions.length);
  } catch (error) {
    if (error instanceof KafkaError && error.is(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION)) return false;
    throw error;
  }
}

/** Builds the records to send for dead letters from one partition, in order. */
function recordsToSend(
  letters: readonly DeadLetter[],
  originals: Originals,
): { readonly inputs: Input[]; readonly lost: number; readonly copies: number } {
  const timestamp = Date.now();
  const inputs: Input[] = [];
  let lost = 0;
  let copies = 0;
  for (const letter of letters) {
    const found = letter.source === 'share-group' ? originals.get(letter.offset) : undefined;
    const original = found !== undefined && isOriginalOf(letter, found) ? found : undefined;
    // A share group with read_uncommitted also gets records of aborted transactions. They must stay invisible.
    if (original?.isAborted === true) continue;
    const content = original?.record ?? copyIn(letter);
    if (content !== undefined && original === undefined && letter.source === 'share-group') copies++;
    if (content === undefined) lost++;
    else {
      const { key, value, headers } = content;
      inputs.push({ key, value, headers, timestamp, letterOffset: letter.record.offset });
    }
  }
  return { inputs, lost, copies };
}

/** False if the letter comes from a deleted topic of the same name, where its offset meant another record. */
function isOriginalOf(letter: DeadLetter, { topicId, record }: Original): boolean {
  if (letter.originId === topicId) return true;
  const copy = copyIn(letter);
  if (copy !== undefined) return isSame(copy.key, record.key) && isSame(copy.value, record.value);
  // Letters of Apache Kafka and of release 0.2 have no topic id, but a letter is never older than its original.
  return letter.originId === undefined && record.timestamp <= letter.record.timestamp;
}

function isSame(left: Buffer | null, right: Buffer | null): boolean {
  return left === null || right === null ? left === right : left.equals(right);
}

function copyIn(letter: DeadLetter): Content | undefined {
  const { key, value } = letter.record;
  const isCopy = letter.source !== 'share-group' || key !== null || value !== null;
  return isCopy ? { key, value, headers: originalHeaders(letter) } : undefined;
}

/** Reads the records at these offsets that still exist. Throws KafkaError for a record in an open transaction. */
async function recordsAt(
  client: KafkaClient,
  fetcher: Fetcher,
  origin: TopicPartition,
  offsets: ReadonlySet<number>,
  budget: Budget,
): Promise<Originals> {
  const found = new Map<number, Original>();
  let next = 0;
  for (const offset of [...offsets].sort((a, b) => a - b)) {
    if (offset < next) continue;
    const fetched = await readExisting(client, fetcher, { ...origin, offset }, FETCH_BYTES);
    if (fetched === undefined) break;
    if (offset >= fetched.lastStableOffset)
      throw new ExplainedError(
        ErrorCode.CONCURRENT_TRANSACTIONS,
        `a transaction is open at or before offset ${offset} of ${origin.topic}-${origin.partition}: try again when it has ended`,
      );
    const committed = new Set<number>();
    for (const record of eachRecord(visibleRecords(fetched)))
      if (offsets.has(record.offset)) committed.add(record.offset);
    for (const record of eachRecord(visibleRecords({ ...fetched, aborted: undefined }))) {
      if (!offsets.has(record.offset)) continue;
      budget.bytes -= sizeOf(record);
      if (budget.bytes < 0) return found;
      const isAborted = !committed.has(record.offset);
      found.set(record.offset, { topicId: fetched.topicId, record: detached(record), isAborted });
    }
    next = fetched.nextOffset;
  }
  return found;
}

/**
 * Undefined for an offset at or beyond the end of the log. A fetch cannot tell that: a new leader, a deposed one or a
 * follower may report too low an end. ListOffsets goes to the leader of the present metadata, which refuses it until it
 * knows the end.
 */
async function readExisting(
  client: KafkaClient,
  fetcher: Fetcher,
  position: ReadPosition,
  maxBytes: number,
): Promise<Fetched | undefined> {
  const { topic, partition, offset } = position;
  const fetched = await readIfPresent(fetcher, position, maxBytes);
  if (fetched !== undefined && offset < fetched.lastStableOffset) return fetched;
  if (offset >= (await findOffsets(client, topic, [partition], LATEST, true)).get(partition)!.offset) return undefined;
  return client.retry(async () => {
    // A fetcher stays with its leader until that returns an error.
    const again = await readIfPresent(new Fetcher(client), position, maxBytes);
    if (again !== undefined && offset < again.highWatermark) return again;
    const message = `offset ${offset} cannot be read yet: try again`;
    throw new KafkaError(ErrorCode.OFFSET_NOT_AVAILABLE, message, `${topic}-${partition}`);
  });
}

function sizeOf({ key, value, headers }: Content): number {
  const ofHeaders = headers.reduce((sum, header) => sum + header.key.length + (header.value?.length ?? 0), 0);
  return (key?.length ?? 0) + (value?.length ?? 0) + ofHeaders;
}

/** A record is a view of its fetch or decompressed batch, and would keep all of that in memory. */
function detached(record: KafkaRecord): KafkaRecord {
  const copy = (bytes: Buffer | null): Buffer | null => bytes && Buffer.from(bytes);
  const headers = record.headers.map(({ key, value }) => ({ key, value: copy(value) }));
  return { ...record, key: copy(record.key), value: copy(record.value), headers };
}

/** Undefined for an offset beyond the log of the replica that answers. */
function readIfPresent(fetcher: Fetcher, position: ReadPosition, maxBytes: number): Promise<Fetched | undefined> {
  return fetcher.read(position, { maxBytes, maxWaitMs: 0 }).catch((error: unknown) => {
    if (error instanceof KafkaError && error.is(ErrorCode.OFFSET_OUT_OF_RANGE)) return undefined;
    throw error;
  });
}
