// The scores of all matches in a table, whose cost follows the postings and not the rows.
import { newTextSet, textSetOf, textsInSet } from '../../store/index.ts';
import { areFew, intersection, NO_ROWS, type Rows, scratch } from '../table/rows.ts';
import type { Table } from '../table/table.ts';
import type { Vector } from '../table/vector.ts';

/** The score of a document that does not match. Scores are 0 or more. */
export const NO_MATCH = -1;

/** 0 for {@link NO_MATCH}. It has no branch, which the processor could not predict. */
export function orZero(score: number): number {
  return 0.5 * score + 0.5 * Math.abs(score);
}

/** A *unit* is a text of a column, if that decides the score of its rows. Otherwise it is a row. */
export interface UnitScores {
  /** Undefined if the units are rows. */
  readonly column: Vector | undefined;
  /** Those that match, and their scores. */
  readonly units: Int32Array;
  readonly scores: Float64Array;
  /** {@link NO_MATCH} without units. */
  readonly max: number;
}

export function unitScores(column: Vector | undefined, units: Int32Array, scores: Float64Array): UnitScores {
  let max = NO_MATCH;
  for (let at = 0; at < scores.length; at++) if (scores[at]! > max) max = scores[at]!;
  return { column, units, scores, max };
}

export const NO_UNITS = unitScores(undefined, new Int32Array(0), new Float64Array(0));

export function bytesOfUnits({ units, scores }: UnitScores): number {
  return units.buffer.byteLength + scores.buffer.byteLength;
}

/** Those of the rows that have at least this score. Undefined if many units do. */
export function rowsFrom(found: UnitScores, least: number, table: Table, rows: Rows): Rows | undefined {
  if (found.max < least) return NO_ROWS;
  const units = unitsFrom(found.units, found.scores, least);
  if (!areFew(units, table.rowCount)) return undefined;
  const { column } = found;
  return column === undefined
    ? intersection(rows, units)
    : column.rowsWith(textSetOf(units, column.distinctCount), rows);
}

function unitsFrom(units: Int32Array, scores: Float64Array, least: number): Int32Array {
  const found = scratch(units.length);
  let count = 0;
  for (let at = 0; at < units.length; at++) {
    found[count] = units[at]!;
    count += Number(scores[at]! >= least);
  }
  return found.slice(0, count);
}

/** The sum and the number of the scores of each unit, all 0. A use that throws does not give them back. */
let idle: { readonly sums: Float64Array; readonly counts: Int32Array } | undefined;

/**
 * Adds the scores of some parts in their order, for the units that at least `min` of them have. Undefined if the
 * scores of a part are, or if the parts have different kinds of units.
 */
export function sumOfUnits<Part>(
  table: Table,
  parts: readonly Part[],
  scoresOf: (part: Part) => UnitScores | undefined,
  min: number,
): UnitScores | undefined {
  let [first, sum] = [NO_UNITS, undefined as UnitSum | undefined];
  for (const part of parts) {
    const own = scoresOf(part);
    if (own?.units.length === 0) continue;
    if (own === undefined || (first !== NO_UNITS && own.column !== first.column)) {
      sum?.finish(min);
      return undefined;
    }
    table.tick(1 + (own.units.length >> 6));
    if (first === NO_UNITS) first = own;
    else {
      sum ??= new UnitSum(first, table);
      sum.add(own);
    }
  }
  return sum?.finish(min) ?? (min > 1 ? NO_UNITS : first);
}

class UnitSum {
  readonly #column: Vector | undefined;
  readonly #arrays: NonNullable<typeof idle>;
  readonly #set: Int32Array;

  constructor(first: UnitScores, table: Table) {
    const count = first.column?.distinctCount ?? table.rowCount;
    this.#column = first.column;
    this.#set = newTextSet(count);
    this.#arrays =
      idle !== undefined && idle.sums.length >= count
        ? idle
        : { sums: new Float64Array(count), counts: new Int32Array(count) };
    idle = undefined;
    this.add(first);
  }

  add({ units, scores }: UnitScores): void {
    const { sums, counts } = this.#arrays;
    const set = this.#set;
    for (let at = 0; at < units.length; at++) {
      const unit = units[at]!;
      sums[unit]! += scores[at]!;
      counts[unit]!++;
      set[unit >> 5]! |= 1 << unit;
    }
  }

  finish(min: number): UnitScores {
    const { sums, counts } = this.#arrays;
    const units = textsInSet(this.#set);
    const scores = new Float64Array(units.length);
    let kept = 0;
    for (let at = 0; at < units.length; at++) {
      const unit = units[at]!;
      units[kept] = unit;
      scores[kept] = sums[unit]!;
      kept += Number(counts[unit]! >= min);
      sums[unit] = 0;
      counts[unit] = 0;
    }
    idle = this.#arrays;
    return unitScores(this.#column, units.subarray(0, kept), scores.subarray(0, kept));
  }
}

/** A score for each unit, which is {@link NO_MATCH} between two calls of `gather`. */
let byUnit = new Float64Array(0);

/** Combines a number for each row with the score of the row. */
export function gather(into: Float64Array, table: Table, rows: Rows, found: UnitScores, combine: typeof copy): void {
  const { column, units, scores } = found;
  const own =
    column === undefined
      ? rows
      : table.remember(
          rows,
          column,
          () => column.textOfEach(rows),
          (texts) => texts.byteLength,
        );
  // The last unit stands for rows without a text.
  const count = 1 + (column?.distinctCount ?? table.rowCount);
  if (byUnit.length < count) byUnit = new Float64Array(count).fill(NO_MATCH);
  scatter(byUnit, units, scores);
  combine(into, own, byUnit);
  clear(byUnit, units);
}

// Each loop is a function of its own, which the compiler optimizes for just that loop.

function scatter(all: Float64Array, units: Int32Array, scores: Float64Array): void {
  for (let at = 0; at < units.length; at++) all[units[at]!] = scores[at]!;
}

function clear(all: Float64Array, units: Int32Array): void {
  for (let at = 0; at < units.length; at++) all[units[at]!] = NO_MATCH;
}

export function copy(into: Float64Array, units: Int32Array, all: Float64Array): void {
  for (let at = 0; at < into.length; at++) into[at] = all[units[at]!]!;
}

export function raise(into: Float64Array, units: Int32Array, all: Float64Array): void {
  for (let at = 0; at < into.length; at++) into[at] = Math.max(into[at]!, all[units[at]!]!);
}

export function add(into: Float64Array, units: Int32Array, all: Float64Array): void {
  for (let at = 0; at < into.length; at++) into[at]! += orZero(all[units[at]!]!);
}
