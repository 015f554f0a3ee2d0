import {
  changeSettings,
  commitOffsets,
  createTopics,
  deleteRecordsBefore,
  deleteTopics,
  KafkaError,
  openProducers,
  ResourceType,
  topicRefusal,
} from '../../src/client/index.ts';
import { buildBatch, ErrorCode } from '../../src/protocol/index.ts';
import type { Bounds, ModelPartition, ModelTopic, ModelTransaction } from './model.ts';
import { type Action, IDEMPOTENT, type RestorePlan } from './restore-plan.ts';
import type { SimClient } from './sim-client.ts';
import { boundsOf, produce } from './sim-consumer.ts';
import { SimProducer } from './sim-producer.ts';
import type { Stalls } from './stalls.ts';

export const GROUP = 'readers';
export const COPY_INTERVAL_MS = 1_000;
/** Until all event loops know of a change of the metadata. */
const SPREAD_MS = 300;
const CHURN_ROUNDS = 6;

type Step<Kind> = Extract<Action, { readonly kind: Kind }>;

/** Writes a history to the source cluster, one step at a time, and to the model. */
export class History {
  /** The present generation of each topic. */
  readonly topics = new Map<string, ModelTopic>();
  readonly producers: readonly SimProducer[];
  /** The producers that have started, and not stopped since. */
  readonly running = new Set<SimProducer>();
  private readonly client: SimClient;
  private readonly plan: RestorePlan;
  readonly stalls: Stalls;
  private readonly open = new Map<SimProducer, ModelTransaction>();
  private written = 0;

  constructor(client: SimClient, plan: RestorePlan, stalls: Stalls) {
    this.client = client;
    this.plan = plan;
    this.stalls = stalls;
    this.producers = Array.from({ length: IDEMPOTENT + 1 }, (_, at) => {
      return new SimProducer(client, at === IDEMPOTENT ? '' : `t${at}`, plan.transactionProtocol);
    });
  }

  bounds({ topic, partition }: ModelPartition): Promise<Bounds> {
    return boundsOf(this.client, { topic: topic.name, partition });
  }

  async create(name: string): Promise<void> {
    const { partitions, policies, copiesBy, defaults } = this.plan;
    const policy = policies[name]!;
    const settings = {
      'remote.storage.enable': true,
      ...(policy === defaults.source['log.cleanup.policy'] ? {} : { 'cleanup.policy': policy }),
      'local.retention.bytes': 1,
      'file.delete.delay.ms': 1_000,
      'delete.retention.ms': 200,
      'min.cleanable.dirty.ratio': 0.01,
      ...(copiesBy === 'interval' ? { 'remote.copy.interval.ms': COPY_INTERVAL_MS } : {}),
      ...(copiesBy === 'age' ? { 'segment.ms': 1_000 } : {}),
    };
    const entries = Object.entries(settings).map(([setting, value]) => [setting, String(value)] as const);
    const wanted = { name, partitions: partitions[name]!, replicationFactor: -1, settings: entries };
    const [result] = await createTopics(this.client, [wanted]);
    if (result!.errorCode !== ErrorCode.NONE) throw topicRefusal(result!);
    const topic: ModelTopic = { name, id: result!.topicId, partitions: [], policy, wasCompacted: policy !== 'delete' };
    for (let partition = 0; partition < wanted.partitions; partition++) {
      topic.partitions.push({ topic, partition, records: [], committed: undefined });
    }
    this.topics.set(name, topic);
    await this.client.sleep(SPREAD_MS);
  }

  async recreate(name: string): Promise<void> {
    // A coordinator writes its markers to the topic that has the name.
    await this.commitAll();
    await deleteTopics(this.client, [name]);
    for (const producer of this.producers) producer.forget(name);
    await this.create(name);
  }

  /** Before a time in which transactions would time out and their ids expire. The idempotent producer keeps running. */
  async stopTransactions(): Promise<void> {
    await this.commitAll();
    for (const producer of this.running) if (producer.isTransactional) this.running.delete(producer);
  }

  async write(step: Step<'write'>): Promise<void> {
    const partition = this.partitionOf(step);
    const place = { topic: step.topic, partition: partition.partition };
    const timestampMs = this.client.environment.clock.wallMs();
    const texts = step.keys.map((key) => {
      return { key: `k${Math.abs(key)}`, value: key < 0 ? null : `v${this.written++}${'.'.repeat(step.bytes)}` };
    });
    const records = texts.map(({ key, value }) => {
      return { key: Buffer.from(key), value: value === null ? null : Buffer.from(value), timestamp: timestampMs };
    });
    const producer = this.producers[step.producer];
    if (producer !== undefined && !this.running.has(producer)) {
      await producer.start();
      this.running.add(producer);
    }
    const baseOffset = await (producer?.send(place, records) ?? produce(this.client, place, buildBatch(records)));
    const transaction = producer?.isTransactional === true ? this.join(producer, partition) : undefined;
    for (const [at, text] of texts.entries()) {
      partition.records.push({ ...text, offset: baseOffset + at, timestampMs, transaction });
      transaction?.parts.get(partition)?.offsets.push(baseOffset + at);
    }
  }

