import type { MetadataEvent } from './events.ts';
import { PrivateResource } from './private-resources.ts';
import type { MetadataState } from './state.ts';

export const STORE_TOKEN = { resourceType: PrivateResource.StoreToken, resourceName: 'store-token' } as const;
const NAME = 'token';
/** More generations than lost nodes or a copy can have made. */
export const GENERATIONS_SKIPPED = 1_000_000_000;
/** Maximum generation that is taken from the clock; keeps generations within the safe integers. */
const CLOCK_GENERATION_MAX = 2 ** 52;

/**
 * Tells a cluster from copies of its data folders, which have the same id. The controller keeps replacing the token, here
 * and then in the object store. Whoever finds one there that it has not made is a copy.
 */
export interface StoreToken {
  /** 0 before the first token. */
  readonly generation: number;
  /** Differs between copies that reach the same generation. */
  readonly id: string;
  /** The generation before the latest skip. Its token may still reach the store, or be the newest in the right store. */
  readonly skippedFrom?: number;
  /** The generation after a skip for which the store had no token. The store's disk may only have been absent. */
  readonly givenAt?: number;
}

export function storeTokenOf(state: Pick<MetadataState, 'dynamicConfigs'>): StoreToken {
  const stored = state.dynamicConfigs(STORE_TOKEN.resourceType, STORE_TOKEN.resourceName).get(NAME);
  return stored === undefined ? { generation: 0, id: '' } : (JSON.parse(stored) as StoreToken);
}

export function storeTokenSettings({
  generation,
  id,
  skippedFrom,
  givenAt,
}: StoreToken): ReadonlyMap<string, string | null> {
  return new Map([[NAME, generation === 0 ? null : JSON.stringify({ generation, id, skippedFrom, givenAt })]]);
}

/** Returns a token that is later than all which another cluster can have made from `token`. */
export function skipGenerations({ generation }: StoreToken, id: string): StoreToken {
  return { generation: generation + GENERATIONS_SKIPPED, id, skippedFrom: generation };
}

/**
 * Returns the token of a cluster that finds none in its store. The former owner may have skipped generations too, so it
 * goes beyond the last one seen of that, and to the clock's microseconds in case none was seen.
 */
export function givenToken(token: StoreToken, id: string, foreignGeneration: number, wallMs: number): StoreToken {
  const skipped = Math.max(token.generation, foreignGeneration) + GENERATIONS_SKIPPED;
  const generation = Math.max(skipped, Math.min(Math.floor(wallMs) * 1_000, CLOCK_GENERATION_MAX));
  return { generation, id, skippedFrom: token.generation, givenAt: generation };
}

/** For a recovery: the survivors own the store, although they may have missed its newest tokens. */
export function overtakeStoreToken(state: MetadataState, id: string): MetadataEvent {
  return {
    kind: 'configs-changed',
    ...STORE_TOKEN,
    changes: Object.fromEntries(storeTokenSettings(skipGenerations(storeTokenOf(state), id))),
  };
}
