// Sequences of what the manual tells an operator to do with a cluster's store, with at most one mistake or fault.
// The property: every acknowledged record is delivered after the restore, or the report says that it may be lost.
// No report excuses a record that the source still has in an intact segment of its last point.
import assert from 'node:assert/strict';
import { commitOffsets, committedOffsets, createTopics, deleteRecordsBefore } from '../../src/client/index.ts';
import type { ClusterRestoreRequest, RestoreReport } from '../../src/cluster/index.ts';
import { drill, kindOf, readPoints } from '../../src/disaster-recovery/index.ts';
import { memoryStore } from '../../src/object-store/index.ts';
import { buildBatch, loadApi } from '../../src/protocol/index.ts';
import { type FindingKind, verdictOf } from '../../src/recovery-points/index.ts';
import { decodeManifest, parseObjectKey, type RemoteSegment } from '../../src/tiering/index.ts';
import { SimulatedStore } from '../object-store/simulated-store.ts';
import { Trace } from '../run/trace.ts';
import { type HostEnvironment, SimWorld } from '../world/host.ts';
import { SeededRandom } from '../world/random.ts';
import { FaultyStore } from './faulty-store.ts';
import { SimClient } from './sim-client.ts';
import { machinesOf, type Side, SimCluster, type Surroundings } from './sim-cluster.ts';
import { produce, readCommitted } from './sim-consumer.ts';
import { Stalls } from './stalls.ts';
import { reportOf, SOURCE_ADDRESS } from './store-copies.ts';

const MISHAPS = [
  'none',
  'rehearsal in the copy',
  'lost object',
  'changed byte',
  'failing read',
  'abandoned restore',
  'lost segment',
  'point chosen too late',
] as const;
const STEPS = [
  'write',
  'write',
  'trickle',
  'commit',
  'delete records',
  'restart',
  'drill',
  'copy',
  'rehearse',
] as const;
const SINGLE = { nodes: 1, loops: 1 };
const SHAPES = [SINGLE, { nodes: 3, loops: 1 }, { nodes: 1, loops: 2 }];
const [REHEARSAL_ID, MISHAP_ID, TARGET_ID, CLIENT_ID] = [4, 5, 6, 7];
const TOPICS = { events: 'delete', table: 'compact,delete' };
const PLACES = Object.keys(TOPICS).map((topic) => ({ topic, partition: 0 }));
/** After these, the manual tells the operator to repeat the restore. */
const REFUSALS = new Set<FindingKind | undefined>(['cluster not named', 'store denied', 'damaged segment']);
const RUN_US_MAX = 600_000_000;
const { signal } = new AbortController();

type Plan = ReturnType<typeof makeProcedure>;
type Store = { readonly bucket: SimulatedStore['bucket']; readonly faults: FaultyStore };

export function makeProcedure(seed: number) {
  const random = new SeededRandom(seed);
  const mishap = MISHAPS[seed % MISHAPS.length]!;
  const ways = {
    'rehearsal in the copy': ['from the copy'],
    // In its own store, a restore does not read every segment.
    'changed byte': ['from the store', 'from the copy'],
    'abandoned restore': ['in the store'],
    'point chosen too late': ['in the store'],
  }[mishap as string] ?? ['in the store', 'from the store', 'from the copy'];
  const steps = Array.from({ length: random.between(4, 9) }, () => random.pick(STEPS));
  return {
    seed,
    mishap,
    way: random.pick(ways),
    shape: random.pick(SHAPES),
    retentionMs: mishap === 'point chosen too late' ? 60_000 : random.pick([0, 10_000]),
    steps,
  };
}

/** Rejects if the property does not hold. */
export async function runProcedure(plan: Plan): Promise<void> {
  // Loaded before virtual time starts, because no promise within a run may wait for a file.
  for (const key of Array(100).keys()) await loadApi(key);
  const machines = [...machinesOf(1, plan.shape), REHEARSAL_ID, MISHAP_ID, TARGET_ID, CLIENT_ID];
  const world = new SimWorld(plan.seed, machines, { usualUs: 100, usMax: 2_000 });
  const nowMs = world.machine(CLIENT_ID).clock.wallMs();
  for (const machine of machines.map((id) => world.machine(id))) machine.jumpWallClock(nowMs - machine.clock.wallMs());
  const outcomes: unknown[] = [];
  const end = (error?: unknown): void => void outcomes.push(error);
  const trace = new Trace();
  const surroundings = {
    world,
    trace,
    stalls: new Stalls(world.scheduler, trace),
    onFailure: end,
    segmentBytes: 2_000,
  };
  world.start(CLIENT_ID, (environment) => new Operator(plan, surroundings, environment).run().then(end, end));
  while (outcomes.length === 0) {
    await world.runFor(200_000);
    assert.ok(world.scheduler.nowUs < RUN_US_MAX, 'the run does not end');
  }
  if (outcomes[0] !== undefined) throw outcomes[0];
}

