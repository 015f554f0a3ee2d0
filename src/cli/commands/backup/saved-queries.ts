// Saved queries have no Kafka API, so a backup gets them from the console.
import { counted } from '../../../base/index.ts';
import type { ObjectStore } from '../../../object-store/index.ts';
import type { Finding } from '../../../recovery-points/index.ts';
import type { ListedQuery } from '../../../saved-queries/index.ts';
import { ConsoleApi, ConsoleError } from '../../connection/console-api.ts';
import type { GlobalOptions } from '../../connection/session.ts';
import { CommandError } from '../../failure.ts';
import { note } from '../../output/output.ts';

const KEY = 'saved-queries.json';

type Copy = Pick<ListedQuery, 'name' | 'definition' | 'owner' | 'position'>;

/** Call it before the topics are copied, so that a restored schedule may repeat rows, but skips none. */
export async function readQueries(options: GlobalOptions): Promise<readonly Copy[] | undefined> {
  try {
    const { queries } = await (await ConsoleApi.find(options, 'it')).ask<{ queries: ListedQuery[] }>('queries');
    return queries.map(({ name, definition, owner, position }) => ({ name, definition, owner, position }));
  } catch (error) {
    if (!(error instanceof CommandError)) throw error;
    // Other brokers and earlier releases have none.
    const hasNone = error instanceof ConsoleError ? error.status === 404 : error.message.includes('has no search.port');
    if (!hasNone) note(`warning: saved queries, if there are any, are not in this backup: ${error.message}`);
    return undefined;
  }
}

export async function backUpQueries(store: ObjectStore, copies: readonly Copy[]): Promise<void> {
  if (copies.length === 0 && (await stored(store)).length === 0) return;
  await store.put(KEY, Buffer.from(JSON.stringify(copies)));
  note(`saved ${counted(copies.length, 'saved query', 'saved queries')}`);
}

/** Saves the queries that the cluster lacks. One that uses a view waits for the next round. */
export async function restoreQueries(store: ObjectStore, options: GlobalOptions): Promise<Finding[]> {
  let left = await stored(store);
  if (left.length === 0) return [];
  const api = await ConsoleApi.find(options, 'restoring saved queries');
  for (;;) {
    const failures = new Map<Copy, string>();
    for (const copy of left) {
      const { name, definition, owner, position } = copy;
      const json = { ...definition, position: position ?? undefined, ...(owner !== 'ANONYMOUS' && { owner }) };
      await api.ask(`queries/${name}?ifAbsent=true`, { method: 'PUT', json }).then(
        () => note(`restored the saved query ${name}`),
        (error: unknown) => {
          if (!(error instanceof ConsoleError)) throw error;
          if (error.status !== 409) failures.set(copy, error.message);
        },
      );
    }
    if (failures.size === left.length || failures.size === 0)
      return [...failures].map(([{ name }, why]) => ({
        severity: 'failure',
        text: `the saved query ${name} is not restored: ${why}`,
      }));
    left = [...failures.keys()];
  }
}

async function stored(store: ObjectStore): Promise<readonly Copy[]> {
  for await (const _ of store.list(KEY)) return JSON.parse((await store.get(KEY)).toString());
  return [];
}
