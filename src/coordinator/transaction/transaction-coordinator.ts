import type { NodeRequests } from '../../api/index.ts';
import type { MetricFamily } from '../../base/index.ts';
import type { LiveConfig } from '../../config/index.ts';
import { type BrokerImage, transactionStateTopic } from '../../metadata/index.ts';
import { type CoordinatorDefinition, CoordinatorRuntime, type RuntimeOptions } from '../runtime/index.ts';
import {
  abortTimedOut,
  expireIds,
  resumeTransactions,
  TransactionCore,
  type TransactionEnvironment,
  type TransactionRecord,
  type TransactionSettings,
} from './core/index.ts';
import { MarkerSender } from './markers/marker-sender.ts';
import { transactionMetrics } from './metrics.ts';
import { ProducerIds } from './producer-ids.ts';
import { transactionCodec } from './record-codec.ts';

export interface TransactionCoordinatorOptions extends RuntimeOptions {
  readonly config: LiveConfig;
  readonly nodeRequests: NodeRequests;
}

/** Manages the transactional ids of this node. The files in `handlers/` handle its APIs. */
export class TransactionCoordinator {
  readonly runtime: CoordinatorRuntime<TransactionCore, TransactionRecord>;
  readonly producerIds: ProducerIds;
  readonly markers: MarkerSender;

  constructor(options: TransactionCoordinatorOptions) {
    const { clock, config, controller, logger } = options;
    this.producerIds = new ProducerIds(controller);
    this.markers = new MarkerSender(options);
    const environment: TransactionEnvironment = {
      settings: settingsOf(config),
      logger,
      monotonicMs: () => clock.monotonicMs() + (options.skippedMs?.() ?? 0),
      takeProducerId: () => this.producerIds.takeNow(),
      sendMarkers: (transaction, done) => this.markers.send(transaction, done),
    };
    this.runtime = new CoordinatorRuntime(transactionDefinition(config, environment), options);
  }

  /** See CoordinatorRuntime.find. */
  find(transactionalId: string): Promise<BrokerImage | undefined> {
    return this.runtime.find(transactionalId);
  }

  start(): void {
    this.runtime.start();
  }

  /** See CoordinatorRuntime.drain. */
  drain(): void {
    this.runtime.drain();
  }

  /** Fails all waiting requests with NOT_COORDINATOR and stops all timers. */
  stop(): void {
    this.runtime.stop();
  }

  /** The metrics of the coordinator, its transactions and their markers. */
  families(): readonly MetricFamily[] {
    return [...this.runtime.metrics.families(), ...transactionMetrics(this.runtime, this.markers)];
  }
}

function settingsOf(config: LiveConfig): TransactionSettings {
  return {
    get idExpirationMs() {
      return config.number('transactional.id.expiration.ms');
    },
    get timeoutMsMax() {
      return config.number('transaction.max.timeout.ms');
    },
  };
}

/** Describes the transaction coordinator to the runtime. */
function transactionDefinition(
  config: LiveConfig,
  environment: TransactionEnvironment,
): CoordinatorDefinition<TransactionCore, TransactionRecord> {
  return {
    name: 'transaction',
    topic: transactionStateTopic(config).name,
    contents: 'transactions',
    codec: transactionCodec,
    subjectOf: ({ transactionalId }) => `the transactional id ${transactionalId}`,
    newTopic: () => transactionStateTopic(config),
    appendTimeoutMs: () => config.number('request.timeout.ms'),
    newCore: (context) => new TransactionCore(context, environment),
    replay: (core, record) => core.apply(record),
    onLoaded: resumeTransactions,
    onUnloaded: (core, errorCode) => core.unload(errorCode),
    periodicTasks: [
      {
        intervalMs: () => config.number('transaction.abort.timed.out.transaction.cleanup.interval.ms'),
        run: abortTimedOut,
      },
      {
        intervalMs: () => config.number('transaction.remove.expired.transaction.cleanup.interval.ms'),
        run: expireIds,
      },
    ],
  };
}
