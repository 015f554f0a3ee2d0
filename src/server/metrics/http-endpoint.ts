import type { Clock, Logger } from '../../base/index.ts';
import type { LiveConfig, ServerOptions } from '../../config/index.ts';
import { type HttpAccess, type HttpOptions, type HttpServer, startHttp } from '../../http/index.ts';
import { knownHostNames, tlsFilesVersion, tlsOptions } from '../../security/index.ts';
import type { hungParts } from '../health/hung-parts.ts';
import { checkNotServed } from '../node/port-check.ts';
import { METRICS_LISTENER, type MetricsPlan } from '../ports/port-plan.ts';
import { addressError } from '../start-error.ts';

/** Serves /health and /metrics, from early in the start until the node has stopped. */
export class HttpEndpoint {
  readonly #waitingFor: () => string;
  readonly #othersWaitFor: () => string | undefined;
  #server: HttpServer | undefined;
  #metrics: HttpOptions['metrics'] | undefined;
  #clients: ((instanceId: string | null) => object | undefined) | undefined;
  #logIn: HttpAccess['logIn'];
  #restartGate: HttpOptions['restartGate'];
  #hung: (() => ReturnType<typeof hungParts>) | undefined;
  #isEncrypted = false;
  #isStopping = false;

  /** `waitingFor` says why the node is not ready yet; `othersWaitFor` says why its other event loops are not. */
  constructor(waitingFor: () => string, othersWaitFor: () => string | undefined) {
    this.#waitingFor = waitingFor;
    this.#othersWaitFor = othersWaitFor;
  }

  /** Whether the port uses HTTPS. */
  get isEncrypted(): boolean {
    return this.#isEncrypted;
  }

  /** Returns the port, or undefined if it is switched off. Throws StartError and ConfigError. */
  async start(
    { advertised, metricsPort, settings }: ServerOptions,
    plan: MetricsPlan | undefined,
    config: LiveConfig,
    logger: Logger,
    clock: Clock,
  ): Promise<number | undefined> {
    if (metricsPort === null || plan === undefined) return undefined;
    const { host, needsLogin, passwordsOf } = plan;
    this.#isEncrypted = plan.isEncrypted;
    const tls = {
      options: () => tlsOptions(config, METRICS_LISTENER),
      version: () => tlsFilesVersion(config, METRICS_LISTENER),
    };
    // Check the TLS settings before binding, so that a wrong setting is not reported as an address error.
    if (this.#isEncrypted) tls.options();
    try {
      await checkNotServed(host, metricsPort);
      this.#server = await startHttp({
        host,
        port: metricsPort,
        access: {
          needsLogin,
          hostNames: knownHostNames(config, advertised.host),
          token: settings.get('metrics.token') || undefined,
          logIn: passwordsOf === undefined ? undefined : async (...login) => this.#logIn?.(...login) ?? 'later',
        },
        tls: this.#isEncrypted ? tls : undefined,
        metrics: (query) => this.#metrics?.(query),
        clients: (instanceId) => this.#clients?.(instanceId),
        notReady: () => this.notReady,
        // A restart does not mend a disk.
        isLive: () => this.#hung?.().loop === undefined,
        restartGate: (next) => this.#restartGate?.(next),
        logger,
        clock,
      });
    } catch (error) {
      throw addressError(error, 'metrics', host, metricsPort, '--metrics-port');
    }
    return this.#server.port;
  }

  /** Called when the node serves clients. */
  ready(
    metrics: HttpOptions['metrics'],
    clients: (instanceId: string | null) => object | undefined,
    logIn: HttpAccess['logIn'],
    restartGate: HttpOptions['restartGate'],
    hung: () => ReturnType<typeof hungParts>,
  ): void {
    this.#hung = hung;
    this.#restartGate = restartGate;
    this.#logIn = logIn;
    this.#metrics = metrics;
    this.#clients = clients;
  }

  /** Called when the node begins to stop. */
  stopping(): void {
    this.#isStopping = true;
    this.#metrics = undefined;
    this.#clients = undefined;
  }

  async close(): Promise<void> {
    await this.#server?.close();
  }

  /** Why the node does not serve clients, in a sentence; undefined if it does. */
  get notReady(): string | undefined {
    if (this.#isStopping) return 'the server is stopping';
    if (this.#hung === undefined) return this.#waitingFor();
    const { disk, loop } = this.#hung();
    return this.#othersWaitFor() ?? disk ?? loop;
  }
}
