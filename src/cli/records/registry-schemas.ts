import type { SchemaSource, StoredSchema } from '../../decoding/index.ts';
import { isKeySubject } from '../../schemas/index.ts';
import { type RegisteredSchema, type Registry, subjectPath } from '../connection/registry.ts';

interface ListedSchema {
  readonly subject: string;
  readonly id: number;
}

/**
 * The schemas of a registry, for decoding and encoding. Results are cached, so that one run uses one latest version.
 */
export class RegistrySchemas implements SchemaSource {
  readonly #registry: Registry;
  readonly #known = new Map<string, StoredSchema>();
  #all: readonly ListedSchema[] | undefined;

  constructor(registry: Registry) {
    this.#registry = registry;
  }

  byId(id: number, topic?: string): Promise<StoredSchema | undefined> {
    const query = topic === undefined ? '' : `?subject=${encodeURIComponent(`${topic}-value`)}`;
    return this.#read(`/schemas/ids/${id}${query}`, id);
  }

  byGuid(guid: string): Promise<StoredSchema | undefined> {
    return this.#read(`/schemas/guids/${guid}`);
  }

  async keyIds(topic: string): Promise<readonly number[]> {
    this.#all ??= await this.#registry.ask<readonly ListedSchema[]>('/schemas?deleted=true');
    return this.#all.filter(({ subject }) => isKeySubject(subject, topic)).map(({ id }) => id);
  }

  latest(subject: string): Promise<StoredSchema | undefined> {
    return this.#read(`${subjectPath(subject)}/versions/latest`);
  }

  async #read(path: string, id?: number): Promise<StoredSchema | undefined> {
    if (this.#known.has(path)) return this.#known.get(path);
    const found = await this.#registry.find<RegisteredSchema>(qualified(path));
    if (found === undefined) return undefined;
    const references: StoredSchema['references'][number][] = [];
    await this.#addReferences(found, references, new Set());
    const stored = {
      id: id ?? found.id ?? (await this.#idOf(path)),
      type: found.schemaType ?? 'AVRO',
      schema: found.schema,
      references,
    };
    this.#known.set(path, stored);
    return stored;
  }

  /** Requests a schema's id, which the response for a GUID may lack. */
  async #idOf(path: string): Promise<number> {
    const ids = await this.#registry.ask<readonly { readonly id: number }[]>(`${path}/ids`);
    return ids[0]!.id;
  }

  /** Collects referenced schemas recursively, each after its own dependencies. */
  async #addReferences(
    { references = [] }: RegisteredSchema,
    all: StoredSchema['references'][number][],
    seen: Set<string>,
  ): Promise<void> {
    for (const { name, subject, version } of references) {
      if (seen.has(name)) continue;
      seen.add(name);
      const path = `${subjectPath(subject)}/versions/${version}?deleted=true`;
      const referenced = await this.#registry.ask<RegisteredSchema>(qualified(path));
      await this.#addReferences(referenced, all, seen);
      all.push({ name, schema: referenced.schema });
    }
  }
}

/** Adds the query parameter that makes the registry qualify references with their context. */
function qualified(path: string): string {
  return `${path}${path.includes('?') ? '&' : '?'}referenceFormat=qualified`;
}
