import type { ChildProcess } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import type { Socket } from 'node:net';
import { constants, getPriority, setPriority } from 'node:os';
import { Channel, forkProgram, type Logger, onChildEnd } from '../../base/index.ts';
import type {
  FromWeb,
  NodeFacts,
  NodeQuestions,
  PeerAnswer,
  PeerRead,
  RemoteUser,
  ServerMethods,
  ToWeb,
  WebMethods,
} from '../../web/api/index.ts';
import { failureOf, LastOutput } from './failure.ts';
import { refuse, type Unread } from './refusal.ts';

/** Added to the niceness of the server: when the machine is busy, clients of Kafka go before the console. */
const NICENESS = 5;
/** Maximum number of connections that wait while the process starts. */
const WAITING_MAX = 256;
/** While the process starts, waiting connections are refused at this interval. */
const WAIT_MS_MAX = 30_000;
/** Start timeout. Long enough to end only a hung process: on a busy machine, a restart would be no faster. */
const READY_MS_MAX = 600_000;
/** The other node has given up by then. */
const PEER_READ_MS_MAX = 2_000;
/** Time that the process has to finish and exit after its channel closes, before it is killed. */
const END_MS_MAX = 3_000;

/**
 * Makes glibc reuse the arrays of columns. With the node's settings it returns each to the kernel, which must clear it
 * for the next use. Less memory allows fewer holes: 32 MiB with a heap of 512 MB, and 4 MiB with just over half of it.
 * Up to that, all threads share one arena without huge pages. Queries and the table writer inherit the settings.
 */
function allocatorSettings(heapMegabytes: number): NodeJS.ProcessEnv {
  if (heapMegabytes <= 256) {
    const tunables = [process.env['GLIBC_TUNABLES'], 'glibc.malloc.hugetlb=0'];
    return { MALLOC_ARENA_MAX: '1', GLIBC_TUNABLES: tunables.filter(Boolean).join(':') };
  }
  const bytes = Math.floor(heapMegabytes ** 3 / 4);
  return { MALLOC_MMAP_THRESHOLD_: `${bytes}`, MALLOC_TRIM_THRESHOLD_: `${2 * bytes}` };
}

/** Handlers for the requests of the web process. */
export type WebAnswers = {
  readonly [Name in keyof NodeQuestions]: (
    parameter: NodeQuestions[Name]['parameter'],
  ) => NodeQuestions[Name]['answer'] | Promise<NodeQuestions[Name]['answer']>;
};

export interface WebProcessOptions {
  readonly facts: NodeFacts;
  /** Returns the request handlers for a user; `user` is undefined for requests without an authenticated user. */
  readonly answersFor: (user: RemoteUser | undefined) => WebAnswers;
  readonly logger: Logger;
  /** Heap limit of the process, which V8 applies to each of its workers too. */
  readonly heapMegabytes: number;
  /** See the message `start`. */
  readonly idleMs: number;
  /**
   * Called when the process takes no more connections. `failure` says why, in a sentence, if it ended by itself.
   * Returns after how many milliseconds the next process may start.
   */
  readonly onEnd: (failure: string | undefined) => number;
}

