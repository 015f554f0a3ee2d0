import { setTimeout as sleep } from 'node:timers/promises';
import { HttpError } from '../../../base/index.ts';
import { type ConnectWorker, type LiveConfig, parseConnectWorkers } from '../../../config/index.ts';
import { Slots, type WebHost } from '../../api/index.ts';
import { exchange, NoAnswer, type WorkerAnswer, type WorkerRequest } from './exchange.ts';
import type { ConfigKeyInfo } from './rest-types.ts';

/** Delays before retrying a request that was refused because of a rebalance. */
const REBALANCE_PAUSES_MS = [200, 400, 800, 1_600];
/** Maximum concurrent requests per cluster, so that a slow cluster cannot use up the process's sockets. */
const REQUESTS_MAX = 64;
/** How long setting definitions are cached. Plugins change only when a worker restarts. */
const DEFINITIONS_MS = 60_000;
const DEFINITIONS_MAX = 500;

/** An error with a worker's message, which may quote settings. */
export class WorkerError extends HttpError {}

/** A worker may have received a change, but has not responded. */
export class UnansweredChange extends HttpError {}

/** The workers of one Connect cluster. Any of them takes every request, and forwards it to its leader if needed. */
export class ConnectCluster {
  readonly name: string;
  readonly addresses: readonly string[];
  /** The workers in the order in which they are tried. A failing worker moves to the end. */
  #workers: readonly ConnectWorker[];
  readonly #config: LiveConfig;
  readonly #requests: Slots;
  readonly #definitions = new Map<
    string,
    { readonly keys: readonly ConfigKeyInfo[] | undefined; readonly untilMs: number }
  >();

  constructor(name: string, workers: readonly ConnectWorker[], config: LiveConfig) {
    this.name = name;
    this.addresses = workers.map(({ address }) => address);
    this.#workers = workers;
    this.#config = config;
    this.#requests = new Slots(
      REQUESTS_MAX,
      () => new HttpError(429, `${REQUESTS_MAX} requests wait for the Connect cluster ${name}: try again in a moment`),
    );
  }

  /** Sends a request without side effects. Throws HttpError. */
  read<Answer>(path: string, method: WorkerRequest['method'] = 'GET', body?: object): Promise<Answer> {
    return this.#request({ method, path, body }, false) as Promise<Answer>;
  }

  /** Sends a change. Never retries on another worker if the first may have received the request. */
  async change(method: WorkerRequest['method'], path: string, body?: object): Promise<void> {
    await this.#request({ method, path, body }, true);
  }

  /**
   * The settings that a plugin declares. Undefined if the worker lacks it, cannot load it, or is older than Kafka 3.2
   * (KIP-769).
   */
  async definitions(plugin: string, version?: string): Promise<readonly ConfigKeyInfo[] | undefined> {
    const query = version === undefined ? '' : `?version=${encodeURIComponent(version)}`;
    const path = `/connector-plugins/${encodeURIComponent(plugin)}/config${query}`;
    const known = this.#definitions.get(path);
    if (known !== undefined && known.untilMs > performance.now()) return known.keys;
    const { status, text } = await this.#send({ method: 'GET', path }, false);
    const keys = status === 200 ? (this.#parse(text) as readonly ConfigKeyInfo[]) : undefined;
    if (this.#definitions.size >= DEFINITIONS_MAX) this.#definitions.clear();
    this.#definitions.set(path, { keys, untilMs: performance.now() + DEFINITIONS_MS });
    return keys;
  }

  async #request(request: WorkerRequest, isChange: boolean): Promise<unknown> {
    for (let attempt = 0; ; attempt++) {
      const { status, text } = await this.#send(request, isChange);
      if (status >= 200 && status < 300) return isChange ? undefined : this.#parse(text);
      const message = messageOf(text) ?? '';
      if (!isRebalancing(status, message)) throw this.#refusal(status, message);
      const pauseMs = REBALANCE_PAUSES_MS[attempt];
      if (pauseMs === undefined)
        throw new HttpError(503, `the Connect cluster ${this.name} is rebalancing: try again in a moment`);
      await sleep(pauseMs);
    }
  }

  async #send(request: WorkerRequest, isChange: boolean): Promise<WorkerAnswer> {
    const release = this.#requests.take();
    const failures: string[] = [];
    let status = 502;
    try {
      for (const worker of this.#workers) {
        try {
          const answer = await exchange(worker, request, this.#config);
          if (answer.status === 401) throw new NoAnswer(loginAdvice(worker), false);
          if (answer.status >= 300 && messageOf(answer.text) === undefined) {
            const advice = 'it may be starting, or connect.workers has a wrong URL';
            throw new NoAnswer(`responds with status ${answer.status}: ${advice}`, answer.status >= 500);
          }
          return answer;
        } catch (error) {
          if (!(error instanceof NoAnswer)) throw error;
          this.#workers = [...this.#workers.filter((other) => other !== worker), worker];
          status = error.isLate ? 504 : 502;
          failures.push(`the Connect worker ${worker.address} ${error.message}`);
          if (!isChange || !error.wasSent) continue;
          failures.push('the change may still take effect, so check the connector before you repeat it');
          throw new UnansweredChange(status, failures.join('; '));
        }
      }
    } finally {
      release();
    }
    throw new HttpError(status, failures.join('; '));
  }

  #refusal(status: number, message: string): WorkerError {
    if ([400, 404, 409].includes(status)) return new WorkerError(status, message);
    return new WorkerError(502, `the Connect cluster ${this.name} responds with status ${status}: ${message}`);
  }

  #parse(text: string): unknown {
    const value = parseObject(text);
    if (value !== undefined) return value;
    throw new HttpError(502, `the Connect cluster ${this.name} does not respond in JSON: check connect.workers`);
  }
}

/** During a rebalance, a worker refuses changes with 409, as it does a name that is taken, and reads with 500. */
function isRebalancing(status: number, message: string): boolean {
  if (status === 409) return !message.endsWith('already exists');
  return status === 500 && message.endsWith('a rebalance is expected');
}

function loginAdvice({ login }: ConnectWorker): string {
  return login === undefined
    ? 'requires authentication: add user:password@ to its URL in connect.workers'
    : 'refuses the user and password in connect.workers';
}

function parseObject(text: string): object | undefined {
  try {
    const value: unknown = JSON.parse(text);
    return typeof value === 'object' && value !== null ? value : undefined;
  } catch {
    return undefined;
  }
}

/**
 * Extracts a worker's error message. Undefined for the error pages of Jetty and of proxies, whose JSON lacks
 * error_code.
 */
function messageOf(text: string): string | undefined {
  const { message, error_code: code } = (parseObject(text) ?? {}) as Readonly<Record<string, unknown>>;
  if (code === undefined) return undefined;
  return typeof message === 'string' ? message : 'the worker gives no reason; see its log';
}

function createClusters({ config }: WebHost): ReadonlyMap<string, ConnectCluster> {
  const byName = Map.groupBy(parseConnectWorkers(config.string('connect.workers')) ?? [], ({ cluster }) => cluster);
  return new Map([...byName].map(([name, workers]) => [name, new ConnectCluster(name, workers, config)]));
}

export function clustersOf(host: WebHost): ReadonlyMap<string, ConnectCluster> {
  return host.shared.get(createClusters);
}

/** Encodes a name as one segment of a URL path. */
export function segment(name: string): string {
  if (name === '.' || name === '..') throw new HttpError(400, `"${name}" cannot be a name in Connect's REST API`);
  return encodeURIComponent(name);
}
