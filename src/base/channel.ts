/** A call or its reply. Both sides may send other messages, with other kinds, over the same port. */
export type ChannelMessage =
  | { readonly kind: 'call'; readonly id: number; readonly name: string; readonly parameter: unknown }
  | {
      readonly kind: 'reply';
      readonly id: number;
      readonly value?: unknown;
      readonly error?: { readonly message: string; readonly statusCode?: unknown };
    };

/** Functions with one parameter. Parameters and results must be plain data. */
export type ChannelMethods<Methods> = { readonly [Name in keyof Methods]: (parameter: never) => unknown };

type Send = (message: ChannelMessage, transfer?: ArrayBuffer[]) => void;

/** Calls functions in another thread or process, and serves its calls. Errors keep `message` and `statusCode`. */
export class Channel<Remote extends ChannelMethods<Remote>> {
  readonly #send: Send;
  readonly #methods: object;
  readonly #waiting = new Map<number, PromiseWithResolvers<unknown>>();
  #lastId = 0;

  /** `methods`: the functions that the other side may call. */
  constructor(send: Send, methods: object = {}) {
    this.#send = send;
    this.#methods = methods;
  }

  async call<Name extends keyof Remote & string>(
    name: Name,
    parameter: Parameters<Remote[Name]>[0],
    signal?: AbortSignal,
    transfer?: readonly ArrayBuffer[],
  ): Promise<Awaited<ReturnType<Remote[Name]>>> {
    const id = ++this.#lastId;
    const reply = Promise.withResolvers<unknown>();
    const abort = (): void => reply.reject(signal?.reason);
    signal?.addEventListener('abort', abort);
    this.#waiting.set(id, reply);
    try {
      this.#send({ kind: 'call', id, name, parameter }, transfer && [...transfer]);
      return (await reply.promise) as Awaited<ReturnType<Remote[Name]>>;
    } finally {
      this.#waiting.delete(id);
      signal?.removeEventListener('abort', abort);
    }
  }

  /** Handles a message from the other side. Returns false if it is of another kind. */
  receive(message: { readonly kind: string }): message is ChannelMessage {
    const own = message as ChannelMessage;
    if (own.kind === 'call') void this.#answer(own);
    else if (own.kind !== 'reply') return false;
    else if (own.error === undefined) this.#waiting.get(own.id)?.resolve(own.value);
    else this.#waiting.get(own.id)?.reject(Object.assign(new Error(own.error.message), own.error));
    return true;
  }

  /** Rejects the calls that wait, because the other side has ended. */
  fail(error: Error): void {
    for (const { reject } of this.#waiting.values()) reject(error);
  }

  async #answer({ id, name, parameter }: ChannelMessage & { readonly kind: 'call' }): Promise<void> {
    try {
      const method = (this.#methods as Record<string, (parameter: unknown) => unknown>)[name]!;
      this.#send({ kind: 'reply', id, value: await method(parameter) });
    } catch (error) {
      const { message = String(error), statusCode } = (error ?? {}) as Partial<Error & { statusCode: unknown }>;
      this.#send({ kind: 'reply', id, error: { message, statusCode } });
    }
  }
}
