import type { RequestContext } from '../../../api/index.ts';

/** Kafka's protocol has no identity of a client beyond its connection and its client id, which others may share. */
export interface ClientConnection {
  readonly clientId: string;
  readonly nodeId: number;
  readonly signal: AbortSignal;
  /** The number of the test in which it was opened. */
  readonly test: number;
  /** The number of the test that has broken it, with a fault or by stopping its node. Its client may come back. */
  cutInTest: number | undefined;
  /** Whether the connection has carried a fetch or a group member's request. */
  isOfConsumer: boolean;
}

/** The connections of clients to all nodes. */
export class Connections {
  readonly #bySignal = new WeakMap<AbortSignal, ClientConnection>();
  readonly #open = new Set<ClientConnection>();
  #test = 0;

  /** Counts the resets. */
  get test(): number {
    return this.#test;
  }

  nextTest(): void {
    this.#test++;
  }

  of({ signal, clientId }: RequestContext, nodeId: number): ClientConnection {
    const known = this.#bySignal.get(signal);
    if (known !== undefined) return known;
    const connection = { clientId, nodeId, signal, test: this.#test, cutInTest: undefined, isOfConsumer: false };
    this.#bySignal.set(signal, connection);
    if (!signal.aborted) this.#open.add(connection);
    signal.addEventListener('abort', () => this.#open.delete(connection));
    return connection;
  }

  /** To be called before the test breaks the connections that `isBroken` accepts. Returns them. */
  cut(isBroken: (connection: ClientConnection) => boolean): ClientConnection[] {
    const broken = [...this.#open].filter(isBroken);
    for (const connection of broken) connection.cutInTest = this.#test;
    return broken;
  }

  /** False if the client has closed the connection itself, or has had a whole test to come back. */
  isPresent({ signal, cutInTest }: ClientConnection): boolean {
    return !signal.aborted || (cutInTest !== undefined && cutInTest >= this.#test - 1);
  }

  hasClient(clientId: string): boolean {
    return [...this.#open].some((connection) => connection.clientId === clientId);
  }
}
