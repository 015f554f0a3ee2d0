import type { Chunk } from './pages.ts';
import { eachShape, type Shape, shapeAt } from './shape.ts';

/** The field in which shippers write the time of an event. */
const EVENT_TIME = 'value.@timestamp';
/** Maximum number of further fields in `timeBounds`. */
const TIMES_MAX = 4;

/** No value of a field in a part is outside these. Times are in milliseconds. */
export interface Bounds {
  readonly min: number;
  readonly max: number;
  /** Whether some values are numbers, and whether some are times that are written as texts. */
  readonly hasNumbers: boolean;
  readonly hasTexts: boolean;
  readonly isInEachRow: boolean;
}

/** Null if no record has the field. Undefined unless it has only numbers and times, under one plain name. */
export function boundsIn(shape: Shape<Chunk>, name: string): Bounds | null | undefined {
  let own: Shape<Chunk> | undefined = shape;
  for (const part of name.split('.')) {
    if (own?.gap !== undefined || own?.hasDots || own?.item !== undefined) return undefined;
    own = own && shapeAt(own, [part]);
  }
  if (own === undefined) return null;
  const { integer, double, string, micros, nanos: _, ...others } = own.columns;
  if (own.gap !== undefined || own.item !== undefined || Object.keys(others).length > 0) return undefined;
  const numbers = [integer, double].filter((chunk) => chunk !== undefined);
  const [mins, maxes] = [numbers.map(({ min }) => min!), numbers.map(({ max }) => max!)];
  if (string !== undefined) {
    if (micros === undefined) return undefined;
    mins.push(Math.floor(micros.min! / 1_000));
    // A time can have digits below its millisecond.
    maxes.push(Math.floor(micros.max! / 1_000) + 1);
  }
  const [min, max] = [Math.min(...mins), Math.max(...maxes)];
  if (!Number.isFinite(min) || !Number.isFinite(max)) return undefined;
  const isInEachRow = (micros ?? integer)?.values === shapeAt(shape, ['_offset'])?.columns.integer?.values;
  return { min, max, hasNumbers: numbers.length > 0, hasTexts: string !== undefined, isInEachRow };
}

/** `boundsIn` for the fields by which searches of logs are sorted and limited. */
export function timeBounds(shape: Shape<Chunk>): Record<string, Bounds | null> {
  const times = eachShape(shape)
    .filter(([path, { columns }]) => columns.micros !== undefined && !path.includes(null))
    .map(([path]) => path.join('.'))
    .take(TIMES_MAX);
  const all = ['_timestamp', EVENT_TIME, ...times].map((name) => [name, boundsIn(shape, name)] as const);
  return Object.fromEntries(all.filter(([, bounds]) => bounds !== undefined)) as Record<string, Bounds | null>;
}