class Operator {
  private readonly plan: Plan;
  private readonly surroundings: Surroundings;
  private readonly environment: HostEnvironment;
  private readonly random: SeededRandom;
  private readonly store: Store;
  /** At a second site. */
  private readonly copy: Store;
  private readonly production: Side;
  /** When each offset was acknowledged in both topics. */
  private readonly writtenMs: number[] = [];
  private readonly commits: { readonly offset: number; readonly timeMs: number }[] = [];
  private deletedTo = 0;
  private hasRehearsed = false;
  private changedKey = '';

  constructor(plan: Plan, surroundings: Surroundings, environment: HostEnvironment) {
    this.plan = plan;
    this.surroundings = surroundings;
    this.environment = environment;
    this.random = new SeededRandom(plan.seed, 1);
    this.store = this.newStore('production');
    this.copy = this.newStore('copy');
    this.production = this.newSide(1, this.store, this.store, plan.shape);
  }

  async run(): Promise<void> {
    const { plan, production, store, copy } = this;
    await production.cluster.start();
    for (const [name, policy] of Object.entries(TOPICS)) {
      const settings = {
        'remote.storage.enable': 'true',
        'cleanup.policy': policy,
        'file.delete.delay.ms': '0',
        'remote.copy.interval.ms': '1000',
      };
      await createTopics(production.client, [
        { name, partitions: 1, replicationFactor: -1, settings: Object.entries(settings) },
      ]);
    }
    await this.write(12, 300);
    if (plan.mishap === 'rehearsal in the copy') await this.rehearseInCopy();
    for (const step of plan.steps) await this.take(step);
    if (plan.way === 'from the copy') await this.copyStore();
    await this.write(2, 0);
    const clusterId = (await production.client.metadata([])).clusterId!;
    production.cluster.lose();
    const source = plan.way === 'from the copy' ? copy : store;
    await this.harm(source);
    const point = plan.mishap === 'point chosen too late' ? await this.restoreTooLate() : '';
    const intact = await this.intactSegments(source, clusterId, point);
    const target = this.newSide(TARGET_ID, plan.way === 'in the store' ? store : this.newStore('new'), source);
    const from = plan.way === 'in the store' ? '' : SOURCE_ADDRESS;
    const report = await this.restore(target, { from, point }).catch((error: unknown) => {
      assert.notEqual(plan.mishap, 'none', String(error));
      assert.ok(REFUSALS.has(kindOf(error)), String(error));
      return this.restore(target, { from, clusterId });
    });
    source.faults.failingRead = 0;
    await this.check(target, report, source === copy || /^(lost|changed) /.test(plan.mishap), intact);
  }

  /** Restores the newest state on nodes that keep no points, which then delete records. Returns an earlier point. */
  private async restoreTooLate(): Promise<string> {
    const point = (await this.checkPoints()).at(-2)!;
    const side = this.newSide(MISHAP_ID, this.store, this.store, SINGLE, 0);
    await this.restore(side, {});
    const after = this.writtenMs.length;
    await deleteRecordsBefore(
      side.client,
      PLACES.map((place) => ({ ...place, before: 0, after, records: after })),
    );
    await side.client.sleep(8_000);
    await this.checkPoints();
    side.cluster.lose();
    return point;
  }

  /** The usable segments of the point `id`, or with '' of the cluster's last one. */
  private async intactSegments({ bucket }: Store, clusterId: string, id: string): Promise<RemoteSegment[]> {
    const isIntact = (key: string): boolean => key !== this.changedKey && bucket.get(key) !== undefined;
    const still = memoryStore(this.environment.clock);
    for (const key of bucket.keys) if (key.startsWith(`clusters/${clusterId}/`)) await still.put(key, bucket.get(key)!);
    let keys: string[] = [];
    for await (const point of readPoints(still, () => {}))
      if (id === '' || point.id === id) keys = Array.from(point.parts, (part) => part.join(''));
    return keys
      .filter((key) => parseObjectKey(key) !== undefined && isIntact(key))
      .flatMap((key) => decodeManifest(bucket.get(key)!, key).segments)
      .filter(({ key }) => isIntact(key));
  }

