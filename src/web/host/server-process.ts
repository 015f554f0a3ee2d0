import type { Socket } from 'node:net';
import { Channel, type Logger } from '../../base/index.ts';
import type {
  FromWeb,
  LocalNode,
  LogSeverity,
  NodeFacts,
  RemoteUser,
  ServerMethods,
  ToWeb,
  WebMethods,
  WebProtocol,
} from '../api/index.ts';

/** Timeout for a request to the server process. */
const ANSWER_MS_MAX = 10_000;

interface ServerEvents extends WebMethods {
  /** Called once, before `accept`. */
  start(node: LocalNode, idleMs: number): void;
  accept(socket: Socket, protocol: WebProtocol): void;
  /** The server has ended, or needs this process no longer. */
  end(): void;
}

/** The server process, at the other end of this process's channel. */
export class ServerProcess {
  readonly #channel: Channel<ServerMethods>;

  constructor(events: ServerEvents) {
    const methods: WebMethods = { peerRead: (read) => events.peerRead(read) };
    this.#channel = new Channel((message) => this.tell(message), methods);
    process.on('message', (message: ToWeb, socket?: Socket) => {
      if (this.#channel.receive(message)) return;
      if (message.kind === 'start') events.start(this.#node(message.facts), message.idleMs);
      else if (socket !== undefined) events.accept(socket, message.protocol);
    });
    process.on('disconnect', () => events.end());
  }

  tell(message: FromWeb): void {
    // False: the server is gone, and `disconnect` follows.
    process.send?.(message, undefined, undefined, () => {});
  }

  /** Writes to the server's log, so that there is one log for both processes. */
  get logger(): Logger {
    const write =
      (severity: LogSeverity): Logger['info'] =>
      ({ err, ...fields }, message) =>
        this.tell({
          kind: 'log',
          severity,
          fields: err === undefined ? fields : { ...fields, err: String((err as Error).stack ?? err) },
          message,
        });
    return {
      debug: write('debug'),
      info: write('info'),
      warn: write('warn'),
      error: write('error'),
      fatal: write('error'),
    };
  }

  #node(facts: NodeFacts): LocalNode {
    const ask = async (name: string, parameter: unknown, user?: RemoteUser): Promise<unknown> => {
      // A low rate limit is no failure of the server.
      if (name === 'storeTurn') return this.#channel.call('ask', { name, parameter, user });
      const late = new AbortController();
      const timer = setTimeout(() => late.abort(new Error(`the server does not answer "${name}"`)), ANSWER_MS_MAX);
      return this.#channel.call('ask', { name, parameter, user }, late.signal).finally(() => clearTimeout(timer));
    };
    return { facts, ask: ask as LocalNode['ask'] };
  }
}
