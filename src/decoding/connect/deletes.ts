// Debezium's deletes, which end the life of a key as a tombstone does, since none need follow them.
import { Projection } from '../projection.ts';
import { isObject } from '../values/byte-writer.ts';

/** Where a value has its event. Kafka Connect's JsonConverter can wrap it. */
export const EVENT_PATHS: readonly (readonly string[])[] = [[], ['payload']];

/** An event is a delete if `field` has this text, and it has the object `beside`. The first is of ExtractNewRecordState. */
export const DELETE_MARKS: readonly { readonly field: string; readonly text: string; readonly beside?: string }[] = [
  { field: '__deleted', text: 'true' },
  { field: 'op', text: 'd', beside: 'source' },
];

/** The fields that `isDelete` reads. */
export const DELETE_FIELDS = new Projection(
  EVENT_PATHS.flatMap((path) =>
    DELETE_MARKS.flatMap(({ field, beside = field }) => [
      [...path, field],
      [...path, beside],
    ]),
  ),
);

export function isDelete(value: unknown): boolean {
  return EVENT_PATHS.some((path) => {
    const event = path.reduce((outer, name) => (isObject(outer) ? outer[name] : undefined), value);
    return (
      isObject(event) &&
      DELETE_MARKS.some(
        ({ field, text, beside }) =>
          (event[field] === true ? 'true' : event[field]) === text && (beside === undefined || isObject(event[beside])),
      )
    );
  });
}
