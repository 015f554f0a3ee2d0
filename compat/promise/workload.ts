import { sendBatch } from '../../src/client/index.ts';
import { buildBatch, Compression, type RecordInput } from '../../src/protocol/index.ts';
import { expect, until } from '../../test/support/system/expect.ts';
import { readRecords } from './contents.ts';
import { metricsUrl } from './nodes.ts';
import {
  acquire,
  beginTransaction,
  endTransaction,
  PATIENCE_MS,
  sendInTransaction,
  type Transaction,
} from './requests.ts';
import type { Session } from './session.ts';

export const TOPICS = ['plain', 'payments', 'profiles', 'trimmed', 'again', 'large'];
const CENTURY_MS = 100 * 365 * 86_400_000;
/** With these, a round fills more than half a segment of the smallest size. */
const VALUE_BYTES = 16_000;
const ROUND_RECORDS = 36;

/** Writes the history that all kinds of archives share. A value begins with a label that says what becomes of it. */
export class Workload {
  readonly #session: Session;
  readonly #topicSettings: readonly string[];
  /** The transactions that get a record in each round. */
  readonly #long = new Map<string, Transaction & { sequence: number }>();
  #count = 0;

  constructor(session: Session, topicSettings: readonly string[] = []) {
    this.#session = session;
    this.#topicSettings = ['retention.ms=-1', `segment.ms=${CENTURY_MS}`, ...topicSettings];
  }