/** The child process behind search.port, from its start to its end. */
export class WebProcess {
  readonly #options: WebProcessOptions;
  readonly #child: ChildProcess;
  readonly #output = new LastOutput();
  readonly #waiting: Unread[] = [];
  readonly #ended = Promise.withResolvers<void>();
  readonly #channel = new Channel<WebMethods>((message) => this.#send(message), {
    ask: (question) => this.#answer(question),
  } satisfies ServerMethods);
  #handedOver = 0;
  #isReady = false;
  #isEnding = false;

  constructor(options: WebProcessOptions) {
    this.#options = options;
    const child = forkProgram(['web'], {
      stdio: ['ignore', 'ignore', 'pipe', 'ipc'],
      env: { ...process.env, ...allocatorSettings(options.heapMegabytes) },
      execArgv: [
        '--disable-warning=ExperimentalWarning',
        `--max-old-space-size=${options.heapMegabytes}`,
        // Otherwise the arrays of columns, which are outside the small heap, cause a full collection every few searches.
        `--initial-old-space-size=${Math.floor(options.heapMegabytes / 4)}`,
        // Otherwise a collection between two parts or searches frees the shapes of their objects, with all compiled code.
        '--retain-maps-for-n-gc=1000',
        // Otherwise the first searches after a pause have to compile their code again.
        '--no-flush-bytecode',
        // V8 gives each of about five threads up to 64 MB for young objects, however small the heap is.
        ...(options.heapMegabytes < 512 ? [`--max-semi-space-size=${Math.floor(options.heapMegabytes / 64)}`] : []),
      ],
    });
    this.#child = child;
    const late = setTimeout(() => child.kill('SIGKILL'), READY_MS_MAX);
    const slow = setInterval(() => {
      for (const client of this.#waiting.splice(0))
        refuse(client, 'The console is still starting: the machine is busy.', 5);
    }, WAIT_MS_MAX);
    const stopTimers = (): void => {
      clearTimeout(late);
      clearInterval(slow);
    };
    onChildEnd(child, (reason) => {
      stopTimers();
      void this.#noteEnd(reason);
    });
    // Without free file handles there is no process, no stream and no channel; `error` follows.
    if (child.pid === undefined || child.stderr === null) return;
    this.#output.read(child.stderr);
    lowerPriority(child.pid);
    // Its queries and its table writer inherit this.
    killBeforeNode(child.pid);
    child.on('message', (message: FromWeb) => {
      if (message.kind === 'ready') stopTimers();
      this.#receive(message);
    });
    this.#send({ kind: 'start', facts: options.facts, idleMs: options.idleMs });
  }

  accept(client: Unread): void {
    if (this.#isReady) this.#hand(client);
    else if (this.#waiting.length < WAITING_MAX) this.#waiting.push(client);
    else refuse(client, 'Too many connections are waiting for the console to start.', 1);
  }

  /** Null if the process cannot take it. */
  async peerRead(read: PeerRead): Promise<PeerAnswer> {
    if (!this.#isReady || this.#isEnding) return null;
    return this.#channel.call('peerRead', read, AbortSignal.timeout(PEER_READ_MS_MAX)).catch(() => null);
  }

  /** Resolves when the process has ended. */
  async close(): Promise<void> {
    this.#isEnding = true;
    if (this.#child.connected) this.#child.disconnect();
    const late = setTimeout(() => this.#child.kill('SIGKILL'), END_MS_MAX);
    await this.#ended.promise;
    clearTimeout(late);
  }

  #receive(message: FromWeb): void {
    const { logger, onEnd } = this.#options;
    if (this.#channel.receive(message)) return;
    if (message.kind === 'ready') {
      this.#isReady = true;
      for (const client of this.#waiting.splice(0)) this.#hand(client);
    } else if (message.kind === 'idle') {
      // Otherwise a connection is on its way to the process.
      if (message.connections !== this.#handedOver || this.#isEnding) return;
      onEnd(undefined);
      void this.close();
    } else logger[message.severity](message.fields, message.message);
  }

  async #noteEnd(reason: string): Promise<void> {
    const wasExpected = this.#isEnding;
    this.#isEnding = true;
    this.#channel.fail(new Error('the web process has ended'));
    const waiting = this.#waiting.splice(0);
    const failure = wasExpected ? undefined : failureOf(reason, await this.#output.complete());
    const pauseMs = wasExpected ? 0 : this.#options.onEnd(failure);
    for (const client of waiting) refuse(client, `The console could not start: ${failure ?? reason}.`, pauseMs / 1_000);
    this.#ended.resolve();
  }

  #hand(client: Unread): void {
    if (this.#child.connected) {
      this.#handedOver++;
      this.#send({ kind: 'connection', protocol: client.protocol }, client.socket);
    } else refuse(client, 'The console has just ended.', 1);
  }

  #send(message: ToWeb, socket?: Socket): void {
    // A send error means that the process has exited, which the `exit` event reports.
    this.#child.send(message, socket, { keepOpen: false }, (error) => {
      if (error !== null) socket?.destroy();
    });
  }

  async #answer({ name, parameter, user }: Parameters<ServerMethods['ask']>[0]): Promise<unknown> {
    const { answersFor, logger } = this.#options;
    try {
      return await answersFor(user)[name as keyof NodeQuestions](parameter as never);
    } catch (error) {
      logger.debug({ err: error, name }, 'a question of the web process has no answer');
      throw error;
    }
  }
}

function lowerPriority(pid: number): void {
  try {
    setPriority(pid, Math.min(constants.priority.PRIORITY_LOW, getPriority() + NICENESS));
  } catch {
    // Some systems forbid this; the process then keeps the server's priority.
  }
}

/** Makes Linux kill a child process rather than the node if the machine or container runs out of memory. */
function killBeforeNode(pid: number): void {
  try {
    writeFileSync(`/proc/${pid}/oom_score_adj`, '1000');
  } catch {
    // Not Linux, or the process has ended.
  }
}
