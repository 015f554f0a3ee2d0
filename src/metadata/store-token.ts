import type { MetadataEvent } from './events.ts';
import { PrivateResource } from './private-resources.ts';
import type { MetadataState } from './state.ts';

export const STORE_TOKEN = { resourceType: PrivateResource.StoreToken, resourceName: 'store-token' } as const;
const NAME = 'token';
/** More generations than lost nodes or a copy can have made. */
export const GENERATIONS_SKIPPED = 1_000_000_000;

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
}

export function storeTokenOf(state: Pick<MetadataState, 'dynamicConfigs'>): StoreToken {
  const stored = state.dynamicConfigs(STORE_TOKEN.resourceType, STORE_TOKEN.resourceName).get(NAME);
  return stored === undefined ? { generation: 0, id: '' } : (JSON.parse(stored) as StoreToken);
}

export function storeTokenSettings({ generation, id, skippedFrom }: StoreToken): ReadonlyMap<string, string | null> {
  return new Map([[NAME, generation === 0 ? null : JSON.stringify({ generation, id, skippedFrom })]]);
}

/**
 * Returns a token that is later than all which another cluster can have made from `token`. With `wallMs`, also if that
 * cluster has skipped generations itself before.
 */
export function skipGenerations({ generation }: StoreToken, id: string, wallMs = 0): StoreToken {
  return {
    generation: Math.max(generation + GENERATIONS_SKIPPED, Math.floor(wallMs) * 1_000),
    id,
    skippedFrom: generation,
  };
}

/** For a recovery: the survivors own the store, although they may have missed its newest tokens. */
export function overtakeStoreToken(state: MetadataState, id: string): MetadataEvent {
  return {
    kind: 'configs-changed',
    ...STORE_TOKEN,
    changes: Object.fromEntries(storeTokenSettings(skipGenerations(storeTokenOf(state), id))),
  };
}
