import { batchHeader, buildEmptyBatch, buildTransactionMarker } from '../../protocol/index.ts';
import type { Term } from '../../raft/index.ts';
import type { Segment } from '../segment/segment.ts';
import type { TermHistory } from '../state/term-history.ts';
import type { Offset } from '../types.ts';
import type { LostMarker, LostMarkers } from './lost-markers.ts';
import type { OffsetRange } from './types.ts';

const PIECE_BATCHES = 4_096;

/** Offsets of one term that become `count` batches: all but the last have one offset. */
interface Run extends OffsetRange {
  readonly term: Term;
  readonly abort?: LostMarker;
  count: number;
}

/**
 * Batches without records for the damaged ranges of a segment, and the markers that these held. Unless the segment is
 * compacted, each batch is an entry of the Raft log, so each term gets as many as it has lost.
 */
export class Placeholders {
  readonly #runs: readonly (readonly Run[])[];
  readonly #commits: readonly (readonly LostMarker[])[];

  /** `markers`: those of each range. `intact`: the number of intact batches of each term. */
  constructor(
    segment: Segment,
    terms: TermHistory,
    ranges: readonly OffsetRange[],
    markers: readonly LostMarkers[],
    intact: ReadonlyMap<Term, number>,
  ) {
    this.#runs = ranges.map((range, at) => runsOf(range, terms, markers[at]!));
    this.#commits = markers.map((each) => each.commits());
    if (segment.compacted) {
      for (const [at, runs] of this.#runs.entries()) adjust(runs, this.#commits[at]!.length);
      return;
    }
    for (const [term, runs] of Map.groupBy(this.#runs.flat(), (run) => run.term)) {
      adjust(runs, batchCount(segment, terms, term) - (intact.get(term) ?? 0) - runs.length);
    }
  }

  /** The batches for the range with this number, a few at a time. */
  *of(range: number): Iterable<Buffer> {
    // They come first, before any later transaction of their producers.
    const commits = [...this.#commits[range]!];
    let batches: Buffer[] = [];
    for (const { fromOffset, toOffset, term, abort, count } of this.#runs[range]!) {
      for (let offset = fromOffset; offset < fromOffset + count; offset++) {
        const end = offset === fromOffset + count - 1 ? toOffset : offset + 1;
        const marker = abort ?? (end === offset + 1 ? commits.shift() : undefined);
        const batch = marker === undefined ? buildEmptyBatch(offset, end) : markerAt(offset, marker);
        batchHeader.setPartitionLeaderEpoch(batch, 0, term > 0 ? term : -1);
        if (batches.push(batch) < PIECE_BATCHES) continue;
        yield Buffer.concat(batches);
        batches = [];
      }
    }
    yield Buffer.concat(batches);
  }
}

/** Cuts a range where terms begin, and around its abort markers. */
function runsOf({ fromOffset, toOffset }: OffsetRange, terms: TermHistory, markers: LostMarkers): readonly Run[] {
  const aborts = new Map(markers.aborts().map((marker) => [marker.offset, marker]));
  const cuts = new Set([
    fromOffset,
    toOffset,
    ...terms.epochsIn(fromOffset, toOffset).map(([, offset]) => offset),
    ...[...aborts.keys()].flatMap((offset) => [offset, offset + 1]),
  ]);
  const sorted = [...cuts].sort((a, b) => a - b);
  return sorted.slice(0, -1).map((from, at) => {
    const run = { fromOffset: from, toOffset: sorted[at + 1]!, term: terms.epochAt(from), count: 1 };
    const abort = aborts.get(from);
    return abort === undefined ? run : { ...run, abort };
  });
}

/** Adds `more` batches to the runs. It is negative if some of them were gaps between batches. */
function adjust(runs: readonly Run[], more: number): void {
  let left = more;
  for (const run of runs) {
    if (run.abort !== undefined) continue;
    const added = Math.max(-1, Math.min(left, run.toOffset - run.fromOffset - 1));
    run.count += added;
    left -= added;
  }
}

/** The number of batches of a term that the segment had. */
function batchCount({ firstIndex, lastIndex, ownEntries }: Segment, { starts }: TermHistory, term: Term): number {
  const at = starts.findIndex((start) => start.term === term);
  const from = Math.max(firstIndex, starts[at]?.startIndex ?? firstIndex);
  const to = Math.min(lastIndex + 1, starts[at + 1]?.startIndex ?? lastIndex + 1);
  return Math.max(0, to - from) - ownEntries.filter((own) => own.term === term).length;
}

function markerAt(offset: Offset, { producerId, producerEpoch, offset: abortedAt }: LostMarker): Buffer {
  const committed = abortedAt === undefined;
  const batch = buildTransactionMarker({
    producerId: 0,
    producerEpoch,
    coordinatorEpoch: 0,
    committed,
    timestampMs: -1,
  });
  batchHeader.setProducer(batch, 0, producerId, producerEpoch, -1);
  batchHeader.setBaseOffset(batch, 0, offset);
  return batch;
}
