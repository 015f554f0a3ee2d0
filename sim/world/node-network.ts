import { assert, type Connection, type ConnectionEvents, type Network } from '../../src/base/index.ts';
import type { HostEnvironment } from './host.ts';
import type { SimStream, StreamEvents } from './streams.ts';

const HOST_PREFIX = 'node-';

/** Host name of a simulated machine. */
export function simHost(nodeId: number): string {
  return `${HOST_PREFIX}${nodeId}`;
}

/**
 * The network of one machine, for code that uses the operating system's in production. {@link simHost} names the hosts.
 */
export function simNetwork(environment: HostEnvironment): Network {
  const soon = (callback: () => void): void => {
    environment.clock.setTimer(0, callback);
  };
  return {
    async listen({ port }, accept) {
      assert(port > 0, 'a simulated machine has no free ports to give: name one');
      const close = environment.listen(port, (stream) => {
        const connection = new SimConnection(stream, soon);
        return connection.listen(accept(connection));
      });
      return { port, close };
    },
    connect({ host, port }, events) {
      const nodeId = Number(host.slice(HOST_PREFIX.length));
      assert(host.startsWith(HOST_PREFIX) && nodeId > 0, 'a simulated host is named by its node');
      return new SimConnection((connection) => environment.connect(nodeId, port, connection.listen(events)), soon);
    },
    afterTurn: soon,
  };
}

class SimConnection implements Connection {
  readonly remoteAddress: string;
  readonly #stream: SimStream;
  readonly #soon: (callback: () => void) => void;
  #isClosed = false;

  constructor(stream: SimStream | ((connection: SimConnection) => SimStream), soon: (callback: () => void) => void) {
    this.#stream = typeof stream === 'function' ? stream(this) : stream;
    this.#soon = soon;
    this.remoteAddress = simHost(this.#stream.remoteNode);
  }

  /** Copies the bytes like the operating system, since the caller may reuse the memory. */
  write(bytes: Buffer, done?: () => void): boolean {
    if (done !== undefined) this.#soon(done);
    return this.#stream.write(Buffer.from(bytes));
  }

  close(): void {
    this.#isClosed = true;
    this.#stream.close();
  }

  listen(events: ConnectionEvents): StreamEvents {
    return {
      data: (bytes) => {
        if (!this.#isClosed) events.data(bytes);
      },
      drain: () => {
        if (!this.#isClosed) events.drain();
      },
      closed: (end) => {
        if (!this.#isClosed) events.closed(end === 'closed' ? undefined : FAILURES[end]);
      },
    };
  }
}

/** Made once, because stack traces take long while a node keeps calling a dead peer. */
const FAILURES = {
  reset: failure('reset', 'ECONNRESET'),
  refused: failure('refused', 'ECONNREFUSED'),
  'timed-out': failure('timed-out', 'ETIMEDOUT'),
};

function failure(end: string, code: string): Error & { readonly code: string } {
  return Object.assign(new Error(`the connection ended: ${end}`), { code });
}
