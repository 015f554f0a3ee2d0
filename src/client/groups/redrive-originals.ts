import { metadataApi } from '../../protocol/generated/metadata.ts';
import { ErrorCode, type KafkaRecord, type MetadataResponse, type RecordInput } from '../../protocol/index.ts';
import { ExplainedError, KafkaError } from '../errors.ts';
import type { KafkaClient } from '../kafka-client.ts';
import { partitionKey, type TopicPartition } from '../partitions/partition-offsets.ts';
import { eachRecord, visibleRecords } from '../reading/fetched.ts';
import type { Fetcher } from '../reading/fetcher.ts';
import { readExisting } from '../reading/read-existing.ts';
import { type DeadLetter, originalHeaders } from './dead-letters.ts';

const FETCH_BYTES = 1024 * 1024;

type Content = Pick<KafkaRecord, 'key' | 'value' | 'headers'>;
/** A record to send, with the offset of its dead letter. */
export type Input = RecordInput & { readonly letterOffset: number };

/** The record that is now at the offset that a letter names. */
interface Original {
  readonly topicId: string;
  readonly record: KafkaRecord;
  readonly isAborted: boolean;
}

/** Original records by offset. */
export type Originals = ReadonlyMap<number, Original>;

/** Remaining bytes of original records that this round may read; negative once its limit is exceeded. */
interface Budget {
  bytes: number;
}

/** Reads the originals of dead letters, by partition; without those that do not exist. */
export async function originalsOf(
  client: KafkaClient,
  fetcher: Fetcher,
  letters: readonly DeadLetter[],
  budget: Budget,
): Promise<ReadonlyMap<string, Originals>> {
  const originals = new Map<string, Originals>();
  for (const [key, mine] of Map.groupBy(letters, ({ origin }) => partitionKey(origin))) {
    const { origin } = mine[0]!;
    if (!(await exists(client, origin))) continue;
    const offsets = new Set(mine.map(({ offset }) => offset));
    const found = await recordsAt(client, fetcher, origin, offsets, budget).catch((error: unknown) => {
      // Only share groups write letters without the complete record. The others can be sent unchecked.
      const isDenied = error instanceof KafkaError && error.is(ErrorCode.TOPIC_AUTHORIZATION_FAILED);
      if (!isDenied || mine.some(({ source }) => source === 'share-group')) throw error;
      return new Map<number, Original>();
    });
    originals.set(key, found);
    if (budget.bytes < 0) break;
  }
  return originals;
}

/** Asks all brokers before it gives up a partition, since the one that answers first may lag behind. */
function exists(client: KafkaClient, { topic, partition }: TopicPartition): Promise<boolean> {
  const isIn = ({ topics }: MetadataResponse): boolean => {
    const { errorCode, partitions } = topics[0]!;
    if (errorCode === ErrorCode.UNKNOWN_TOPIC_OR_PARTITION) return false;
    // A topic that is being created may not list its partitions yet.
    if (errorCode === ErrorCode.LEADER_NOT_AVAILABLE) return true;
    if (errorCode !== ErrorCode.NONE) throw new KafkaError(errorCode, undefined, topic);
    return partition >= 0 && partition < partitions.length;
  };
  return client.retry(async () => {
    const first = await client.metadata([topic]);
    if (isIn(first)) return true;
    const request = { topics: [{ name: topic }], allowAutoTopicCreation: false };
    const answers = first.brokers.map(async (broker) => (await client.broker(broker)).ask(metadataApi, request));
    return (await Promise.all(answers)).some(isIn);
  });
}

interface RecordsToSend {
  readonly inputs: Input[];
  readonly lost: number;
  /** The letters among the inputs for which no original shows that their record was committed. */
  readonly unchecked: DeadLetter[];
  /** The letters that have no copy of their original, so that only their headers name their topic. */
  readonly unproven: DeadLetter[];
}

/** Builds the records to send for dead letters from one partition, in order. */
export function recordsToSend(letters: readonly DeadLetter[], originals: Originals): RecordsToSend {
  const timestamp = Date.now();
  const { inputs, unchecked, unproven }: Omit<RecordsToSend, 'lost'> = { inputs: [], unchecked: [], unproven: [] };
  let lost = 0;
  for (const letter of letters) {
    const found = originals.get(letter.offset);
    const original = found !== undefined && isOriginalOf(letter, found) ? found : undefined;
    // A consumer with read_uncommitted also gets records of aborted transactions. They must stay invisible.
    if (original?.isAborted === true) continue;
    const content = original?.record ?? copyIn(letter);
    if (content === undefined) {
      lost++;
      continue;
    }
    if (original === undefined) unchecked.push(letter);
    if (original === undefined || !hasCopyOf(letter, original.record)) unproven.push(letter);
    const { key, value, headers } = content;
    inputs.push({ key, value, headers, timestamp, letterOffset: letter.record.offset });
  }
  return { inputs, lost, unchecked, unproven };
}

function hasCopyOf(letter: DeadLetter, record: KafkaRecord): boolean {
  const copy = copyIn(letter);
  return copy !== undefined && isSame(copy.key, record.key) && isSame(copy.value, record.value);
}

/** False if the letter comes from a deleted topic of the same name, where its offset meant another record. */
function isOriginalOf(letter: DeadLetter, { topicId, record }: Original): boolean {
  if (letter.source === 'share-group' && letter.originId === topicId) return true;
  if (copyIn(letter) !== undefined) return hasCopyOf(letter, record);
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
