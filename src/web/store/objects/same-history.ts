import { batchHeader, iterateBatches } from '../../../protocol/index.ts';
import type { PartObject, SearchablePartition } from '../../api/index.ts';
import type { LogSource } from '../follower/log-records.ts';

/** The CRC of the batch that has an offset. Throws KafkaError, and if the log does not give the batch. */
export async function batchCrcAt(
  { fetcher }: LogSource,
  { topic, topicId, partition }: SearchablePartition,
  offset: number,
): Promise<number> {
  // A leader sends at least one batch.
  const { bytes } = await fetcher.read({ topic, topicId, partition, offset }, { maxBytes: 1, maxWaitMs: 0 });
  for (const at of iterateBatches(bytes))
    if (batchHeader.lastOffset(bytes, at) >= offset) return batchHeader.crc(bytes, at);
  throw new Error(`offset ${offset} cannot be read yet`);
}

/**
 * Tells the objects of this log from those of an abandoned history, as after a start from an older copy of the data
 * folders, which gives the same offsets and epochs to other records. All objects of a writer come from one log, so if
 * the last batch of one is in this log, the writer's earlier ones are of this log too.
 */
export class SameHistory {
  /** By writer: the end of its highest object that was compared with the log. */
  readonly #proven = new Map<string, number>();
  readonly #source: LogSource;

  constructor(source: LogSource) {
    this.#source = source;
  }

  prove({ writer, next }: PartObject): void {
    this.#proven.set(writer, Math.max(next, this.#proven.get(writer) ?? 0));
  }

  /** Those of the objects that are of another history. If it `givesUp`, it ends with one whose batch cannot be read. */
  async strangersAmong(
    objects: readonly PartObject[],
    own: SearchablePartition,
    givesUp: boolean,
  ): Promise<PartObject[]> {
    const strangers: PartObject[] = [];
    for (const object of objects.toSorted((a, b) => b.next - a.next)) {
      if (object.next <= (this.#proven.get(object.writer) ?? 0)) continue;
      const crc = await batchCrcAt(this.#source, own, object.next - 1).catch((error: unknown) => {
        if (!givesUp) throw error;
      });
      if (crc === undefined) return [...strangers, object];
      if (crc === object.batchCrc) this.prove(object);
      else strangers.push(object);
    }
    return strangers;
  }
}
