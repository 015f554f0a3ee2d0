import { type AddressInfo, createServer } from 'node:net';
import { type Listening, listenOn } from '../../base/index.ts';
import type { ClientListener, ClientSocket } from './client-socket.ts';

/** Address to listen on. Host '*': all addresses, IPv4 and IPv6. Port 0: a free one. */
export interface ListenAddress {
  readonly host: string;
  readonly port: number;
}

export interface ListenOptions extends ListenAddress {
  /** Connections that the operating system queues until they are accepted. */
  readonly backlog: number;
}

const SOCKET_OPTIONS = {
  allowHalfOpen: true,
  noDelay: true,
  keepAlive: true,
  keepAliveInitialDelay: 60_000,
  pauseOnConnect: true,
};

/** The listening sockets of one Kafka listener. */
export class Listener implements ClientListener {
  readonly #options: ListenOptions;
  readonly #onConnection: (socket: ClientSocket) => void;
  #listening: Listening | undefined;

  constructor(options: ListenOptions, onConnection: (socket: ClientSocket) => void) {
    this.#options = options;
    this.#onConnection = onConnection;
  }

  async listen(): Promise<AddressInfo> {
    this.#listening = await listenOn(this.#options, () => createServer(SOCKET_OPTIONS, this.#onConnection));
    return this.#listening.address;
  }

  close(): void {
    void this.#listening?.close();
    this.#listening = undefined;
  }
}
