import { type Chunk, type Description, type Shape, shapeAt } from '../../store/index.ts';
import { type Field, findField, OWN_EVENT_TIME } from '../document/field.ts';
import { boundsOf, type Prefilter } from '../query/prefilter.ts';

/**
 * A number that no value of a field in a part is above, or below. Times are in milliseconds. Undefined unless the
 * field has only numbers or only times, under one plain name.
 */
export function extremeOf({ shape }: Description, field: Field, isLargest: boolean): number | undefined {
  const ofChunk = (chunk: Chunk | undefined): number | undefined => (isLargest ? chunk?.max : chunk?.min);
  const ofPlace = (place: string): number | undefined => ofChunk(shapeAt(shape, [`_${place}`])?.columns.integer);
  if (field.place !== undefined) return ofPlace(field.place);
  const isEventTime = field.isTime && !field.isContent;
  if ((!field.isContent && !isEventTime) || field.converts !== undefined) return undefined;
  const { name, isKeyword } = isEventTime ? OWN_EVENT_TIME : field;
  let own: Shape<Chunk> | undefined = shape;
  for (const part of name.split('.')) {
    if (own?.gap !== undefined || own?.hasDots || own?.item !== undefined) return undefined;
    own = own && shapeAt(own, [part]);
  }
  if (own === undefined) return isEventTime ? ofPlace('timestamp') : undefined;
  if (own.gap !== undefined || own.item !== undefined || /[*[]/.test(name)) return undefined;
  const { integer, double, string, micros, nanos: _, ...others } = own.columns;
  if (Object.keys(others).length > 0 || (string !== undefined && (micros === undefined || isKeyword))) return undefined;
  const extremes = [integer, double].flatMap((chunk) => (chunk === undefined ? [] : [ofChunk(chunk)]));
  // A time can have digits below its millisecond.
  if (micros !== undefined) extremes.push(Math.floor(ofChunk(micros)! / 1_000) + Number(isLargest));
  // Rows without a time of their own have that of their record.
  if (isEventTime && (micros ?? integer)?.values !== shapeAt(shape, ['_offset'])?.columns.integer?.values)
    extremes.push(ofPlace('timestamp'));
  if (extremes.length === 0 || extremes.includes(undefined)) return undefined;
  return (isLargest ? Math.max : Math.min)(...(extremes as number[]));
}

/** Whether the bounds of a part show that it has no match, and no record that a search would have to report. */
export function isOutside(prefilter: Prefilter, description: Description): boolean {
  if (description.undecoded.value !== undefined) return false;
  const conjuncts = prefilter.kind === 'and' ? prefilter.of : [prefilter];
  const ranges = conjuncts.flatMap((each) => (each.kind === 'maybe' && each.range) || []);
  return [{ field: findField('timestamp'), ...boundsOf(prefilter, 'timestamp') }, ...ranges].some(
    ({ field, min, max }) =>
      (extremeOf(description, field, true) ?? Infinity) < min ||
      (extremeOf(description, field, false) ?? -Infinity) > max,
  );
}
