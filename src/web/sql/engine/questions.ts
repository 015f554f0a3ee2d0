import type { StoredSchema } from '../../api/index.ts';
import type { Ask, FromEngine, ToEngine } from '../messages.ts';

/** Asks the web process. */
export class Questions {
  readonly #send: (message: FromEngine) => void;
  readonly #waiting = new Map<number, PromiseWithResolvers<unknown>>();
  readonly #schemas = new Map<number | string, Promise<StoredSchema | undefined>>();
  #lastId = 0;

  constructor(send: (message: FromEngine) => void) {
    this.#send = send;
  }

  readonly ask: Ask = (name, parameter) => {
    const id = ++this.#lastId;
    const answer = Promise.withResolvers<unknown>();
    this.#waiting.set(id, answer);
    this.#send({ kind: 'question', id, name, parameter });
    return answer.promise as Promise<never>;
  };

  /** A schema never changes, so it is asked for once; one that is missing may come. */
  readonly schema = (id: number | string): Promise<StoredSchema | undefined> => {
    const known = this.#schemas.get(id);
    if (known !== undefined) return known;
    const asked = this.ask('schema', id);
    this.#schemas.set(id, asked);
    const forget = (): boolean => this.#schemas.delete(id);
    asked.then((schema) => schema === undefined && forget(), forget);
    return asked;
  };

  answered({ id, value, error }: ToEngine & { readonly kind: 'answer' }): void {
    const waiting = this.#waiting.get(id);
    this.#waiting.delete(id);
    if (error === undefined) waiting?.resolve(value);
    else waiting?.reject(new Error(error));
  }
}
