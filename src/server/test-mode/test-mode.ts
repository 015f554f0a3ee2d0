import type { AnyApiHandler } from '../../api/index.ts';
import { counted, formatAddress, HttpError, Limiter, silentLogger } from '../../base/index.ts';
import { type KafkaClient, KafkaError } from '../../client/index.ts';
import { assign, ConfigError } from '../../config/index.ts';
import { ErrorCode } from '../../protocol/index.ts';
import { EMPTY_SEED, Fields, InputError, type Seed } from '../../seed/index.ts';
import { rethrow } from '../chronik.ts';
import { type ChronikOptions, serverOptions } from '../options.ts';
import { asConfigError, withListedTopics } from '../seeding/start-seed.ts';
import type { Server } from '../server.ts';
import { StartError } from '../start-error.ts';
import { actionOf, routeText } from './actions.ts';
import { ClientGate } from './clients/client-gate.ts';
import { testSettings } from './defaults.ts';
import { Epochs } from './epochs.ts';
import { Faults } from './faults.ts';
import { serveTestRoutes } from './http.ts';
import type { Handler } from './injected-error.ts';
import { TestNodes } from './nodes.ts';
import { JsonText } from './records.ts';
import { allRegistered, applySeed, reset, type TestState } from './reset.ts';
import { TestClock } from './test-clock.ts';

export const NODES_MAX = 9;
/** Another process can take one of the chosen ports where `PortPool` cannot hold them. */
const START_ATTEMPTS = 3;
const PORT_MAX = 65_535;

export interface TestModeOptions {
  /** Undefined: one standalone server. */
  readonly nodes: number | undefined;
  readonly seed: Seed | undefined;
  readonly firstNodeId: number | undefined;
  /** Of the nodes of a cluster: one port for each (0: a free one), or the first of consecutive ports. */
  readonly ports: readonly number[] | undefined;
  /** Refuses the timeouts that Kafka refuses by default. */
  readonly kafkaLimits: boolean | undefined;
  /** Without `topics`, which belong into the seed. */
  readonly options: ChronikOptions;
}

/** Servers for a test, with everything that the test can do to them. */
export class TestMode {
  readonly nodes: TestNodes;
  /** The addresses of all nodes. */
  readonly brokers: string[];
  readonly #faults: Faults;
  readonly #state: TestState;
  readonly #seed: Seed;
  readonly #exclusive = new Limiter(1);
  #http: Awaited<ReturnType<typeof serveTestRoutes>> | undefined;
  #resets = 0;
  #stopped: Promise<void> | undefined;

  private constructor(state: TestState, faults: Faults, seed: Seed) {
    this.nodes = state.nodes;
    this.brokers = state.nodes.brokers;
    this.#faults = faults;
    this.#state = state;
    this.#seed = seed;
  }