  /** Returns when all markers are written. */
  async end(step: Step<'end'>): Promise<void> {
    const producer = this.producers[step.producer]!;
    const open = this.open.get(producer);
    if (open === undefined) return;
    const { producerId } = open;
    await producer.end(step.commits);
    this.open.delete(producer);
    open.outcome = step.commits ? 'committed' : 'aborted';
    for (const [partition, part] of open.parts) {
      const place = { topic: partition.topic.name, partition: partition.partition };
      for (;;) {
        const isOpen = (await openProducers(this.client, [place])).some((each) => each.producerId === producerId);
        // The marker counts for that list before it is committed.
        await this.client.sleep(isOpen ? 10 : 50);
        if (!isOpen) break;
      }
      part.markerOffset = (await this.bounds(partition)).highWatermark - 1;
    }
  }

  async deleteRecords(step: Step<'delete-records'>): Promise<void> {
    const partition = this.partitionOf(step);
    if (!partition.topic.policy.includes('delete')) return;
    const { startOffset: before, highWatermark } = await this.bounds(partition);
    const after = before + Math.floor(((highWatermark - before) * step.fraction) / 1_000);
    const deletion = { topic: step.topic, partition: partition.partition, before, after, records: after - before };
    if (after > before) await deleteRecordsBefore(this.client, [deletion]);
  }

  async commit(step: Step<'commit'>): Promise<void> {
    const partition = this.partitionOf(step);
    const after = Math.floor(((await this.bounds(partition)).highWatermark * step.fraction) / 1_000);
    await commitOffsets(this.client, GROUP, step.topic, [{ partition: partition.partition, after }]);
    partition.committed = after;
  }

  async churn({ topic, partition }: Step<'churn'>): Promise<void> {
    const bytes = Math.floor(0.6 * this.plan.segmentBytes);
    for (let round = 0; round < CHURN_ROUNDS; round++) {
      await this.write({ kind: 'write', topic, partition, producer: -1, keys: [0], bytes });
      await this.client.sleep(SPREAD_MS);
    }
  }

  /** `skip`: lets the copy interval pass. */
  async trickle(
    { topic, partition, producer, rounds, stallMs }: Step<'trickle'>,
    skip: () => Promise<void>,
  ): Promise<void> {
    const write = (by: number, bytes: number): Promise<void> =>
      this.write({ kind: 'write', topic, partition, producer: by, keys: [1], bytes });
    const large = this.plan.segmentBytes / 2;
    await this.commitAll();
    await write(-1, large);
    await skip();
    // One object gets the end of a segment and the start of the next, so that the small ones begin within a segment.
    await write(-1, 0);
    await write(-1, large);
    await skip();
    for (let round = 0; round < rounds; round++) {
      await write(producer, 0);
      await this.end({ kind: 'end', producer, commits: round % 3 === 2 });
      await skip();
    }
    await write(-1, large);
    this.stalls.expect({ of: 'segment-read', skips: 0, forMs: stallMs });
    await skip();
  }

  async expire(topic: string): Promise<void> {
    await this.set(topic, 'retention.ms', '1500');
    await this.client.sleep(700);
    await this.set(topic, 'retention.ms', undefined);
    // A copy of the metadata with the short retention would make a restored cluster delete records.
    await this.client.sleep(this.stalls.end() + 600);
  }

  async setPolicy({ topic, policy }: Step<'policy'>): Promise<void> {
    try {
      await this.set(topic, 'cleanup.policy', policy);
    } catch (error) {
      // A change that is refused loses nothing.
      if (error instanceof KafkaError && error.is(ErrorCode.INVALID_CONFIG)) return;
      throw error;
    }
    const model = this.topics.get(topic)!;
    model.policy = policy;
    model.wasCompacted ||= policy !== 'delete';
  }

  private async commitAll(): Promise<void> {
    for (const producer of this.producers.keys()) await this.end({ kind: 'end', producer, commits: true });
  }

  /** Makes the partition a part of the producer's transaction. */
  private join(producer: SimProducer, partition: ModelPartition): ModelTransaction {
    const { producerId } = producer.identity;
    const open = this.open.get(producer) ?? { producerId, outcome: 'open', parts: new Map() };
    this.open.set(producer, open);
    if (!open.parts.has(partition)) open.parts.set(partition, { offsets: [], markerOffset: Number.POSITIVE_INFINITY });
    return open;
  }

  private async set(resourceName: string, name: string, value: string | undefined): Promise<void> {
    const resource = { resourceType: ResourceType.Topic, resourceName };
    if (value === undefined) await changeSettings(this.client, resource, [], [name]);
    else await changeSettings(this.client, resource, [[name, value]], []);
    await this.client.sleep(SPREAD_MS);
  }

  private partitionOf({ topic, partition }: { readonly topic: string; readonly partition: number }): ModelPartition {
    const { partitions } = this.topics.get(topic)!;
    return partitions[partition % partitions.length]!;
  }
}
