import type { SchemaSource, StoredSchema } from '../../api/index.ts';
import type { SchemaQuestion } from './messages.ts';

/** The schema registry, asked through the thread that owns this one. Keeps what it has found. */
export class AskedSchemas implements Required<SchemaSource> {
  readonly #ask: (id: number, question: SchemaQuestion, parameter: never) => void;
  readonly #known = new Map<string, Promise<StoredSchema | undefined>>();
  readonly #waiting = new Map<number, (schema: StoredSchema | undefined) => void>();
  #lastId = 0;

  constructor(ask: (id: number, question: SchemaQuestion, parameter: never) => void) {
    this.#ask = ask;
  }

  byId(id: number): Promise<StoredSchema | undefined> {
    return this.#find('byId', id);
  }

  byGuid(guid: string): Promise<StoredSchema | undefined> {
    return this.#find('byGuid', guid);
  }

  latest(subject: string): Promise<StoredSchema | undefined> {
    return this.#find('latest', subject);
  }

  answered(id: number, schema: StoredSchema | undefined): void {
    this.#waiting.get(id)?.(schema);
    this.#waiting.delete(id);
  }

  #find(question: SchemaQuestion, parameter: string | number): Promise<StoredSchema | undefined> {
    const key = `${question} ${parameter}`;
    const known = this.#known.get(key);
    if (known !== undefined) return known;
    const id = ++this.#lastId;
    const found = new Promise<StoredSchema | undefined>((resolve) => this.#waiting.set(id, resolve));
    this.#known.set(key, found);
    this.#ask(id, question, parameter as never);
    void found.then((schema) => {
      // It may be registered later; and the newest of a subject changes.
      if (schema === undefined || question === 'latest') this.#known.delete(key);
    });
    return found;
  }
}
