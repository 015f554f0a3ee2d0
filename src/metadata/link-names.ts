/** The topic setting that marks a link's mirror topic: `<link>:<id of the source topic>`. */
export const LINK_SOURCE = 'link.source';

/** Removes the link marker from topic settings, for a new topic that no link writes to. */
export function withoutLink<Value>(configs: ReadonlyMap<string, Value>): Map<string, Value> {
  return new Map([...configs].filter(([name]) => name !== LINK_SOURCE));
}
