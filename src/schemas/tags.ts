import { InvalidSchemaError } from './errors.ts';
import type { Tagged } from './types.ts';

/** The attribute that holds the tags of a record or field in Avro and JSON Schema. */
const TAGS = 'confluent:tags';

export type Taggable = Record<string, unknown>;

export function tagsIn(node: Readonly<Taggable>): readonly string[] {
  const tags = node[TAGS];
  return Array.isArray(tags) ? tags.map(String) : [];
}

/**
 * Returns a function that updates the tags, for each target that `find` returns. Throws InvalidSchemaError if a path
 * has no target.
 */
export function tagChanges<Place>(
  added: readonly Tagged[],
  removed: readonly Tagged[],
  find: (tagged: Tagged) => Place | undefined,
): Map<Place, (tags: readonly string[]) => string[]> {
  const placeOf = (tagged: Tagged): Place => {
    const place = find(tagged);
    if (place !== undefined) return place;
    throw new InvalidSchemaError(`it has no ${tagged.isField ? 'field' : 'record'} with the path '${tagged.path}'`);
  };
  const [more, fewer] = [Map.groupBy(added, placeOf), Map.groupBy(removed, placeOf)];
  const changes = [...more.keys(), ...fewer.keys()].map((place) => {
    const gone = new Set(fewer.get(place)?.flatMap(({ tags }) => tags));
    const come = more.get(place)?.flatMap(({ tags }) => tags) ?? [];
    return [
      place,
      (tags: readonly string[]) => [...new Set([...tags, ...come])].filter((tag) => !gone.has(tag)),
    ] as const;
  });
  return new Map(changes);
}

/** Updates the tags of JSON objects in place. */
export function retag(
  added: readonly Tagged[],
  removed: readonly Tagged[],
  find: (tagged: Tagged) => Taggable | undefined,
): void {
  for (const [node, change] of tagChanges(added, removed, find)) {
    const tags = change(tagsIn(node));
    if (tags.length === 0) delete node[TAGS];
    else node[TAGS] = tags;
  }
}