  async create(topic: string, partitions = 1, settings: readonly string[] = [], segmentMib = 1): Promise<void> {
    const all = [...this.#topicSettings, `segment.bytes=${segmentMib << 20}`, ...settings];
    await this.#session.chronik(`topic create ${topic} -p ${partitions} -c ${all.join(' -c ')}`);
  }

  /** Every seventh timestamp goes back, as those of several producers do. */
  record(label: string, bytes = VALUE_BYTES, key = `key-${this.#count}`): RecordInput {
    const count = this.#count++;
    return {
      key: Buffer.from(key),
      value: Buffer.alloc(bytes, `${label} ${count} `),
      timestamp: Date.now() - (count % 7 === 0 ? 500 : 0),
      headers: count % 5 === 0 ? [{ key: 'origin', value: Buffer.from('shop') }] : [],
    };
  }

  send(topic: string, records: readonly RecordInput[], partition = 0, compression?: Compression): Promise<number> {
    return sendBatch(this.#session.client, { topic, partition }, buildBatch(records, { compression }));
  }

  /** Fills the first segments, and waits for their compaction. `between` runs after each round. */
  async begin(between?: () => Promise<unknown>): Promise<void> {
    const session = this.#session;
    for (const topic of ['plain', 'payments']) await this.create(topic, 2);
    for (const topic of ['trimmed', 'again']) await this.create(topic);
    await this.create('large', 1, [], 6);
    const compacted = ['cleanup.policy=compact', 'min.cleanable.dirty.ratio=0', `delete.retention.ms=${CENTURY_MS}`];
    await this.create('profiles', 1, compacted);
    for (const label of ['outdated', 'kept'])
      for (let user = 0; user < 12; user++) await this.#profile(label, user, label === 'kept' && user % 3 === 0);
    for (const label of ['aborted', 'committed']) await this.#beginLong(label);
    for (let round = 0; round < 6; round++) {
      await this.#round();
      await this.send('again', [this.record('deleted')]);
      if (round === 3) {
        for (const [label, each] of this.#long) await endTransaction(session.client, each, label === 'committed');
        this.#long.clear();
      }
      await between?.();
    }
    await this.compacted();
    await session.chronik('topic delete again');
    await this.create('again');
    await this.send(
      'again',
      Array.from({ length: 10 }, () => this.record('kept', 20)),
    );
    await session.chronik('share-group reset jobs -t again --to-earliest');
    await acquire(session.client, 'jobs', 'again', [0, 1, 4, 5, 8]);
    await session.chronik('consume trimmed --group readers --max 120');
    await session.chronik('group reset-offsets billing -t plain --to-offset 7');
    // In the second segment, and in the middle of a batch.
    await session.chronik('topic delete-records trimmed --before-offset 100 --yes');
  }

  async compacted(): Promise<void> {
    await until(PATIENCE_MS, 'profiles is compacted', async () =>
      (await readRecords(this.#session, 'profiles')).every((record) => !record.includes('outdated')),
    );
  }

  /** Adds segments with a transaction that stays open, and keys that are not compacted yet. */
  async proceed(between?: () => Promise<unknown>): Promise<void> {
    // From here on, replicas that compact at different times would differ.
    await this.#session.chronik(`config set topic:profiles min.compaction.lag.ms=${CENTURY_MS}`);
    await this.#beginLong('open');
    for (let round = 0; round < 4; round++) {
      await this.#round();
      await this.#profile('kept', round, round % 2 === 1);
      await between?.();
    }
  }

  /** Writes what no checkpoint covers. `at`: the server whose metrics must confirm that. */
  async finish(at = 0): Promise<void> {
    await until(PATIENCE_MS, 'a batch is written directly after the last checkpoint', async () => {
      const before = await counters(at);
      await this.send('large', [this.record('kept', 200_000)]);
      for (const topic of ['plain', 'profiles', 'trimmed']) await this.send(topic, [this.record('last', 20)]);
      for (const label of ['aborted', 'committed']) await this.#short(label, 20);
      const after = await counters(at);
      expect(after.checkpoints > 2, 'no checkpoints were appended');
      return after.placed > before.placed && after.checkpoints === before.checkpoints;
    });
    await this.#session.chronik('topic delete-records trimmed --before-offset 110 --yes');
    await this.#session.chronik('group reset-offsets billing -t plain --to-offset 30');
  }

  async #round(): Promise<void> {
    for (const [label, each] of this.#long) await this.#pay(each, 0, each.sequence++, this.record(label));
    for (let batch = 0; batch < ROUND_RECORDS / 3; batch++) {
      for (const topic of ['plain', 'profiles', 'trimmed'])
        await this.send(topic, [this.record('kept'), this.record('kept'), this.record('kept')]);
      await this.#short(batch % 3 === 0 ? 'aborted' : 'committed', 3 * VALUE_BYTES);
    }
    for (const codec of Object.values(Compression)) await this.send('plain', [this.record('kept', 100)], 1, codec);
    for (let batch = 0; batch < 4; batch++) await this.send('large', [this.record('kept', 200_000)]);
  }

  async #profile(label: string, user: number, isTombstone: boolean): Promise<void> {
    const record = this.record(label, VALUE_BYTES, `user-${user}`);
    await this.send('profiles', [isTombstone ? { ...record, value: null } : record]);
  }

  async #beginLong(label: string): Promise<void> {
    this.#long.set(label, { ...(await beginTransaction(this.#session.client, `long-${label}`)), sequence: 0 });
  }

  async #short(label: string, bytes: number): Promise<void> {
    const transaction = await beginTransaction(this.#session.client, 'short');
    await this.#pay(transaction, 0, 0, this.record(label, bytes));
    await this.#pay(transaction, 1, 0, this.record(label, 20));
    await endTransaction(this.#session.client, transaction, label === 'committed');
  }

  #pay(transaction: Transaction, partition: number, sequence: number, record: RecordInput): Promise<void> {
    return sendInTransaction(this.#session.client, transaction, { topic: 'payments', partition }, sequence, record);
  }
}

async function counters(at: number): Promise<{ readonly placed: number; readonly checkpoints: number }> {
  const metrics = await (await fetch(`${metricsUrl(at)}/metrics`)).text();
  const value = (name: string): number => Number(new RegExp(`^chronik_${name}_total\\S* (.*)`, 'm').exec(metrics)![1]);
  return { placed: value('segment_placed_bytes'), checkpoints: value('wal_checkpoints') };
}
