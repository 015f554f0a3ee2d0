import type { Socket } from 'node:net';
import type { Logger } from '../../base/index.ts';
import {
  type FromWeb,
  HttpError,
  type LocalNode,
  type LogSeverity,
  type NodeFacts,
  type NodeQuestions,
  type ToWeb,
} from '../api/index.ts';

/** How long the server may take to answer a question. */
const ANSWER_MS_MAX = 10_000;

interface Waiting {
  readonly resolve: (value: unknown) => void;
  readonly reject: (error: Error) => void;
}

interface ServerEvents {
  /** Called once, before `accept`. */
  start(node: LocalNode, idleMs: number): void;
  accept(socket: Socket): void;
  /** The server has ended, or needs this process no longer. */
  end(): void;
}

/** The server process, at the other end of this process's channel. */
export class ServerProcess {
  readonly #waiting = new Map<number, Waiting>();
  #lastId = 0;

  constructor(events: ServerEvents) {
    process.on('message', (message: ToWeb, socket?: Socket) => {
      if (message.kind === 'start') events.start(this.#node(message.facts), message.idleMs);
      else if (message.kind === 'answer') this.#answered(message);
      else if (socket !== undefined) events.accept(socket);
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

  /** The server as it answers this visitor. */
  nodeFor(user: string, facts: NodeFacts): LocalNode {
    return this.#node(facts, user);
  }

  #node(facts: NodeFacts, user?: string): LocalNode {
    return {
      facts,
      ask: <Name extends keyof NodeQuestions>(name: Name, parameter: NodeQuestions[Name]['parameter']) =>
        this.#ask(name, parameter, user) as Promise<NodeQuestions[Name]['answer']>,
    };
  }

  async #ask(name: string, parameter: unknown, user: string | undefined): Promise<unknown> {
    const id = ++this.#lastId;
    const { promise, resolve, reject } = Promise.withResolvers<unknown>();
    const timer = setTimeout(() => reject(new Error(`the server does not answer "${name}"`)), ANSWER_MS_MAX);
    this.#waiting.set(id, { resolve, reject });
    this.tell({ kind: 'question', id, name, parameter, ...(user === undefined ? {} : { user }) });
    try {
      return await promise;
    } finally {
      clearTimeout(timer);
      this.#waiting.delete(id);
    }
  }

  #answered({ id, value, error, status }: ToWeb & { kind: 'answer' }): void {
    const waiting = this.#waiting.get(id);
    if (error === undefined) waiting?.resolve(value);
    else waiting?.reject(status === undefined ? new Error(error) : new HttpError(status, error));
  }
}
