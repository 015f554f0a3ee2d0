import { LRUCache } from 'lru-cache';

/** Maximum number of topics whose decoders or encoders are cached. */
const TOPICS_MAX = 100;

/** A cache with one value for each recent topic, since a schema id may mean a different schema in each topic. */
export type ByTopic<Value extends object> = LRUCache<string, Value>;

/** Its `memo` returns the value of a topic, and makes a missing one. */
export function byTopic<Value extends object>(make: (topic: string) => Value): ByTopic<Value> {
  return new LRUCache({ max: TOPICS_MAX, memoMethod: make });
}
