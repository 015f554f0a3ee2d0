import { type Controller, type Metadata, PrivateResource, PrivateStore, RESERVED_NAMES } from '../../metadata/index.ts';

/** Limits the size of a change of the metadata. */
const NAMES_AT_ONCE = 1_000;

/**
 * Makes these the names under which only a restore creates topics. A running application would find its own topic
 * empty, and give up its position or its state. Rejects with ApiError.
 */
export async function reserveNames(
  services: { readonly metadata: Metadata; readonly controller: Controller },
  names: readonly string[],
): Promise<void> {
  const store = PrivateStore.ofText(PrivateResource.Restore, services);
  const [present, wanted] = [new Set(store.texts(RESERVED_NAMES).keys()), new Set(names)];
  const changes = [
    ...names.filter((name) => !present.has(name)).map((name) => [name, 'true'] as const),
    ...[...present].filter((name) => !wanted.has(name)).map((name) => [name, null] as const),
  ];
  for (let from = 0; from < changes.length; from += NAMES_AT_ONCE)
    await store.put(RESERVED_NAMES, changes.slice(from, from + NAMES_AT_ONCE));
}
