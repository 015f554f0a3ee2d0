// Seeded sequences of what the migration guide tells people to do, with at most one mistake or fault. The application
// must get every acknowledged record, if the operator follows what the commands say.
import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { SeededRandom } from '../../sim/world/random.ts';
import { committedOffsets, deleteGroup, sendRecords } from '../../src/client/index.ts';
import { GroupSync } from '../../src/links/sync/group-sync.ts';
import { consumerGroupHeartbeatApi } from '../../src/protocol/generated/consumer-group-heartbeat.ts';
import { offsetCommitApi } from '../../src/protocol/generated/offset-commit.ts';
import { ErrorCode } from '../../src/protocol/index.ts';
import { eventually } from '../support/patience.ts';
import { changeResponses, linkedPair, type Side } from './linked-pair.ts';

const SEEDS = Number(process.env['LINK_PROCEDURES'] ?? 21);
const GROUP = 'billing';
/** The second topic has no records at first, so the group has no commit there. */
const TOPICS = ['orders', 'refunds'] as const;
const MISHAPS = [
  'no mishap',
  'a trial while the group rests',
  'a trial without membership',
  'a trial whose offset expires',
  'a source that refuses groups',
  'a source that is switched off',
  'a forgotten producer',
] as const;
const PROMOTE = 'link promote move --quiet-seconds 0';

async function recordsOf(side: Side, topic: string): Promise<{ offset: number; value: string }[]> {
  const { stdout } = await side.done(`consume ${topic} --format json`);
  return stdout.split('\n').flatMap((line) => (line === '' ? [] : [JSON.parse(line)]));
}

/** A consumer with the defaults of librdkafka: it commits only where it has read, and otherwise begins at the end. */
class Consumer {
  readonly positions = new Map<string, number>();
  readonly side: Side;
  readonly #member = { groupId: GROUP, memberId: 'AAAAAAAAAAAAAAAAAAAAAQ' };
  #epoch = 0;

  constructor(side: Side) {
    this.side = side;
  }

