import { fetchApi } from '../../src/protocol/generated/fetch.ts';
import { batchHeader, ErrorCode, iterateBatches, readRecords } from '../../src/protocol/index.ts';
import { check } from '../run/violation.ts';
import { ignoreNoAnswer } from './broker-connection.ts';
import type { KafkaClient } from './kafka-client.ts';
import { identityOf } from './record-identity.ts';
import { CACHED } from './topic-names.ts';

const FETCH_VERSION = 12;
const BYTES_MAX = 1 << 20;

export interface CachedRead {
  /** The numbers of the records by offset. */
  readonly numbers: ReadonlyMap<number, number>;
  readonly nextOffset: number;
}

/** What clients have seen at the offsets of the topic whose majority may crash. Records may vanish, but not change. */
export class CachedRecords {
  private readonly seen = new Map<number, number>();

  note(offset: number, number: number): void {
    const before = this.seen.get(offset) ?? number;
    check(before === number, 'lost offsets are not used again', () => {
      return `${CACHED}-0 has record ${number} at ${offset}, where clients have seen record ${before}`;
    });
    this.seen.set(offset, number);
  }

  /** Reads a replica from an offset to its high watermark; undefined after an error. */
  async read(client: KafkaClient, nodeId: number, from: number): Promise<CachedRead | undefined> {
    const numbers = new Map<number, number>();
    for (let nextOffset = from; ;) {
      const partitions = [{ partition: 0, fetchOffset: nextOffset, partitionMaxBytes: BYTES_MAX }];
      const request = { maxWaitMs: 0, minBytes: 1, maxBytes: BYTES_MAX, topics: [{ topic: CACHED, partitions }] };
      const response = await client.call(nodeId, fetchApi, FETCH_VERSION, request).catch(ignoreNoAnswer);
      const answer = response?.responses[0]?.partitions[0];
      if (answer?.errorCode !== ErrorCode.NONE) return undefined;
      const bytes = answer.records ?? Buffer.alloc(0);
      for (const at of iterateBatches(bytes)) {
        for (const record of readRecords(bytes, at, { uncompressedBytesMax: BYTES_MAX })) {
          const identity = identityOf(record);
          check(identity !== undefined, 'no phantom record', () => `${CACHED}-0: nobody wrote ${record.offset}`);
          this.note(record.offset, identity.number);
          numbers.set(record.offset, identity.number);
        }
        nextOffset = batchHeader.lastOffset(bytes, at) + 1;
      }
      if (nextOffset >= answer.highWatermark) return { numbers, nextOffset };
    }
  }
}
