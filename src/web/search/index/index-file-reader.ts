import type { DatabaseSync, StatementSync } from 'node:sqlite';
import type { Prefilter } from '../query/prefilter.ts';
import { type IndexFileState, openIndexFile, readState } from './index-file.ts';
import { expressionOf } from './match-expression.ts';
import { TimeBlock } from './time-blocks.ts';

/** Blocks of timestamps that stay in memory for each index file, 4,096 records each. */
const BLOCKS_MAX = 128;

interface BlockHead {
  readonly first: number;
  readonly last: number;
  readonly min: number;
  readonly max: number;
}

/** A record that the index has found. */
export interface FoundPlace {
  readonly offset: number;
  readonly timestamp: number;
}

/** What an index file finds, in the order of the offsets that was asked for. */
export interface Candidates {
  readonly isExact: boolean;
  /** All candidates in a range of offsets: an estimate up to `max`. */
  countUpTo(max: number): number;
  places(): Iterable<FoundPlace>;
  /** Latest or earliest time of all records from this offset on, in the order that was asked for. */
  timeFrom(offset: number): number;
}

/** Reads an index file. All calls within `read` see the same snapshot. */
export class IndexFileReader {
  readonly path: string;
  readonly #database: DatabaseSync;
  readonly #statements = new Map<string, StatementSync>();
  #blocks = new Map<number, TimeBlock>();
  #heads: readonly BlockHead[] = [];
  #headsOf = -1;

  /** Throws if the file is damaged. */
  constructor(path: string) {
    this.path = path;
    this.#database = openIndexFile(path);
  }

  close(): void {
    this.#database.close();
  }

  read<Result>(work: (state: IndexFileState) => Result): Result {
    this.#database.exec('begin');
    try {
      return work(readState(this.#database));
    } finally {
      // Some errors end the transaction, and a failed commit would hide them.
      if (this.#database.isTransaction) this.#database.exec('commit');
    }
  }

  /** To be used within `read`. */
  find(prefilter: Prefilter, state: IndexFileState, from: number, to: number, isNewestFirst: boolean): Candidates {
    const { match, exclude, isExact } = expressionOf(prefilter, state.names);
    const heads = this.#headsAt(state.next);
    const timeFrom = (offset: number): number => {
      const rest = heads.filter(({ first, last }) => (isNewestFirst ? first <= offset : last >= offset));
      return isNewestFirst ? Math.max(...rest.map(({ max }) => max)) : Math.min(...rest.map(({ min }) => min));
    };
    if (match === undefined) return { isExact, countUpTo: () => 0, places: () => [], timeFrom };
    if (match === null) {
      const left = exclude === undefined ? new Set<number>() : this.#offsets(exclude, from, to);
      const count = Math.min(state.records, to - from) - left.size;
      return {
        isExact,
        countUpTo: () => count,
        places: () => this.#allPlaces(from, to, isNewestFirst, left),
        timeFrom,
      };
    }
    const text = exclude === undefined ? match : `(${match}) NOT (${exclude})`;
    const countUpTo = (max: number): number =>
      Number(
        this.#prepare(
          'select count(*) as n from (select 1 from words where words match ? and rowid between ? and ? limit ?)',
        ).get(text, from, to - 1, max)!['n'],
      );
    return { isExact, countUpTo, places: () => this.#matching(text, from, to, isNewestFirst), timeFrom };
  }

  *#matching(match: string, from: number, to: number, isNewestFirst: boolean): Generator<FoundPlace, void> {
    const order = isNewestFirst ? 'desc' : 'asc';
    const statement = this.#database.prepare(
      `select rowid from words where words match ? and rowid between ? and ? order by rowid ${order}`,
    );
    statement.setReturnArrays(true);
    let block: TimeBlock | undefined;
    for (const row of statement.iterate(match, from, to - 1)) {
      const offset = (row as unknown as readonly number[])[0]!;
      if (block === undefined || offset < block.first || offset > block.last) block = this.#blockOf(offset);
      const timestamp = block?.timeOf(offset);
      if (timestamp !== undefined) yield { offset, timestamp };
    }
  }

  *#allPlaces(
    from: number,
    to: number,
    isNewestFirst: boolean,
    left: ReadonlySet<number>,
  ): Generator<FoundPlace, void> {
    const heads = this.#heads.filter(({ first, last }) => last >= from && first < to);
    for (const { first } of isNewestFirst ? heads.toReversed() : heads) {
      const block = this.#block(first);
      for (let index = 0; index < block.count; index++) {
        const at = isNewestFirst ? block.count - 1 - index : index;
        const offset = block.offsetAt(at);
        if (offset >= from && offset < to && !left.has(offset)) yield { offset, timestamp: block.timeAt(at) };
      }
    }
  }

  #offsets(match: string, from: number, to: number): ReadonlySet<number> {
    const rows = this.#prepare('select rowid as offset from words where words match ? and rowid between ? and ?').all(
      match,
      from,
      to - 1,
    );
    return new Set(rows.map((row) => Number(row['offset'])));
  }

  /** The block headers up to `next`. Only the last block can have changed since the previous call. */
  #headsAt(next: number): readonly BlockHead[] {
    if (this.#headsOf === next) return this.#heads;
    const before = this.#heads.at(-1);
    if (before !== undefined) this.#blocks.delete(before.first);
    this.#heads = this.#prepare(
      'select first, last, min, max from times order by first',
    ).all() as unknown as BlockHead[];
    this.#headsOf = next;
    return this.#heads;
  }

  #blockOf(offset: number): TimeBlock | undefined {
    const heads = this.#heads;
    let low = 0;
    let high = heads.length - 1;
    while (low < high) {
      const middle = (low + high + 1) >>> 1;
      if (heads[middle]!.first <= offset) low = middle;
      else high = middle - 1;
    }
    const head = heads[low];
    return head === undefined || offset < head.first || offset > head.last ? undefined : this.#block(head.first);
  }

  #block(first: number): TimeBlock {
    let block = this.#blocks.get(first);
    if (block !== undefined) return block;
    block = new TimeBlock(this.#prepare('select * from times where first = ?').get(first) ?? {});
    if (this.#blocks.size >= BLOCKS_MAX) this.#blocks.delete(this.#blocks.keys().next().value!);
    this.#blocks.set(first, block);
    return block;
  }

  #prepare(sql: string): StatementSync {
    let statement = this.#statements.get(sql);
    if (statement === undefined) {
      statement = this.#database.prepare(sql);
      this.#statements.set(sql, statement);
    }
    return statement;
  }
}
