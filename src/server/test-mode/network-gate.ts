import type { Connection, ConnectionEvents, Network, NetworkListener } from '../../base/index.ts';

const NO_EVENTS: ConnectionEvents = { data() {}, drain() {}, closed() {} };

/** Cuts the connections between one node and the others. */
export class NetworkGate {
  readonly #connections = new Map<Connection, ConnectionEvents>();
  readonly #listeners: NetworkListener[] = [];
  #isCut = false;

  get isCut(): boolean {
    return this.#isCut;
  }

  /** Breaks all connections, and new ones until `heal`. */
  cut(): void {
    this.#isCut = true;
    for (const connection of [...this.#connections.keys()]) this.#break(connection);
  }

  heal(): void {
    this.#isCut = false;
  }

  /** Like `cut`, but the port refuses connections, by which the other nodes recognize a dead process. */
  close(): void {
    for (const listener of this.#listeners) listener.close();
    this.cut();
  }

  wrap(network: Network): Network {
    return {
      afterTurn: (callback) => network.afterTurn(callback),
      listen: async (address, accept) => {
        const listener = await network.listen(address, (connection) => {
          if (!this.#isCut) return this.#watch(connection, () => accept(connection));
          connection.close();
          return NO_EVENTS;
        });
        this.#listeners.push(listener);
        return listener;
      },
      connect: (address, events) => {
        const connection = network.connect(address, events);
        this.#watch(connection, () => events);
        if (this.#isCut) this.#break(connection);
        return connection;
      },
    };
  }

  /** Remembers a connection until either side closes it. */
  #watch(connection: Connection, eventsOf: () => ConnectionEvents): ConnectionEvents {
    const close = connection.close.bind(connection);
    connection.close = () => {
      this.#connections.delete(connection);
      close();
    };
    this.#connections.set(connection, NO_EVENTS);
    const events = eventsOf();
    if (!this.#connections.has(connection)) return events;
    this.#connections.set(connection, events);
    const closed = events.closed.bind(events);
    events.closed = (error) => {
      if (this.#connections.delete(connection)) closed(error);
    };
    return events;
  }

  #break(connection: Connection): void {
    const events = this.#connections.get(connection)!;
    connection.close();
    // Until `closed` has been called, the owner can still close the connection itself, and then expects no call.
    this.#connections.set(connection, events);
    const error = Object.assign(new Error('the test has cut off the node'), { code: 'EHOSTUNREACH' });
    setImmediate(() => events.closed(error));
  }
}
