import { type Leaf, numberOf } from '../../values/index.ts';
import { listOf, type Options } from '../request/json-object.ts';
import type { Numbers } from '../table/numbers.ts';
import { countCodes } from '../table/rows.ts';
import { type Aggregation, aggregation } from './aggregation.ts';
import {
  addCounted,
  addNumber,
  addNumbers,
  type Distribution,
  mergeDistributions,
  percentile,
} from './distribution.ts';
import type { Entries } from './entries.ts';
import { amountOf, doubleText, type ValueSource } from './source.ts';

const USUAL_PERCENTS = [1, 5, 25, 50, 75, 95, 99];
const PERCENTS_MAX = 1_000;
/** This many numbers take as much memory as an entry. */
const ENTRY_NUMBERS = 16;
/** From this many values for each entry of a dictionary, counting their codes is faster than sorting them. */
const CODES_FROM = 4;
/** Fewer numbers wait for others, since each addition goes through all cells. */
const MANY_NUMBERS = 1_024;

interface State extends Distribution {
  hasDates: boolean;
  /** The numbers for which entries are taken. */
  room: number;
}

export function percentiles(options: Options, source: ValueSource, entries: Entries): Aggregation {
  const percents = percentsIn(options);
  const isKeyed = options.boolean('keyed') !== false;
  // It only tunes the precision of Elasticsearch's estimate.
  options.accept('tdigest');
  const makeRoom = (state: State): void => {
    for (; state.room < state.cells.length + state.pending.length; state.room += ENTRY_NUMBERS) entries.take();
  };
  const add = (state: State, value: number | undefined): void => {
    if (value === undefined || !Number.isFinite(value)) return;
    addNumber(state, value);
    makeRoom(state);
  };
  const addLeaf = (state: State, leaf: Leaf): void => {
    const ms = source.dateOf(leaf);
    if (ms !== undefined) state.hasDates = true;
    add(state, ms ?? amountOf(leaf));
  };
  return aggregation<State>({
    start: () => ({ cells: [], pending: [], droppedBits: 0, hasDates: false, room: 0 }),
    add(state, document) {
      for (const leaf of source.leaves(document)) addLeaf(state, leaf);
    },
    addRows(state, table, rows) {
      const vectors = source.vectors(table);
      for (const vector of vectors ?? []) {
        const { positions } = vector.valuesIn(rows);
        const { codes, distinctCount } = vector;
        if (vector.hasNumbers && codes !== undefined && positions.length > CODES_FROM * distinctCount) {
          addCounted(state, vector.column.values as Numbers, countCodes(positions, codes, distinctCount));
          makeRoom(state);
        } else if (vector.hasNumbers && positions.length >= MANY_NUMBERS) {
          addNumbers(state, vector.numbersAt(positions), positions);
          makeRoom(state);
        } else if (vector.hasNumbers) {
          const numbers = vector.numbersAt(positions);
          for (let at = 0; at < positions.length; at++) add(state, numbers[positions[at]!]);
        } else for (const at of positions) addLeaf(state, vector.leaf(at));
      }
      return vectors !== undefined;
    },
    merge(into, from) {
      mergeDistributions(into, from);
      into.hasDates ||= from.hasDates;
      makeRoom(into);
    },
    finish(state) {
      const all = percents.map((key) => {
        const value = percentile(state, key) ?? null;
        const isTime = value !== null && (state.hasDates || source.isTime);
        return { key, value, ...(isTime && { value_as_string: source.dates.print(Math.floor(value)) }) };
      });
      if (!isKeyed) return { values: all };
      const named = all.flatMap(({ key, value, value_as_string: text }) => [
        [doubleText(key), value],
        ...(text === undefined ? [] : [[`${doubleText(key)}_as_string`, text]]),
      ]);
      return { values: Object.fromEntries(named) };
    },
  });
}

/** In ascending order. Grafana sends them as text. */
function percentsIn(options: Options): readonly number[] {
  const given = listOf(options.any('percents') ?? USUAL_PERCENTS).map((each) => Number(numberOf(each as Leaf)));
  if (given.length === 0 || given.length > PERCENTS_MAX || !given.every((each) => each >= 0 && each <= 100))
    throw options.wrong('percents', `1 to ${PERCENTS_MAX} numbers from 0 to 100`);
  return [...new Set(given)].sort((a, b) => a - b);
}
