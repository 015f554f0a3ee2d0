// Turns records into vectors, for one step.
import type { VectorSource } from '../../config/index.ts';
import type { LogPiece } from '../store/index.ts';
import { type Failure, failureAt, type RecordContent } from './record-content.ts';
import { BATCH_TEXTS, type TextBatches } from './text-batches.ts';
import { stampOf, type VectorRow, type VectorRows } from './vector-file.ts';

/** Limits of a file. A merge holds all vectors of one in memory. */
const [ROWS_MAX, BYTES_MAX] = [16_384, 24 * 2 ** 20];
/** A step ends after this time, which is also the paid work that a crash can lose. */
const STEP_MS = 2_000;

export interface Recipe {
  readonly source: VectorSource;
  readonly content: RecordContent;
  /** The length of the topic's vectors, if it has some. */
  readonly dimensions: number | undefined;
}

export interface NewVectors extends VectorRows {
  /** All records before this offset were handled. */
  readonly next: number;
  /** What has ended the step early. */
  readonly error?: unknown;
}

interface Waiting extends Omit<VectorRow, 'vector'> {
  readonly found: string | Float32Array | Failure;
}

/** The share of a file's limits that some rows take. */
export function weightOf(count: number, dimensions: number): number {
  return Math.max(count / ROWS_MAX, (4 * count * dimensions) / BYTES_MAX);
}

/** Begins at the offset `from`. An error is returned with the vectors that were made before it. */
export async function newVectors(
  pieces: AsyncIterable<LogPiece>,
  { partition, from, only }: { readonly partition: number; readonly from: number; readonly only?: ReadonlySet<number> },
  { source, content, dimensions }: Recipe,
  batches: TextBatches,
): Promise<NewVectors> {
  const rows: VectorRow[] = [];
  const failedOffsets: number[] = [];
  let failure: VectorRows['failure'] = null;
  let next = from;
  const waiting: Waiting[] = [];
  const finish = async (end: number): Promise<void> => {
    const texts = waiting.flatMap(({ found }) => (typeof found === 'string' ? found : []));
    const embedded = batches.embed(texts, dimensions ?? rows[0]?.vector.length);
    for (const { offset, stamp, found } of waiting.splice(0)) {
      const result = typeof found === 'string' ? (await embedded.next()).value! : found;
      if (result instanceof Float32Array) rows.push({ offset, stamp, vector: result });
      else {
        failedOffsets.push(offset);
        failure = { reason: failureAt({ partition, offset }, result), ms: Date.now() };
      }
      next = offset + 1;
    }
    next = end;
  };
  const endMs = performance.now() + STEP_MS;
  const isOver = (): boolean =>
    performance.now() > endMs || weightOf(rows.length + failedOffsets.length, rows[0]?.vector.length ?? 0) >= 1;
  try {
    let end = from;
    reading: for await (const piece of pieces) {
      for (const record of piece.records) {
        const document = only?.has(record.offset) === false ? undefined : await content.document(record, partition);
        const found =
          document &&
          (source.model === null
            ? content.vector(document, source.dimensions!)
            : content.text(document, source.textLengthMax!));
        if (found !== undefined) waiting.push({ offset: record.offset, stamp: stampOf(record.timestamp), found });
        end = record.offset + 1;
        if (waiting.length < BATCH_TEXTS) continue;
        await finish(end);
        if (isOver()) break reading;
      }
      end = piece.next;
      if (isOver()) break;
    }
    await finish(end);
    return { rows, failedOffsets, failure, next };
  } catch (error) {
    return { rows, failedOffsets, failure, next, error };
  }
}
