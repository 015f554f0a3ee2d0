import type { Clock } from '../../src/base/index.ts';
import {
  type BrokerAddress,
  BrokerUnavailableError,
  KafkaClient,
  type KafkaConnection,
  KafkaError,
} from '../../src/client/index.ts';
import { ErrorCode, errorInfo } from '../../src/protocol/index.ts';
import { KAFKA_PORT } from '../client/broker-connection.ts';
import { simulatedBrokers } from '../client/simulated-brokers.ts';
import { hostOf } from '../cluster/sim-network.ts';
import type { HostEnvironment } from '../world/host.ts';

const PATIENCE_MS = 15_000;
const RETRY_MS = 50;

/** The client of the commands, on a simulated machine. */
export class SimClient extends KafkaClient {
  override readonly clock: Clock;
  readonly environment: HostEnvironment;
  private readonly nodeIds: readonly number[];
  private readonly open = new Map<string, Promise<KafkaConnection>>();
  private attempts = 0;

  constructor(environment: HostEnvironment, nodeIds: readonly number[]) {
    super([]);
    this.clock = environment.clock;
    this.environment = environment;
    this.nodeIds = nodeIds;
  }

  sleep(delayMs: number): Promise<void> {
    return new Promise((resolve) => this.environment.clock.setTimer(delayMs, resolve));
  }

  override close(): void {
    for (const opening of this.open.values()) opening.then((each) => each.close()).catch(() => {});
    this.open.clear();
  }

  override async broker({ host }: BrokerAddress): Promise<KafkaConnection> {
    const known = await this.open.get(host)?.catch(() => undefined);
    if (known?.isOpen === true) return known;
    const opening = simulatedBrokers(this.environment)({ host });
    this.open.set(host, opening);
    return opening;
  }

  override async anyBroker(): Promise<KafkaConnection> {
    const nodeId = this.nodeIds[this.attempts % this.nodeIds.length]!;
    return this.broker({ host: hostOf(nodeId), port: KAFKA_PORT }).catch((error: unknown) => {
      this.attempts++;
      throw error;
    });
  }

  override async retry<Result>(work: () => Promise<Result>, patienceMs = PATIENCE_MS): Promise<Result> {
    const { clock } = this.environment;
    const deadlineMs = clock.monotonicMs() + patienceMs;
    for (;;) {
      try {
        return await work();
      } catch (error) {
        if (!isPassing(error) || clock.monotonicMs() > deadlineMs) throw error;
        await this.sleep(RETRY_MS);
      }
    }
  }
}

/** As for the commands, a topic that a broker does not know is one that does not exist. */
function isPassing(error: unknown): boolean {
  if (!(error instanceof KafkaError)) return error instanceof BrokerUnavailableError;
  const isUnknown = error.is(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION, ErrorCode.UNKNOWN_TOPIC_ID);
  return !isUnknown && errorInfo.get(error.code)?.retriable === true;
}
