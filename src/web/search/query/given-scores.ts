import { idOf, placeOf } from '../document/document.ts';
import { Options } from '../request/json-object.ts';
import { NO_MATCH } from './clause.ts';
import type { Compile } from './query-options.ts';
import { placesClause } from './whole-values.ts';

/** `chronik_scores` has pairs of an id and a score. It stands for the result of a search for vectors: see ranked-request.ts. */
export const givenScores: Compile = (value, compiler) => {
  const options = new Options(value, 'chronik_scores');
  const pairs = options.any('scores');
  const isPair = (pair: unknown): pair is [string, number] =>
    Array.isArray(pair) &&
    typeof pair[0] === 'string' &&
    placeOf(pair[0]) !== undefined &&
    typeof pair[1] === 'number' &&
    pair[1] >= 0;
  if (!Array.isArray(pairs) || !pairs.every(isPair)) throw options.wrong('scores', 'pairs of an id and a score');
  const scores = new Map(pairs);
  const places = Map.groupBy(
    [...scores.keys()].map((id) => placeOf(id)!).sort((a, b) => a.offset - b.offset),
    ({ topic, partition }) => `${topic} ${partition}`,
  );
  return compiler.finish(options, () => ({
    ...placesClause([...scores.keys()]),
    score: (document) => scores.get(idOf(document)) ?? NO_MATCH,
    select: (table, rows) =>
      table.rowsAmong(
        rows,
        places.get(`${table.source.topic} ${table.source.partition}`)?.map(({ offset }) => offset) ?? [],
      ),
  }));
};
