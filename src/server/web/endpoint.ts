import { createServer } from 'node:net';
import {
  backoffMs,
  formatAddress,
  installedVersion,
  type Listening,
  type Logger,
  listenOn,
  version,
} from '../../base/index.ts';
import { memoryPlan, type ServerConfig, type ServerOptions } from '../../config/index.ts';
import type { NodeFacts, PeerAnswer, PeerRead, RemoteUser } from '../../web/api/index.ts';
import { checkNotServed } from '../node/port-check.ts';
import type { WebPlan } from '../ports/port-plan.ts';
import { addressError } from '../start-error.ts';
import { type WebAnswers, WebProcess } from './process.ts';
import { refuse, type Unread } from './refusal.ts';

/**
 * Maximum number of connections that wait for the web process or are being refused. The web process limits the others.
 */
const CONNECTIONS_MAX = 1_024;
/** Backoff before a failed web process is restarted; doubles with each failure. */
const PAUSE_MS = 2_000;
const PAUSE_MS_MAX = 60_000;
/** Run time after which a failure resets the backoff. */
const HEALTHY_MS = 60_000;
/** Without connections and work for this long, the process ends. */
const IDLE_MS = 600_000;

/**
 * Listens on search.port, and on schema.registry.port and postgres.port if set. Only accepts connections and passes them to the web
 * process. The first connection starts that process, so an unused console costs nothing.
 */
export class WebEndpoint {
  readonly #facts: () => NodeFacts;
  readonly #answersFor: (user: RemoteUser | undefined) => WebAnswers;
  readonly #logger: Logger;
  readonly #idleMs: number;
  /** Version of the files that this server was started from. */
  #version = '';
  #heapMegabytes = 0;
  readonly #listeners: Listening[] = [];
  /** Undefined if it is off. */
  postgresPort: number | undefined;
  #process: WebProcess | undefined;
  #startedMs = 0;
  #failures = 0;
  #failure = '';
  #pausedUntilMs = 0;
  #isClosed = false;
  /** Whether the process must run even without connections, until it is idle. */
  #isNeeded = false;

  constructor(
    facts: () => NodeFacts,
    answersFor: (user: RemoteUser | undefined) => WebAnswers,
    logger: Logger,
    idleMs = IDLE_MS,
  ) {
    this.#facts = facts;
    this.#answersFor = answersFor;
    this.#logger = logger;
    this.#idleMs = idleMs;
  }

  /** Starts the process for background work, without a connection. Restarts it after failures until it is idle. */
  wake(): void {
    this.#isNeeded = true;
    if (this.#isClosed || this.#listeners.length === 0 || this.#process !== undefined) return;
    const nowMs = performance.now();
    if (nowMs < this.#pausedUntilMs) setTimeout(() => this.wake(), this.#pausedUntilMs - nowMs).unref();
    else if (this.#obstacle() === undefined) this.#startProcess(nowMs);
  }

  /** Returns the port, or undefined if there is none. Throws StartError if a port that was set is not free. */
  /** A share of another node's search. The process runs anyway if this node has parts. */
  async peerRead(read: PeerRead): Promise<PeerAnswer> {
    return (await this.#process?.peerRead(read)) ?? null;
  }

  async start(
    { searchPort, postgresPort, settings }: ServerOptions,
    plan: WebPlan | undefined,
    config: ServerConfig,
  ): Promise<number | undefined> {
    if (searchPort === null || plan === undefined) return undefined;
    this.#version = version();
    this.#heapMegabytes = memoryPlan(config).heapMegabytes;
    const port = await this.#listen(plan.host, searchPort, 'search.port', settings.has('search.port'));
    const registryPort = config.string('schema.registry.port');
    if (registryPort !== '') await this.#listen(plan.host, Number(registryPort), 'schema.registry.port', true);
    if (postgresPort !== null) this.postgresPort = await this.#listen(plan.host, postgresPort, 'postgres.port', true);
    return port;
  }

  /** Ends the process; the next connection starts another one. */
  restart(): void {
    void this.#process?.close();
    this.#process = undefined;
  }

  async close(): Promise<void> {
    this.#isClosed = true;
    for (const listener of this.#listeners) void listener.close();
    await this.#process?.close();
  }

  async #listen(host: string, port: number, setting: string, isRequired: boolean): Promise<number | undefined> {
    const protocol = setting === 'postgres.port' ? 'postgres' : 'http';
    try {
      await checkNotServed(host, port);
      const listening = await listenOn({ host, port }, () => {
        // Nothing is read here: the web process gets the connection as the client opened it.
        const server = createServer({ pauseOnConnect: true }, (socket) => this.#accept({ socket, protocol }));
        server.maxConnections = CONNECTIONS_MAX;
        return server;
      });
      this.#listeners.push(listening);
      return listening.address.port;
    } catch (error) {
      if (isRequired) throw addressError(error, protocol === 'http' ? 'console' : 'PostgreSQL', host, port, setting);
      this.#logger.warn({}, `no console: ${formatAddress(host, port)} is taken; choose another port with ${setting}`);
      return undefined;
    }
  }

  #accept(client: Unread): void {
    const { socket } = client;
    socket.on('error', () => {});
    const nowMs = performance.now();
    if (this.#isClosed) socket.destroy();
    else if (this.#process !== undefined) this.#process.accept(client);
    else if (nowMs < this.#pausedUntilMs) {
      const sentence = `The console has failed and starts again in a moment; the log of the server has more: ${this.#failure}.`;
      refuse(client, sentence, (this.#pausedUntilMs - nowMs) / 1_000);
    } else {
      const obstacle = this.#obstacle();
      if (obstacle === undefined) this.#startProcess(nowMs).accept(client);
      else refuse(client, obstacle, PAUSE_MS / 1_000);
    }
  }

  #startProcess(nowMs: number): WebProcess {
    this.#startedMs = nowMs;
    this.#process = new WebProcess({
      facts: this.#facts(),
      answersFor: this.#answersFor,
      logger: this.#logger,
      heapMegabytes: this.#heapMegabytes,
      idleMs: this.#idleMs,
      onEnd: (failure) => this.#ended(failure),
    });
    return this.#process;
  }

  /** Returns why the process cannot start: the installed files are missing or have another version. */
  #obstacle(): string | undefined {
    let found: string;
    try {
      found = installedVersion();
    } catch {
      return 'The files of Chronik are missing. If it is being installed, try again after that.';
    }
    if (found === this.#version) return undefined;
    return `Chronik was updated to ${found} while the server runs with ${this.#version}: restart the server to open the console.`;
  }

  #ended(failure: string | undefined): number {
    this.#process = undefined;
    if (failure === undefined) {
      this.#isNeeded = false;
      return 0;
    }
    const nowMs = performance.now();
    this.#failures = nowMs - this.#startedMs > HEALTHY_MS ? 1 : this.#failures + 1;
    const pauseMs = backoffMs(this.#failures, PAUSE_MS, PAUSE_MS_MAX);
    this.#pausedUntilMs = nowMs + pauseMs;
    this.#failure = failure;
    if (this.#isNeeded) this.wake();
    this.#logger.error(
      {},
      `the console, search and the schema registry have ended (${failure}); the first request in ${pauseMs / 1_000} s or later starts them again`,
    );
    return pauseMs;
  }
}
