import { batchRecords, type Fetched, Fetcher, type KafkaClient, visibleBatches } from '../../src/client/index.ts';
import { batchHeader, iterateBatches } from '../../src/protocol/index.ts';
import { check } from '../run/violation.ts';

const POLL_MS = 100;

export interface SeenRecord {
  readonly key: string;
  /** Timestamp, key, value and headers. */
  readonly content: string;
  readonly isTombstone: boolean;
}

/** What a consumer of committed records has seen of one partition. */
export class SeenPartition {
  readonly topic: string;
  readonly topicId: string;
  readonly partition: number;
  readonly records = new Map<number, SeenRecord>();
  /** Offsets of the records of transactions, aborted ones too. */
  readonly transactional = new Set<number>();
  /** Offsets that were deleted before they were read, as [from, to). */
  readonly missed: (readonly [number, number])[] = [];
  offset = 0;
  logStartOffset = 0;
  highWatermark = Number.POSITIVE_INFINITY;

  constructor(topic: string, topicId: string, partition: number) {
    this.topic = topic;
    this.topicId = topicId;
    this.partition = partition;
  }

  knows(offset: number): boolean {
    return offset < this.offset && !this.missed.some(([from, to]) => from <= offset && offset < to);
  }

  add(fetched: Fetched): void {
    const { bytes, offset, nextOffset, logStartOffset } = fetched;
    if (logStartOffset > offset && bytes.length === 0) this.missed.push([offset, nextOffset]);
    for (const at of iterateBatches(bytes)) {
      if (!batchHeader.isTransactional(bytes, at) || batchHeader.isControl(bytes, at)) continue;
      for (let each = batchHeader.baseOffset(bytes, at); each <= batchHeader.lastOffset(bytes, at); each++)
        this.transactional.add(each);
    }
    for (const batches of visibleBatches(fetched))
      for (const at of iterateBatches(batches))
        for (const records of batchRecords(batches, at, offset))
          for (const { offset, timestamp, key, value, headers } of records) {
            const content = [timestamp, key?.toString('hex'), value?.toString('hex'), JSON.stringify(headers)].join(
              ' ',
            );
            this.records.set(offset, { key: String(key?.toString('hex')), content, isTombstone: value === null });
          }
    this.offset = nextOffset;
    this.logStartOffset = Math.max(this.logStartOffset, logStartOffset);
    this.highWatermark = fetched.highWatermark;
  }
}

/** Reads all topics of a cluster, each generation for itself. */
export class Witness {
  /** By topic id and partition. */
  readonly seen = new Map<string, SeenPartition>();
  private readonly connect: () => KafkaClient;
  private current: readonly SeenPartition[] = [];
  private rounds = 0;
  private isStopped = false;

  constructor(connect: () => KafkaClient) {
    this.connect = connect;
  }

  /** The partitions that exist now. */
  get partitions(): readonly SeenPartition[] {
    return this.current;
  }

  async run(): Promise<void> {
    let client = this.connect();
    while (!this.isStopped) {
      const { clock } = client;
      try {
        await this.read(client);
        this.rounds++;
      } catch {
        client.close();
        client = this.connect();
      }
      await new Promise<void>((resolve) => clock.setTimer(POLL_MS, resolve));
    }
    client.close();
  }

  /** Returns a test of whether everything that the cluster has now was read. The witness stops when it is. */
  finish(): () => boolean {
    const { rounds } = this;
    return () => {
      this.isStopped ||= this.rounds > rounds + 1 && this.unread() === undefined;
      return this.isStopped;
    };
  }

  unread(): SeenPartition | undefined {
    return this.current.find(({ offset, highWatermark }) => offset < highWatermark);
  }

  private async read(client: KafkaClient): Promise<void> {
    const { topics } = await client.metadata(null);
    this.current = topics
      .filter(({ isInternal }) => !isInternal)
      .flatMap(({ name, topicId, partitions }) =>
        partitions.map(({ partitionIndex }) => {
          const key = `${topicId}:${partitionIndex}`;
          if (!this.seen.has(key)) this.seen.set(key, new SeenPartition(name!, topicId, partitionIndex));
          return this.seen.get(key)!;
        }),
      );
    const fetcher = new Fetcher(client, { retryTimeoutMs: 500 });
    // A gap at the end shows only in a second response.
    for (let round = 0; round < 2 && this.current.length > 0; round++) {
      for (const fetched of await fetcher.poll(this.current, { maxBytes: 1 << 20, maxWaitMs: 0 }))
        fetched.position.add(fetched);
    }
  }
}

/** A copy has the records of its source below `endOffset`, and no others. Either side may have compacted a record of `isCompacted`. */
export function checkPrefix(copy: SeenPartition, source: SeenPartition, endOffset: number, isCompacted: boolean): void {
  const offsets = new Set([...copy.records.keys(), ...source.records.keys()]);
  for (const offset of offsets) {
    if (offset >= endOffset || !copy.knows(offset)) continue;
    const name = `${copy.topic}-${copy.partition} at offset ${offset}`;
    if (!source.knows(offset)) continue;
    const [here, there] = [copy.records.get(offset), source.records.get(offset)];
    if (here?.content === there?.content || (isCompacted && (here === undefined || there === undefined))) continue;
    // A copy that begins at the log start of its source has a gap there, until it has raised its own log start.
    if (here === undefined && offset < source.logStartOffset) continue;
    const isOutcome = copy.transactional.has(offset) && source.transactional.has(offset);
    check(false, isOutcome ? 'a copied transaction keeps its outcome' : 'a copy is a prefix of its source', () => {
      return `${name} has ${here?.content.slice(0, 80) ?? 'no record'}, and the source ${there?.content.slice(0, 80) ?? 'none'}`;
    });
  }
}

/** The newest value of each key that is not deleted. */
export function newestValues({ records }: SeenPartition): string[] {
  const newest = new Map(Array.from(records.values(), (record) => [record.key, record]));
  return [...newest.values()]
    .filter(({ isTombstone }) => !isTombstone)
    .map(({ content }) => content)
    .sort();
}
