import {
  alterLink,
  createLink,
  type DescribedLink,
  deleteTopics,
  describeLinks,
  type KafkaClient,
  KafkaError,
  sendBatch,
} from '../../src/client/index.ts';
import { buildBatch, ErrorCode } from '../../src/protocol/index.ts';
import { KAFKA_PORT } from '../client/broker-connection.ts';
import { EVENTS, INVOICES, LATEST, ORDERS, ROUNDS } from '../client/topic-names.ts';
import { nodeIdsOf } from '../cluster/sim-cluster.ts';
import { hostOf } from '../cluster/sim-network.ts';
import { check } from '../run/violation.ts';
import type { HostEnvironment } from '../world/host.ts';
import type { LinkPlan, LinkStep } from './link-plan.ts';
import { LEDGERS } from './member.ts';

export const LINK = 'move';
const LOOK_MS = 200;
const QUIET_MS = 300;
/** The key and value of the records that are written to promoted topics. */
export const OWN = Buffer.from('written after the promotion');

/** Manages the link as a person would: watches its status, copies stopped topics again, and writes to promoted ones. */
export class Operator {
  status: DescribedLink | undefined;
  stepsDone = 0;
  /** The partitions that have accepted a record after their promotion. */
  readonly written = new Set<string>();
  private readonly plan: LinkPlan;
  private readonly environment: HostEnvironment;
  private readonly connect: () => KafkaClient;
  private isStopped = false;

  constructor(plan: LinkPlan, environment: HostEnvironment, connect: () => KafkaClient) {
    this.plan = plan;
    this.environment = environment;
    this.connect = connect;
  }

  async create(): Promise<void> {
    const { nodes, acceptsGaps, bytesPerSecond } = this.plan;
    const bootstrapServers = nodeIdsOf(nodes).map((id) => `${hostOf(id)}:${KAFKA_PORT}`);
    const topicPatterns = [EVENTS, ROUNDS, LATEST, ORDERS, INVOICES, LEDGERS[0]];
    await this.insist(
      (client) => createLink(client, LINK, { bootstrapServers, topicPatterns, acceptsGaps, bytesPerSecond }),
      ErrorCode.DUPLICATE_RESOURCE,
    );
  }

  async takeSteps(): Promise<void> {
    const startMs = this.environment.clock.monotonicMs();
    for (const step of this.plan.steps) {
      await this.sleep(startMs + step.atMs - this.environment.clock.monotonicMs());
      await this.take(step);
      this.stepsDone++;
    }
  }

  /** A step that the state of the link does not allow is left out. */
  take({ action, topic }: Omit<LinkStep, 'atMs'>, bytesPerSecond?: number): Promise<void> {
    const change = {
      quietMs: QUIET_MS,
      ...(topic && { topics: [topic] }),
      ...(bytesPerSecond !== undefined && { bytesPerSecond }),
    };
    return this.insist(
      (client) => alterLink(client, LINK, action, change),
      ErrorCode.INVALID_REQUEST,
      ErrorCode.RESOURCE_NOT_FOUND,
    );
  }

  async watch(): Promise<void> {
    while (!this.isStopped) {
      // A failover could overtake the deletion of a copy.
      const mayDelete = this.plan.steps.slice(this.stepsDone).every(({ action }) => action !== 'failover');
      this.status = await this.look();
      for (const topic of this.status.topics) await this.attend(topic, mayDelete);
      await this.sleep(LOOK_MS);
    }
  }

  async look(): Promise<DescribedLink> {
    let found: readonly DescribedLink[] = [];
    await this.insist(async (client) => {
      found = await describeLinks(client, [LINK]);
    });
    return found[0]!;
  }

  stop(): void {
    this.isStopped = true;
  }

  private async attend(
    { name, state, partitions }: DescribedLink['topics'][number],
    mayDelete: boolean,
  ): Promise<void> {
    const stopped = partitions.find((each) => each.state === 'stopped');
    if (stopped !== undefined) {
      check(
        this.mayStop(name, stopped.reason),
        'a link stops only at a loss',
        () => `${name}-${stopped.partition}: ${stopped.message}`,
      );
      if (mayDelete && (state === 'copying' || state === 'promoting'))
        await this.attempt((client) => deleteTopics(client, [name]));
    }
    for (const { partition } of state === 'promoted' ? partitions : []) {
      const key = `${name}-${partition}`;
      const batch = buildBatch([{ key: OWN, value: OWN, timestamp: this.environment.clock.wallMs() }]);
      if (
        !this.written.has(key) &&
        (await this.attempt((client) => sendBatch(client, { topic: name, partition }, batch)))
      )
        this.written.add(key);
    }
  }

  /** The source never loses committed records, so no partition may be found truncated. */
  private mayStop(topic: string, reason: string | null): boolean {
    const { faults, acceptsGaps } = this.plan;
    if (reason === 'recreated') return topic === ROUNDS;
    if (reason === 'tombstones') return topic === LATEST && !acceptsGaps;
    return reason === 'deleted' && !acceptsGaps && faults.some(({ kind }) => kind === 'delete-records');
  }

  private async insist(work: (client: KafkaClient) => Promise<unknown>, ...final: number[]): Promise<void> {
    while (!(await this.attempt(work, final))) await this.sleep(LOOK_MS);
  }

  /** Returns whether the work is done, or refused with one of the `final` errors. */
  private async attempt(
    work: (client: KafkaClient) => Promise<unknown>,
    final: readonly number[] = [],
  ): Promise<boolean> {
    const client = this.connect();
    try {
      await work(client);
      return true;
    } catch (error) {
      if (error instanceof TypeError) throw error;
      return error instanceof KafkaError && final.includes(error.code);
    } finally {
      client.close();
    }
  }

  private sleep(delayMs: number): Promise<void> {
    return new Promise((resolve) => this.environment.clock.setTimer(delayMs, resolve));
  }
}