  private async take(step: (typeof STEPS)[number]): Promise<void> {
    const { cluster, client } = this.production;
    const end = this.writtenMs.length;
    if (step === 'write') await this.write(8, 20);
    else if (step === 'trickle') await this.write(10, 1_100, 1);
    else if (step === 'copy') await this.copyStore();
    else if (step === 'rehearse') await this.rehearse();
    else if (step === 'commit') {
      await commitOffsets(client, 'readers', 'events', [{ partition: 0, after: end }]);
      this.commits.push({ offset: end, timeMs: client.clock.wallMs() });
    } else if (step === 'delete records') {
      const [before, after] = [this.deletedTo, this.random.between(this.deletedTo, end - 1)];
      this.deletedTo = after;
      await deleteRecordsBefore(
        client,
        PLACES.map((place) => ({ ...place, before, after, records: after - before })),
      );
    } else if (step === 'restart') {
      const nodeId = this.random.pick(cluster.nodeIds);
      cluster.kill(nodeId);
      await cluster.revive(nodeId);
      await client.sleep(4_000);
    } else {
      const steps = drill(
        this.readOnly(this.store, CLIENT_ID),
        { clusterId: '', point: '', schemaTopic: '_schemas' },
        signal,
      );
      const [report] = await Promise.all([reportOf(steps), this.write(4, 20)]);
      assert.equal(verdictOf(report.findings), 'complete', report.notes.join('\n'));
    }
  }

  private async write(count: number, pauseMs: number, bytes = 400): Promise<void> {
    const { client } = this.production;
    for (let done = 0; done < count; done++) {
      const record = {
        key: Buffer.from(`k${this.writtenMs.length}`),
        value: Buffer.alloc(bytes),
        timestamp: client.clock.wallMs(),
      };
      for (const place of PLACES)
        assert.equal(await produce(client, place, buildBatch([record])), this.writtenMs.length);
      this.writtenMs.push(client.clock.wallMs());
      await client.sleep(pauseMs);
      await this.checkPoints();
    }
  }

  /** At any moment, each point in the store has all its parts. Returns their ids. */
  private async checkPoints(): Promise<string[]> {
    const objects = new Map(this.store.bucket.keys.map((key) => [key, this.store.bucket.get(key)!]));
    const still = memoryStore(this.environment.clock);
    for (const [key, body] of objects) if (key.startsWith('clusters/')) await still.put(key, body);
    const ids: string[] = [];
    for await (const { id, parts } of readPoints(still, assert.fail)) {
      for (const key of Array.from(parts, (part) => part.join(''))) {
        assert.ok(objects.has(key), `the point ${id} lacks ${key}`);
        const segments = parseObjectKey(key) === undefined ? [] : decodeManifest(objects.get(key)!, key).segments;
        for (const segment of segments) assert.ok(objects.has(segment.key), `the point ${id} lacks ${segment.key}`);
      }
      ids.push(id);
    }
    return ids;
  }

  /** As `aws s3 sync` does: in key order, while production goes on. */
  private async copyStore(): Promise<void> {
    const { bucket } = this.store;
    for (
      let key = bucket.keys.toSorted()[0];
      key !== undefined;
      key = bucket.keys.toSorted().find((each) => each > key!)
    ) {
      this.copy.bucket.store(key, bucket.get(key)!, 0);
      if (this.random.permille(50)) await this.write(2, 600);
    }
  }

  /** Restores a kept point of the living store on a node with a store of its own. */
  private async rehearse(): Promise<void> {
    if (this.hasRehearsed || this.plan.retentionMs === 0) return;
    this.hasRehearsed = true;
    const side = this.newSide(REHEARSAL_ID, this.newStore('rehearsal'), this.store);
    await side.cluster.start();
    const point = (await this.checkPoints()).at(-3)!;
    const [report] = await Promise.all([this.restore(side, { from: SOURCE_ADDRESS, point }), this.write(4, 100)]);
    await this.check(side, report, false);
    side.cluster.lose();
  }

  private async rehearseInCopy(): Promise<void> {
    await this.copyStore();
    const side = this.newSide(MISHAP_ID, this.copy, this.copy);
    await this.restore(side, {});
    await produce(
      side.client,
      PLACES[0]!,
      buildBatch([{ key: Buffer.from('test'), value: null, timestamp: side.client.clock.wallMs() }]),
    );
    await this.write(4, 800);
    side.cluster.lose();
  }

