// Seeded weeks of nightly backups, changed settings, prunes and restores, with at most one mistake or fault. Every point
// that is kept must restore what the topic had at its run, except for what the restore reports as lost.
import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { SeededRandom } from '../../sim/world/random.ts';
import { BackupPoints, planPrune, prune, Transfer, verifyBackup } from '../../src/backup/index.ts';
import { memoryStore } from '../../src/object-store/index.ts';
import { keysOf, refuse } from '../disaster-recovery/disasters.ts';
import { done, startCluster } from '../disaster-recovery/lab.ts';
import { eventually } from '../support/patience.ts';
import { backupsOf, consumeRestored, removePoints } from './support.ts';

const SEEDS = Number(process.env['BACKUP_PROCEDURES'] ?? 20);
const NIGHTS = 5;
const DAILY_MAX = 3;
const MISHAPS = [
  'no mishap',
  'a mistaken compaction',
  'a compaction that is noticed a night later',
  'a damaged segment',
  'an interrupted run',
  'an interrupted prune',
  'a lost object',
  'a retired group',
  'a topic that is created again',
  'an upgrade from a release without points',
] as const;

type Cluster = Awaited<ReturnType<typeof startCluster>>;

/** The topic at the time of a run. */
interface Night {
  readonly point: string;
  /** Each as `offset=value`. */
  readonly records: readonly string[];
  readonly committed: number;
  readonly messageBytes: number;
}

class Week {
  readonly #store = memoryStore();
  readonly #cluster: Cluster;
  readonly #backups: ReturnType<typeof backupsOf>;
  readonly #common: { readonly parallel: number; readonly signal: AbortSignal };
  readonly #random: SeededRandom;
  readonly #mishap: (typeof MISHAPS)[number];
  /** What any run has saved of the present topic. */
  readonly #saved = new Set<string>();
  #nights: Night[] = [];
  #end = 0;
  #copies = 0;

  constructor(t: TestContext, cluster: Cluster, seed: number) {
    this.#cluster = cluster;
    this.#backups = backupsOf(t, cluster, this.#store, 'orders');
    this.#common = { parallel: 1, signal: t.signal };
    this.#random = new SeededRandom(seed, 0);
    this.#mishap = MISHAPS[seed % MISHAPS.length]!;
  }