  /** Resolves when the seed is applied. Throws ConfigError and StartError. */
  static async start(given: TestModeOptions): Promise<TestMode> {
    const { nodes: count, firstNodeId: firstId = 1, options } = given;
    const { logger = silentLogger, onFatal = rethrow } = options;
    const { seed, settings } = await resolveSeed(given).catch(asConfigError);
    const ports = count === undefined ? [] : portsOf(count, given.ports, { ...settings, ...options.settings });
    const [epochs, clock] = [new Epochs(), new TestClock()];
    const gate = new ClientGate(epochs);
    const faults = new Faults(({ signal }) => gate.cut((each) => each.signal === signal));
    const nodes: TestNodes = await startNodes(() =>
      TestNodes.create({
        count,
        firstId,
        ports,
        options,
        baseSettings: settings,
        logger,
        onFatal,
        wrapHandler: (handler, nodeId, metadata) =>
          gate.wrap(faults.wrap(handler as Handler, nodeId, metadata), nodeId, metadata) as AnyApiHandler,
        hooks: {
          wrapController: (controller) =>
            epochs.wrap(
              controller,
              () => nodes.servers,
              (name) => gate.topicIds.forget(name),
            ),
          expiryClock: clock,
        },
        onStop: (nodeId) => gate.cut((each) => each.nodeId === nodeId),
      }),
    );
    const mode = new TestMode({ nodes, gate, epochs, clock }, faults, seed);
    const client = nodes.client();
    try {
      await allRegistered(nodes);
      await applySeed(nodes, client, seed);
      mode.#http = await serveTestRoutes({
        call: (route, fields) => mode.call(route, fields),
        consoleUrl: () => mode.#consoleUrl(),
        faultFor: (request) => faults.fireForRegistry(request),
        resets: () => mode.#resets,
      });
      return mode;
    } catch (error) {
      await mode.stop();
      throw error instanceof InputError ? new StartError(error.message, { cause: error }) : error;
    } finally {
      client.close();
    }
  }

  /** The URL of the test routes, the console and the schema registry. */
  get url(): string {
    return this.#http!.url;
  }

  /** Runs the action of a route such as `POST faults`, and resolves with JSON text. Throws HttpError. */
  async call(route: string, given: unknown): Promise<string> {
    const action = actionOf(route);
    const [nodes, faults] = [this.nodes, this.#faults];
    let client: KafkaClient | undefined;
    const run = async (): Promise<unknown> => {
      if (this.#stopped !== undefined) throw new HttpError(409, 'the test server is stopped');
      return action.run(new Fields(given, action.fields, () => routeText(route)), {
        ...this.#state,
        faults,
        client: () => {
          client ??= nodes.client();
          return client;
        },
        reset: (more) => {
          this.#resets++;
          faults.remove();
          return reset(this.#state, more.topics.length === 0 ? [this.#seed] : [this.#seed, more]);
        },
      });
    };
    try {
      const result = await (action.isExclusive ? this.#exclusive.run(run) : run());
      return result instanceof JsonText ? result.text : JSON.stringify(result ?? {});
    } catch (error) {
      if (error instanceof InputError) throw new HttpError(400, error.message);
      if (!(error instanceof KafkaError)) throw error;
      throw new HttpError(error.is(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION) ? 404 : 409, error.message);
    } finally {
      client?.close();
    }
  }

  /** Further calls wait for the first. */
  stop(): Promise<void> {
    this.#faults.remove();
    this.#state.gate.release();
    this.#http?.close();
    this.#stopped ??= this.nodes.close();
    return this.#stopped;
  }

  #consoleUrl(): string {
    const url = consoleUrlOf(this.nodes.server);
    if (url === undefined) throw new HttpError(404, 'the console and the schema registry are switched off');
    return url;
  }
}

export function consoleUrlOf(server: Server): string | undefined {
  return urlOf(server, server.webPort, server.isWebEncrypted);
}

export function urlOf(
  { kafka: { address } }: Server,
  port: number | undefined,
  isEncrypted: boolean,
): string | undefined {
  const host = address === '::' || address === '0.0.0.0' ? 'localhost' : address;
  return port === undefined ? undefined : `${isEncrypted ? 'https' : 'http'}://${formatAddress(host, port)}`;
}

/** The settings of the seed become those of the start, so that it can have any. Throws InputError and ConfigError. */
async function resolveSeed({ seed: given, nodes, kafkaLimits = false, options }: TestModeOptions) {
  const own = serverOptions({ settings: options.settings ?? {} });
  if (own.settings.has('seed.file'))
    throw new ConfigError('Name the seed with --seed or the option seed, not as a setting.');
  const seed = withListedTopics(given ?? EMPTY_SEED, own);
  const settings = testSettings(seed, nodes, options, kafkaLimits);
  for (const { name, value, place } of seed.settings) {
    try {
      assign(name, value, name, (spelled) => spelled);
    } catch (error) {
      throw new InputError(`${place}: ${(error as Error).message}`);
    }
    settings[name] = value;
  }
  // A seed that was written for three nodes also works on one.
  const topics = seed.topics.map((topic) => ({
    ...topic,
    replicationFactor: topic.replicationFactor && Math.min(topic.replicationFactor, nodes ?? 1),
  }));
  return { seed: { ...seed, topics, settings: [] }, settings };
}

/** Without ports of their own, the first node takes that of the setting `listeners`. Throws ConfigError. */
function portsOf(count: number, given: readonly number[] | undefined, settings: Record<string, unknown>): number[] {
  if (given === undefined) return [Number(/^[^,]*:(\d+)\s*(,|$)/.exec(String(settings['listeners']))?.[1] ?? 0)];
  const [first = 0] = given;
  const ports = given.length === 1 ? Array.from({ length: count }, (_, index) => first && first + index) : [...given];
  const fixed = ports.filter((port) => port !== 0);
  const isValid = fixed.every((port) => Number.isInteger(port) && port > 0 && port <= PORT_MAX);
  if (isValid && ports.length === count && new Set(fixed).size === fixed.length) return ports;
  throw new ConfigError(
    `Invalid ports ${ports.join(', ')} for ${counted(count, 'node')}: name the first, or another one for each node, from 0 to ${PORT_MAX}.`,
  );
}

async function startNodes(create: () => Promise<TestNodes>): Promise<TestNodes> {
  for (let attempt = 1; ; attempt++) {
    const nodes = await create();
    try {
      await nodes.start(...nodes.ids);
      return nodes;
    } catch (error) {
      await nodes.close();
      const isTaken = ((error as Error).cause as NodeJS.ErrnoException | undefined)?.code === 'EADDRINUSE';
      if (!isTaken || attempt === START_ATTEMPTS) throw error;
    }
  }
}
