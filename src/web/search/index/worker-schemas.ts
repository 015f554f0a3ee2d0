import { parentPort } from 'node:worker_threads';
import type { SchemaSource, StoredSchema } from '../../api/index.ts';
import type { SchemaAnswer, SchemaQuestion } from './messages.ts';

/** The schema registry, asked from a worker thread. */
export class WorkerSchemas implements SchemaSource {
  readonly #asked = new Map<number | string, PromiseWithResolvers<StoredSchema | undefined>>();

  byId(id: number): Promise<StoredSchema | undefined> {
    return this.#ask(id);
  }

  byGuid(guid: string): Promise<StoredSchema | undefined> {
    return this.#ask(guid);
  }

  answered({ id, schema }: SchemaAnswer): void {
    this.#asked.get(id)?.resolve(schema);
    // It may be registered later.
    if (schema === undefined) this.#asked.delete(id);
  }

  #ask(id: number | string): Promise<StoredSchema | undefined> {
    const known = this.#asked.get(id);
    if (known !== undefined) return known.promise;
    const asked = Promise.withResolvers<StoredSchema | undefined>();
    this.#asked.set(id, asked);
    parentPort!.postMessage({ kind: 'schema', id } satisfies SchemaQuestion);
    return asked.promise;
  }
}

/** The other end, in the main thread. */
export async function answerSchema(schemas: SchemaSource, { id }: SchemaQuestion): Promise<SchemaAnswer> {
  const find = typeof id === 'number' ? schemas.byId(id) : schemas.byGuid?.(id);
  const schema = await Promise.resolve(find).catch(() => undefined);
  return { kind: 'schema', id, schema };
}