  async run(): Promise<void> {
    const random = this.#random;
    await done(this.#cluster, 'topic create orders --partitions 1');
    const badDay = random.between(1, NIGHTS - 1);
    for (let day = 0; day < NIGHTS; day++) {
      await this.#day(day, day === badDay ? this.#mishap : 'no mishap');
      if (random.permille(300)) await this.#prune(random.between(1, 3));
    }
    if (this.#mishap === 'a lost object')
      await this.#store.remove([random.pick(await keysOf(this.#store, /segments|manifests/))]);
    if (this.#mishap === 'a damaged segment')
      await this.#store.put(random.pick((await keysOf(this.#store, /segments/)).slice(0, -1)), Buffer.from('?'));
    for (const night of this.#nights) await this.#check(night);
    // A prune after the mishap must leave what the last two points need.
    if (!this.#isDamaged) await this.#prune(2);
    for (const night of this.#nights.slice(0, 1)) await this.#check(night);
    await this.#restore(undefined, false, [...this.#saved]);
  }

  get #isDamaged(): boolean {
    return this.#mishap === 'a lost object' || this.#mishap === 'a damaged segment';
  }

  async #day(day: number, mishap: (typeof MISHAPS)[number]): Promise<void> {
    const [cluster, random, store] = [this.#cluster, this.#random, this.#store];
    if (mishap === 'a topic that is created again') {
      for (const line of ['topic delete orders', 'topic create orders --partitions 1']) await done(cluster, line);
      this.#saved.clear();
      this.#end = 0;
    }
    // A compaction can only harm the saved records that the topic still has.
    if (this.#end > 0 && random.permille(300) && !mishap.includes('compaction'))
      await done(cluster, `topic delete-records orders --before-offset ${this.#end} --yes`);
    if (mishap === 'a compaction that is noticed a night later') {
      await done(cluster, 'config set topic:orders cleanup.policy=compact');
      const { point } = await this.#backups.save({ groups: ['billing'] });
      this.#nights.push({ ...this.#nights.at(-1)!, point: point!, records: await this.#records('orders') });
    }
    for (let count = random.between(2, DAILY_MAX); count > 0; count--)
      await done(cluster, 'produce orders --key k', `day${day}-${this.#end++}\n`);
    const messageBytes = 500_000 + day;
    await done(cluster, `config set topic:orders max.message.bytes=${messageBytes}`);
    await done(cluster, 'group reset-offsets billing --topic orders --to-latest');
    if (mishap.includes('compaction')) {
      await done(cluster, 'config set topic:orders cleanup.policy=compact max.compaction.lag.ms=20');
      await eventually(async () => (await this.#records('orders')).length === 1, 'the compaction');
      await done(cluster, 'config set topic:orders cleanup.policy=delete');
    } else if (mishap === 'an interrupted run') {
      const allow = refuse(store, 'put', random.pick([/manifests/, /^groups/, /^points/]));
      await assert.rejects(this.#backups.save({ groups: ['billing'] }));
      allow();
      await this.#check(this.#nights.at(-1)!);
      await this.#prune(2);
    } else if (mishap === 'an interrupted prune') {
      await this.#prune(1, random.between(1, 5));
    } else if (mishap === 'an upgrade from a release without points') {
      await removePoints(store);
      this.#nights = [];
    }
    const retired = mishap === 'a retired group' ? ['retired'] : [];
    const { point, findings } = await this.#backups.save({ groups: ['billing', ...retired] });
    assert.equal(findings.length, retired.length);
    const records = await this.#records('orders');
    for (const record of records) this.#saved.add(record);
    this.#nights.push({ point: point!, records, committed: this.#end, messageBytes });
  }

  async #prune(keep: number, steps?: number): Promise<void> {
    const plan = await planPrune(this.#store, { ...this.#common, keep, keepDeleted: true });
    await prune({ ...plan, steps: plan.steps.slice(0, steps) }, this.#common.signal);
    assert.ok((await new BackupPoints(this.#store).ids()).length <= keep);
    this.#nights = this.#nights.slice(-keep);
  }

  async #check({ point, records, committed, messageBytes }: Night): Promise<void> {
    const restored = await this.#restore(point, true, records);
    if (restored.isDamaged) return;
    assert.match(await done(this.#cluster, `topic describe ${restored.as}`), new RegExp(`${messageBytes}`));
    assert.match(await done(this.#cluster, 'group describe billing'), new RegExp(`${restored.as} +0 +${committed} `));
  }

  async #restore(point: string | undefined, withoutDeleted: boolean, expected: readonly string[]) {
    const as = `copy-${this.#copies++}`;
    const attempt = () => this.#backups.restore({ point, as, withoutDeleted, groups: true });
    const first = await attempt();
    const { findings } = first.failed.some(({ error }) => error.includes('the next attempt')) ? await attempt() : first;
    const damage: string[] = [];
    const options = { ...this.#common, point, topics: null, transfer: new Transfer() };
    const checked = await verifyBackup(this.#store, { ...options, onDamage: (text) => damage.push(text) });
    damage.push(...checked.flatMap(({ error }) => error ?? []));
    if (!this.#isDamaged) assert.deepEqual([findings, damage], [[], []]);
    assert.ok(findings.length === 0 || damage.length > 0, 'a check finds the damage that a restore meets');
    const text = findings.map((each) => each.text).join();
    const [, from = 0, last = -1] = /lacks offsets (\d+) to (\d+)/.exec(text)?.map(Number) ?? [];
    const isIntact = (record: string): boolean =>
      Number.parseInt(record, 10) < from || Number.parseInt(record, 10) > last;
    // A segment has the records of one day. Only a lost manifest, or the only segment, can cost everything.
    const isAllLost = text.includes('/manifests/') || (text.includes('to its end') && expected.length <= DAILY_MAX);
    assert.ok(last - from < DAILY_MAX, text);
    assert.deepEqual(await this.#records(as), isAllLost ? [] : expected.filter(isIntact), text);
    return { as, isDamaged: findings.length > 0 };
  }

  async #records(topic: string): Promise<string[]> {
    return (await consumeRestored(this.#cluster, topic, '%o=%v,')).split(',').slice(0, -1);
  }
}

for (let seed = 1; seed <= SEEDS; seed++)
  test(`each point of a week with ${MISHAPS[seed % MISHAPS.length]} restores its night (seed ${seed})`, async (t) => {
    const settings = { 'log.cleaner.backoff.ms': 20, 'log.retention.check.interval.ms': 20 };
    await new Week(t, await startCluster(t, memoryStore(), { settings }), seed).run();
  });
