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

type Content = Pick<KafkaRecord, 'key' | 'value' | 'headers'>;
/** A record to send, with the offset of its dead letter. */
type Input = RecordInput & { readonly letterOffset: number };

/** The record that is now at the offset that a letter names. */
interface Original {
  readonly topicId: string;
  readonly record: KafkaRecord;
  readonly isAborted: boolean;
}

interface RedriveOptions {
  /** The topic with the dead letters. */
  readonly topic: string;
  /** The group whose committed offsets record the progress, so that nothing is sent twice. */
  readonly memory: string;
  readonly accepts: (letter: DeadLetter) => boolean;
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
 * deleted. Throws KafkaError; the progress until then is committed. Records that their topic refuses are skipped, and
 * cause an error at the end.
 */
export async function redriveDeadLetters(client: KafkaClient, options: RedriveOptions): Promise<Redriven[]> {
  const { topic, memory, accepts, isDryRun, signal } = options;
  const { topicId, partitions } = (await existingTopics(client, [topic]))[0]!;
  const indexes = [...partitions.keys()];
  const [ends, committed] = await Promise.all([
    findOffsets(client, topic, indexes, LATEST, false),
    options.isAgain === true ? [] : committedOffsets(client, memory),
  ]);
  const progress = new Map(committed.map((each) => [partitionKey(each), each]));
  const fetcher = new Fetcher(client);
  const counts = new Map<string, { sent: number; lost: number }>();
  let refusedCount = 0;
  let firstRefused: string | undefined;
  for (const partition of indexes) {
    const place = { topic, topicId, partition };
    const end = ends.get(partition)!.offset;
    for (let offset = await resumeOffset(fetcher, place, progress.get(partitionKey(place))); offset < end; ) {
      signal?.throwIfAborted();
      const fetched = await fetcher.read({ ...place, offset }, { maxBytes: FETCH_BYTES });
      const letters: DeadLetter[] = [];
      for (const record of eachRecord(visibleRecords(fetched))) {
        const letter = deadLetterOf(record);
        if (letter !== undefined && accepts(letter)) letters.push(letter);
      }
      for (const mine of Map.groupBy(letters, ({ origin }) => partitionKey(origin)).values()) {
        const { origin } = mine[0]!;
        const { inputs, lost, copies } = (await exists(client, origin))
          ? await recordsToSend(fetcher, mine)
          : { inputs: [], lost: mine.length, copies: 0 };
        const refused = isDryRun ? new Map<Input, string>() : await sendValidRecords(client, origin, inputs);
        refusedCount += refused.size;
        for (const [{ letterOffset }, reason] of refused)
          firstRefused ??= `offset ${letterOffset} of ${topic}-${partition}: ${reason}`;
        if (copies > 0) options.onCopies?.(copies);
        const count = counts.get(origin.topic) ?? { sent: 0, lost: 0 };
        counts.set(origin.topic, { sent: count.sent + inputs.length - refused.size, lost: count.lost + lost });
      }
      offset = fetched.nextOffset;
      const metadata = `${topicId} ${lastChecksum(fetched)}`;
      if (!isDryRun) await commitOffsets(client, memory, topic, [{ partition, after: offset, metadata }]);
    }
  }
  const redriven = [...counts].map(([origin, count]) => ({ origin, ...count }));
  if (firstRefused !== undefined) throw refusal(topic, redriven, refusedCount, firstRefused);
  return redriven;
}

function refusal(topic: string, redriven: readonly Redriven[], count: number, first: string): KafkaError {
  const total = (field: 'sent' | 'lost'): number => redriven.reduce((sum, each) => sum + each[field], 0);
  const lost = total('lost') === 0 ? '' : `, found neither original nor copy of ${total('lost')}`;
  return new ExplainedError(
    ErrorCode.INVALID_RECORD,
    `sent ${counted(total('sent'), 'record')} back${lost}, and skipped ${counted(count, 'dead letter')} that the original topic refuses. ` +
      `Skipped letters stay in ${topic}, but the next run leaves them out. The first is at ${first}`,
  );
}

/**
 * Returns the offset where an earlier run stopped. The offset is valid for the topic id that it was committed with, and
 * for a restored topic, which has another id but the same batch before that offset.
 */
export async function resumeOffset(
  fetcher: Fetcher,
  place: Omit<ReadPosition, 'offset'>,
  progress: CommittedOffset | undefined,
): Promise<number> {
  if (progress === undefined) return 0;
  const [topicId, checksum] = progress.metadata?.split(' ') ?? [];
  if (checksum === undefined || topicId === place.topicId) return progress.committed;
  const last = await readIfPresent(fetcher, { ...place, offset: progress.committed - 1 }, 1);
  return last !== undefined && last.bytes.length > 0 && lastChecksum(last) === checksum ? progress.committed : 0;
}

function lastChecksum({ bytes }: Fetched): string {
  const last = [...iterateBatches(bytes)].at(-1);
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
async function recordsToSend(
  fetcher: Fetcher,
  letters: readonly DeadLetter[],
): Promise<{ readonly inputs: Input[]; readonly lost: number; readonly copies: number }> {
  const timestamp = Date.now();
  // Only share groups write letters without the complete record.
  const offsets = new Set(letters.flatMap(({ source, offset }) => (source === 'share-group' ? [offset] : [])));
  const originals = await recordsAt(fetcher, letters[0]!.origin, offsets);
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
  fetcher: Fetcher,
  origin: TopicPartition,
  offsets: ReadonlySet<number>,
): Promise<Map<number, Original>> {
  const found = new Map<number, Original>();
  let next = 0;
  for (const offset of [...offsets].sort((a, b) => a - b)) {
    if (offset < next) continue;
    const fetched = await readIfPresent(fetcher, { ...origin, offset }, FETCH_BYTES);
    if (fetched === undefined) break;
    if (offset >= fetched.lastStableOffset && offset < fetched.highWatermark)
      throw new ExplainedError(
        ErrorCode.CONCURRENT_TRANSACTIONS,
        `a transaction is open at or before offset ${offset} of ${origin.topic}-${origin.partition}: try again when it has ended`,
      );
    const committed = new Set<number>();
    for (const record of eachRecord(visibleRecords(fetched)))
      if (offsets.has(record.offset)) committed.add(record.offset);
    for (const record of eachRecord(visibleRecords({ ...fetched, aborted: undefined })))
      if (offsets.has(record.offset))
        found.set(record.offset, { topicId: fetched.topicId, record, isAborted: !committed.has(record.offset) });
    next = fetched.nextOffset;
  }
  return found;
}

/** Undefined for an offset beyond the end of the log. */
function readIfPresent(fetcher: Fetcher, position: ReadPosition, maxBytes: number): Promise<Fetched | undefined> {
  return fetcher.read(position, { maxBytes, maxWaitMs: 0 }).catch((error: unknown) => {
    if (error instanceof KafkaError && error.is(ErrorCode.OFFSET_OUT_OF_RANGE)) return undefined;
    throw error;
  });
}
