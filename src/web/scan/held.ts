// A consumer with read_committed stops at the first open transaction. Queries go on, and leave out what is not committed.
import { counted } from '../../base/index.ts';
import { KafkaError, type ReadNetwork } from '../../client/index.ts';
import { batchHeader, ErrorCode, isAbortMarker, iterateBatches } from '../../protocol/index.ts';
import { LeaderReader, type ReadPartition } from './reading/leader-reader.ts';
import type { Held, OffsetSpan, ScanRange, ScanSource } from './types.ts';

const READ_BYTES = 1024 * 1024;

/** Reads the outcome of the transactions in [from, to) from their markers. Throws KafkaError. */
export async function findHeld(
  network: ReadNetwork,
  partition: Omit<ReadPartition, 'readUncommitted'>,
  from: number,
  to: number,
): Promise<Held> {
  const leader = new LeaderReader(network, { ...partition, readUncommitted: true });
  const open = new Map<number, [number, number][]>();
  const aborted: OffsetSpan[][] = [];
  for (let offset = from; offset < to;) {
    const { bytes, nextOffset } = await leader.read(offset, READ_BYTES);
    if (nextOffset <= offset) throw new KafkaError(ErrorCode.OFFSET_NOT_AVAILABLE, 'its leader is new');
    offset = nextOffset;
    for (const at of iterateBatches(bytes)) {
      const [first, end] = [batchHeader.baseOffset(bytes, at), batchHeader.lastOffset(bytes, at) + 1];
      if (first >= to || !batchHeader.isTransactional(bytes, at)) continue;
      const producerId = batchHeader.producerId(bytes, at);
      const spans = open.get(producerId) ?? [];
      if (batchHeader.isControl(bytes, at)) {
        if (isAbortMarker(bytes, at)) aborted.push(spans);
        open.delete(producerId);
      } else if (spans.at(-1)?.[1] === first) spans.at(-1)![1] = end;
      else open.set(producerId, spans).get(producerId)!.push([first, end]);
    }
  }
  const sorted = (all: Iterable<readonly OffsetSpan[]>): OffsetSpan[] => [...all].flat().sort(([a], [b]) => a - b);
  return { from, to, open: sorted(open.values()), aborted: sorted(aborted) };
}

/** `spans` ascend. */
export function isInSpans(spans: readonly OffsetSpan[], offset: number): boolean {
  let [low, high] = [0, spans.length];
  while (low < high) {
    const middle = (low + high) >>> 1;
    if (spans[middle]![1] <= offset) low = middle + 1;
    else high = middle;
  }
  return low < spans.length && spans[low]![0] <= offset;
}

/** The runs of these batches that are committed. */
export function committedRuns(batches: Buffer, { open, aborted }: Held): Buffer[] {
  const runs: Buffer[] = [];
  let from = 0;
  for (const at of iterateBatches(batches)) {
    const offset = batchHeader.baseOffset(batches, at);
    if (!isInSpans(open, offset) && !isInSpans(aborted, offset)) continue;
    if (at > from) runs.push(batches.subarray(from, at));
    from = at + batchHeader.sizeBytes(batches, at);
  }
  return from < batches.length ? [...runs, batches.subarray(from)] : runs;
}

/** By partition; what readers need for these ranges, or for parts of them. */
export function heldIn(ranges: readonly ScanRange[]): NonNullable<ScanSource['held']> {
  return new Map(ranges.flatMap(({ partition, held }) => (held === undefined ? [] : [[partition, held]])));
}

/** The parts of these ranges that a consumer with read_committed gets. */
export function beforeOpen(ranges: readonly ScanRange[]): ScanRange[] {
  return ranges.map(({ partition, from, to, held }) => {
    const stable = held?.from ?? to;
    return { partition, from: Math.min(from, stable), to: Math.min(to, stable) };
  });
}

/** Says what a result lacks if it has only `beforeOpen` of these ranges. */
export function heldWarnings(topic: string, ranges: readonly ScanRange[]): string[] {
  let count = 0;
  for (const { from, to, held } of ranges) {
    if (held === undefined) continue;
    const within = ([first, end]: OffsetSpan): number => Math.max(0, Math.min(end, to) - Math.max(first, from));
    count += [...held.open, ...held.aborted].reduce((left, span) => left - within(span), within([held.from, held.to]));
  }
  return count === 0
    ? []
    : [`the result lacks up to ${counted(count, 'record')} of ${topic} behind an open transaction`];
}