  async join(): Promise<boolean> {
    const subscription = { subscribedTopicNames: TOPICS, topicPartitions: [], rebalanceTimeoutMs: 60_000 };
    const request = { ...this.#member, ...subscription, memberEpoch: 0 };
    const { errorCode, memberEpoch } = await (await this.#coordinator()).ask(consumerGroupHeartbeatApi, request);
    if (errorCode !== ErrorCode.NONE) return false;
    this.#epoch = memberEpoch;
    const offsets = await committedOffsets(this.side.client, GROUP);
    for (const topic of TOPICS) {
      const records = await recordsOf(this.side, topic);
      const committed = offsets.find((each) => each.topic === topic)?.committed ?? -1;
      const isInRange = committed >= (records[0]?.offset ?? 0);
      this.positions.set(topic, isInRange ? committed : (records.at(-1)?.offset ?? -1) + 1);
    }
    return true;
  }

  /** Reads up to `count` records of each topic. */
  async read(count: number): Promise<string[]> {
    const values: string[] = [];
    for (const [name, position] of this.positions) {
      const records = (await recordsOf(this.side, name)).filter(({ offset }) => offset >= position).slice(0, count);
      if (records.length === 0) continue;
      const committedOffset = records.at(-1)!.offset + 1;
      const topics = [{ name, partitions: [{ partitionIndex: 0, committedOffset, committedMetadata: '' }] }];
      const request = { ...this.#member, generationIdOrMemberEpoch: this.#epoch, topics };
      const response = await (await this.#coordinator()).ask(offsetCommitApi, request, 9);
      assert.equal(response.topics[0]!.partitions[0]!.errorCode, ErrorCode.NONE);
      this.positions.set(name, committedOffset);
      values.push(...records.map(({ value }) => value));
    }
    return values;
  }

  async leave(): Promise<void> {
    await (await this.#coordinator()).ask(consumerGroupHeartbeatApi, { ...this.#member, memberEpoch: -1 });
  }

  #coordinator() {
    return this.side.client.retry(() => this.side.client.coordinator(GROUP));
  }
}

class Migration {
  readonly steps: string[] = [];
  /** The acknowledged records that the application has yet to get. */
  readonly #owed = new Set<string>();
  readonly #t: TestContext;
  readonly #pair: Awaited<ReturnType<typeof linkedPair>>;
  readonly #random: SeededRandom;
  readonly #mishap: (typeof MISHAPS)[number];
  /** Each mishap meets a group that moves last, without a commit in the second topic. Chance alone rarely gives that. */
  readonly #movesLast: boolean;
  #producers: Side;
  #consumer: Consumer | undefined;
  #hasTrial = false;
  #written = 0;

  constructor(t: TestContext, pair: Awaited<ReturnType<typeof linkedPair>>, seed: number) {
    this.#t = t;
    this.#pair = pair;
    this.#random = new SeededRandom(seed, 0);
    this.#mishap = MISHAPS[seed % MISHAPS.length]!;
    this.#movesLast = seed <= MISHAPS.length;
    this.#producers = pair.source;
  }

  async run(): Promise<void> {
    const [{ source, here }, random, mishap] = [this.#pair, this.#random, this.#mishap];
    for (const topic of TOPICS) await source.topic(topic);
    await this.#start(source);
    await this.#write('orders', 20);
    await this.#read(2);
    await this.#pair.create();
    await this.#work();
    await here.done('link verify move');
    if (mishap.startsWith('a trial')) await this.#trial();
    if (this.#consumer !== undefined && random.permille(400) && !this.#movesLast) await this.#start(here);
    await this.#work();
    await this.#promote();
    if (this.#consumer !== undefined) await this.#write('refunds', 2);
    if (mishap === 'a forgotten producer') await this.#write('orders', 1, source);
    await this.#work();
    await this.#stop();
    if (mishap === 'a source that is switched off') await this.#pair.sourceServer.stop();
    if (mishap === 'a source that refuses groups')
      changeResponses(this.#t, source, (api, _, response) => {
        if (api === 'OffsetFetch')
          Object.assign(response as object, { errorCode: ErrorCode.GROUP_AUTHORIZATION_FAILED });
      });
    await this.#start(here);
    await this.#work();
    if (mishap === 'a forgotten producer') await here.reports(/^late-writes orders/);
    if (mishap === 'a forgotten producer' || (!mishap.startsWith('a source') && random.permille(700)))
      await this.#goBack();
    await this.#read(Number.POSITIVE_INFINITY);
    assert.deepEqual([...this.#owed], []);
  }

  /** Leaves a commit wherever the application has records, since it would otherwise skip them at any restart. */
  async #work(): Promise<void> {
    await this.#write('orders', this.#random.between(1, 3));
    if (this.#consumer === undefined) return;
    if (this.#random.permille(200) && !this.#movesLast) await this.#write('refunds', 3);
    if (this.#producers === this.#pair.source && this.#consumer.side === this.#pair.here)
      await this.#pair.here.done('link verify move');
    await this.#read(this.#random.between(1, 2));
  }

  async #trial(): Promise<void> {
    const { source, here } = this.#pair;
    this.#hasTrial = true;
    this.steps.push('trial');
    if (this.#mishap === 'a trial while the group rests') {
      await this.#stop();
      const guest = new Consumer(here);
      await eventually(() => guest.join(), 'the trial');
      await guest.read(9);
      await guest.leave();
      if (this.#random.permille(500)) return;
      await this.#start(source);
    } else if (this.#mishap === 'a trial without membership') {
      await here.commit(GROUP, 'orders', 18);
    } else {
      await here.commit(GROUP, 'orders', 1);
      await source.done('topic delete-records orders --before-offset 2 --yes');
    }
    await this.#read(1);
    const rounds = this.#t.mock.method(GroupSync.prototype, 'run');
    await eventually(() => rounds.mock.callCount() > 1, 'a whole round of the sync');
  }

  async #promote(): Promise<void> {
    const { here } = this.#pair;
    this.steps.push('promote');
    const { code, stderr } = await here.run(PROMOTE);
    if (code !== 0) assert.match(stderr, /the group billing: /);
    if (code !== 0 || (this.#hasTrial && /count as moved.*billing/.test(stderr))) await this.#deleteTrial();
    if (code !== 0) await here.done(PROMOTE);
    this.#producers = here;
  }

  async #deleteTrial(): Promise<void> {
    assert.ok(this.#hasTrial, 'a migration without a trial needs no further step');
    this.steps.push('delete the group');
    await deleteGroup(this.#pair.here.client, GROUP);
    this.#hasTrial = false;
  }

  async #goBack(): Promise<void> {
    const { source, here } = this.#pair;
    await this.#stop();
    if (this.#random.permille(500)) {
      this.steps.push('reset');
      await here.done(`group reset-offsets ${GROUP} --topic orders --to-offset 2`);
      for (const { offset, value } of await recordsOf(here, 'orders')) if (offset >= 2) this.#owed.add(value);
    }
    for (let runs = this.#random.between(1, 2); runs > 0; runs--) {
      this.steps.push('return');
      await here.done('link return move --yes');
    }
    this.#producers = source;
    await this.#start(source);
    await this.#work();
  }

  async #start(side: Side): Promise<void> {
    const { here } = this.#pair;
    await this.#stop();
    this.steps.push(side === here ? 'start here' : 'start at the source');
    const consumer = new Consumer(side);
    await eventually(async () => {
      if (await consumer.join()) return true;
      if (this.#hasTrial && (await here.problems()).some((each) => /^held .*Delete the group here/.test(each)))
        await this.#deleteTrial();
      return false;
    }, 'the start of the application');
    this.#consumer = consumer;
  }

  async #stop(): Promise<void> {
    await this.#consumer?.leave();
    this.#consumer = undefined;
  }

  async #write(topic: string, count: number, { client } = this.#producers): Promise<void> {
    const values = Array.from({ length: count }, () => `${topic} ${this.#written++}`);
    const records = values.map((value) => ({ key: null, value: Buffer.from(value), timestamp: Date.now() }));
    await sendRecords(client, { topic, partition: 0 }, records);
    for (const value of values) this.#owed.add(value);
  }

  async #read(count: number): Promise<void> {
    for (const value of await this.#consumer!.read(count)) this.#owed.delete(value);
  }
}

for (let seed = 1; seed <= SEEDS; seed++)
  test(`a migration with ${MISHAPS[seed % MISHAPS.length]} delivers every record (seed ${seed})`, async (t) => {
    await using pair = await linkedPair();
    const migration = new Migration(t, pair, seed);
    await migration.run().catch((cause: unknown) => {
      throw new Error(`after: ${migration.steps.join(', ')}`, { cause });
    });
  });