  private async harm({ bucket, faults }: Store): Promise<void> {
    const { plan, random, surroundings } = this;
    await this.production.client.sleep(100);
    const key = random.pick(
      bucket.keys.filter((each) => plan.mishap !== 'lost segment' || /events.*segments/.test(each)),
    );
    if (plan.mishap === 'changed byte') this.changedKey = key;
    const body = Buffer.from(bucket.get(key)!);
    body[body.length >> 1]! ^= 1;
    if (/^(lost|changed) /.test(plan.mishap)) bucket.remove(key, surroundings.world.scheduler.nowUs);
    if (plan.mishap === 'changed byte') bucket.store(key, body, surroundings.world.scheduler.nowUs);
    if (plan.mishap === 'failing read') faults.failingRead = random.between(1, 20);
    if (plan.mishap !== 'abandoned restore') return;
    const side = this.newSide(MISHAP_ID, this.store, this.store);
    let marks = 0;
    faults.watch(({ kind, key, machineId }) => {
      // The restore fails to record its end, and its cluster uploads and deletes for a while.
      if (kind === 'put' && key.includes('left-out')) marks++;
      if (kind === 'put' && machineId === MISHAP_ID && marks > 0 && key.includes('/successors/'))
        throw new Error('abandoned');
    });
    await assert.rejects(this.restore(side, {}), /abandoned/);
    await side.client.sleep(6_000);
    side.cluster.lose();
  }

  private async restore({ cluster }: Side, request: Partial<ClusterRestoreRequest>): Promise<RestoreReport> {
    if (!cluster.isStarted) await cluster.start();
    return reportOf(
      cluster.recoveries[0]!.restoreCluster({ from: '', clusterId: '', dryRun: false, ...request }, signal),
    );
  }

  private async check(
    { client }: Side,
    report: RestoreReport,
    mayBeDamaged: boolean,
    intact: readonly RemoteSegment[] = [],
  ): Promise<void> {
    const isComplete = verdictOf(report.findings) === 'complete';
    const text = JSON.stringify(report);
    assert.ok(isComplete || mayBeDamaged, text);
    for (const place of PLACES) {
      const row = report.partitions.find(({ topic }) => topic === place.topic)!;
      const seen = await readCommitted(client, place, 1 << 20);
      for (const { key, offset } of seen) assert.equal(key, `k${offset}`, text);
      for (const [offset, timeMs] of this.writtenMs.entries()) {
        if (offset < this.deletedTo || seen.some((each) => each.offset === offset)) continue;
        const stored = intact.find(
          (each) =>
            parseObjectKey(each.key)!.id.topic === place.topic && offset >= each.baseOffset && offset < each.nextOffset,
        );
        assert.ok(stored === undefined, `${place.topic} lacks offset ${offset}, which is in ${stored?.key}: ${text}`);
        const isNamed =
          offset < row.endOffset
            ? !isComplete && row.lostRanges?.some(([from, to]) => offset >= from && offset < to)
            : offset < row.lastKnownEnd ||
              timeMs >= report.pointMs ||
              report.findings.some(({ kind }) => kind === 'watermarks missing');
        assert.ok(isNamed, `${place.topic} lacks offset ${offset}: ${text}`);
      }
    }
    const promised = this.commits.findLast(({ timeMs }) => timeMs < report.pointMs - 1_000)?.offset ?? -1;
    const [found] = await committedOffsets(client, 'readers');
    assert.ok(!isComplete || (found?.committed ?? -1) >= promised, `the group is not at ${promised}: ${text}`);
  }

  private readOnly({ faults }: Store, machineId: number) {
    const refuse = (): never => {
      const error = new Error('a store that is only a source is changed');
      this.surroundings.onFailure(error);
      throw error;
    };
    return {
      ...faults.connect(this.surroundings.world.machine(machineId)),
      put: refuse,
      upload: refuse,
      copy: refuse,
      remove: refuse,
    };
  }

  private newStore(name: string): Store {
    const { world, trace, stalls } = this.surroundings;
    const store = new SimulatedStore(world.scheduler, new SeededRandom(this.random.bits()), trace);
    return { bucket: store.bucket, faults: new FaultyStore(store, name, stalls) };
  }

  private newSide(
    firstId: number,
    own: Store,
    other: Store,
    shape = SINGLE,
    retentionMs = this.plan.retentionMs,
  ): Side {
    const settings = {
      'recovery.point.retention.ms': retentionMs,
      'remote.log.manager.orphan.search.interval.ms': 1_000,
    };
    const cluster = new SimCluster(this.surroundings, firstId, shape, settings, {
      own: (machine) => own.faults.connect(machine),
      other: (machine) => this.readOnly(other, machine.id),
    });
    return { cluster, client: new SimClient(this.environment, cluster.nodeIds) };
  }
}
