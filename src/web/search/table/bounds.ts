import type { Bounds, UsablePart } from '../../store/index.ts';
import { type Field, findField, OWN_EVENT_TIME } from '../document/field.ts';
import { boundsOf, type Prefilter } from '../query/prefilter.ts';

/** `boundsIn` for one part. */
export type PartBounds = (name: string) => Bounds | null | undefined;

/** A number that no value of a field in a part is above, or below. Times are in milliseconds. Undefined if that is not known. */
export function extremeOf(boundsAt: PartBounds, field: Field, isLargest: boolean): number | undefined {
  const end = isLargest ? 'max' : 'min';
  if (field.place !== undefined) return boundsAt(`_${field.place}`)?.[end];
  const isEventTime = field.isTime && !field.isContent;
  if ((!field.isContent && !isEventTime) || field.converts !== undefined) return undefined;
  const { name, isKeyword } = isEventTime ? OWN_EVENT_TIME : field;
  const own = /[*[]/.test(name) ? undefined : boundsAt(name);
  if (own === undefined || (isKeyword && own?.hasTexts)) return undefined;
  if (!isEventTime || own?.isInEachRow) return own?.[end];
  // Rows without a time of their own have that of their record.
  const ofRecords = boundsAt('_timestamp')?.[end];
  return ofRecords === undefined || own === null ? ofRecords : Math[end](own[end], ofRecords);
}

/** Tests whether the bounds of a part show that it has no match, and no record that a search would have to report. */
export function outsideTest(prefilter: Prefilter): (part: UsablePart, boundsAt: PartBounds) => boolean {
  const conjuncts = prefilter.kind === 'and' ? prefilter.of : [prefilter];
  const ranges = [
    { field: findField('timestamp'), ...boundsOf(prefilter, 'timestamp') },
    ...conjuncts.flatMap((each) => (each.kind === 'maybe' && each.range) || []),
  ];
  return ({ summary }, boundsAt) =>
    summary.undecoded.value === undefined &&
    ranges.some(
      ({ field, min, max }) =>
        (extremeOf(boundsAt, field, true) ?? Infinity) < min || (extremeOf(boundsAt, field, false) ?? -Infinity) > max,
    );
}
