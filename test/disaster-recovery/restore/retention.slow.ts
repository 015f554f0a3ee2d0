import assert from 'node:assert/strict';
import { test } from 'node:test';
import { systemClock } from '../../../src/base/index.ts';
import {
  decodeMetadataSnapshot,
  encodeMetadataSnapshot,
} from '../../../src/disaster-recovery/format/metadata-snapshot.ts';
import { planCluster } from '../../../src/disaster-recovery/restore/plan-cluster.ts';
import { surveySource } from '../../../src/disaster-recovery/source/source-survey.ts';
import { MetadataState } from '../../../src/metadata/index.ts';
import { memoryStore, type ObjectStore } from '../../../src/object-store/index.ts';
import { keptRetention } from '../../../src/recovery-points/index.ts';
import { eventually } from '../../support/patience.ts';
import { withFolder } from '../../support/process.ts';
import { partitionOf, savedEnd, upload } from '../disasters.ts';
import { done, type LostCluster, run, startCluster } from '../lab.ts';

const TIERED = 'remote.storage.enable';
const DEFAULTS = {
  'cleanup.policy': 'delete',
  'retention.ms': '1000',
  'retention.bytes': '-1',
  'min.compaction.lag.ms': '0',
  'delete.retention.ms': '50',
};

async function ownSettings(cluster: LostCluster, topic: string): Promise<Record<string, string>> {
  const [{ configs }] = JSON.parse(await done(cluster, `topic describe ${topic} --json`));
  const { [TIERED]: _, ...others } = configs;
  return others;
}

async function metadataKeys(store: ObjectStore): Promise<string[]> {
  const keys: string[] = [];
  for await (const { key } of store.list('clusters/')) if (key.includes('/metadata/')) keys.push(key);
  return keys;
}

test('a restored topic gets the former defaults that keep more, and the former policy', () => {
  for (const [own, former, known] of [
    [{}, {}, {}],
    [{}, { 'retention.ms': '-1' }, { 'retention.ms': '-1' }],
    [{}, { 'retention.ms': '2000', 'retention.bytes': '5' }, { 'retention.ms': '2000' }],
    [{}, { 'retention.ms': '500' }, {}],
    [{ 'retention.ms': '1' }, { 'retention.ms': '-1' }, {}],
    [{}, { 'cleanup.policy': 'compact', 'retention.ms': '-1' }, { 'cleanup.policy': 'compact' }],
    [{ 'cleanup.policy': 'compact' }, { 'min.compaction.lag.ms': '9' }, { 'min.compaction.lag.ms': '9' }],
    [{}, { 'min.compaction.lag.ms': '9' }, {}],
  ] as const) {
    assert.deepEqual(keptRetention(own, { ...DEFAULTS, ...former }, DEFAULTS), { known, unknown: {} });
  }
});

test('unknown defaults delete nothing', () => {
  const [unlimited, noPolicy] = [{ 'retention.ms': '-1' }, { 'cleanup.policy': '' }];
  for (const [own, present, unknown] of [
    [{}, {}, unlimited],
    [unlimited, {}, {}],
    [unlimited, { 'retention.bytes': '5' }, { 'retention.bytes': '-1' }],
    [unlimited, { 'cleanup.policy': 'compact' }, noPolicy],
    [{ 'retention.ms': '5' }, {}, noPolicy],
    [{ 'retention.ms': '5', 'cleanup.policy': 'delete' }, {}, {}],
    [{ 'cleanup.policy': 'compact' }, {}, {}],
  ] as const) {
    assert.deepEqual(keptRetention(own, {}, { ...DEFAULTS, ...present }), { known: {}, unknown });
  }
  const bySize = { ...unlimited, 'retention.bytes': '100' };
  assert.deepEqual(
    [100, 101].map((bytes) => keptRetention(bySize, {}, DEFAULTS, bytes).unknown),
    [{}, noPolicy],
  );
});

test('a restored cluster keeps the static defaults in its topics, and the dynamic ones as defaults', async (t) => {
  const store = memoryStore();
  const settings = { 'log.retention.hours': -1, 'log.cleanup.policy': 'compact,delete' };
  const lost = await startCluster(t, store, { settings });
  await done(lost, 'config set broker: log.retention.bytes=9000000');
  await done(lost, `topic create events --config ${TIERED}=true`);
  await lost.stop();
  const cluster = await startCluster(t, store, { settings: { 'log.retention.bytes': 1 } });
  for (const line of ['cluster restore --dry-run', 'cluster restore']) {
    const { stdout, stderr } = await run(cluster, line);
    assert.match(stdout + stderr, /events gets retention.ms=-1 and cleanup.policy=compact,delete, as by the former/);
  }
  assert.deepEqual(await ownSettings(cluster, 'events'), { 'retention.ms': '-1', 'cleanup.policy': 'compact,delete' });
});

test('the defaults of every old and every new node count', async (t) => {
  const store = memoryStore();
  const hours = (...all: number[]) => all.map((each) => ({ 'log.retention.hours': each }));
  const lost = await startCluster(t, store, { nodes: 3, settingsOfNodes: hours(1, 2, 3) });
  await done(lost, 'topic create events');
  await eventually(async () => {
    const body = await store.get((await metadataKeys(store)).at(-1)!).catch(() => undefined);
    const copy = body && decodeMetadataSnapshot(body);
    return copy?.state.topic('events') !== undefined && copy.retentionDefaults?.['retention.ms'] === undefined;
  }, 'a copy that knows of the disagreement');
  await lost.stop();
  const settingsOfNodes = [{ 'log.retention.bytes': 1 }, { 'log.cleanup.policy': 'compact' }];
  const cluster = await startCluster(t, store, { nodes: 3, settingsOfNodes });
  await done(cluster, 'cluster restore');
  const kept = { 'retention.ms': '-1', 'retention.bytes': '-1', 'cleanup.policy': 'delete' };
  assert.deepEqual(await ownSettings(cluster, 'events'), kept);
});

test('topics keep their records if the store has no static defaults, until the user decides', async (t) => {
  const store = memoryStore();
  const lost = await startCluster(t, store, { settings: { 'log.cleanup.policy': 'compact' } });
  await done(lost, 'config set broker: log.retention.bytes=10');
  await done(lost, `topic create events --config ${TIERED}=true`);
  await done(lost, 'topic create empty');
  await done(lost, 'produce events --key k', 'one\n');
  await eventually(() => lost.servers[0]!.partitions.get('events', 0)!.status.remoteHead?.endOffset === 1, 'the copy');
  await lost.stop();
  for (const key of await metadataKeys(store)) {
    const { state } = decodeMetadataSnapshot(await store.get(key));
    await store.put(key, await encodeMetadataSnapshot([...state.snapshot()], systemClock));
  }
  const cluster = await startCluster(t, store);
  const { stdout, stderr } = await run(cluster, 'cluster restore');
  assert.deepEqual(await ownSettings(cluster, 'events'), { 'retention.ms': '-1', 'cleanup.policy': '' });
  assert.deepEqual(await ownSettings(cluster, 'empty'), { 'retention.ms': '-1' });
  assert.match(stdout + stderr, /default of cleanup.policy is not known/);
  const [, advice] = /events gets .*are not known.*"chronik (.*)" applies/.exec(stdout + stderr)!;
  await done(cluster, advice!);
  assert.deepEqual(await ownSettings(cluster, 'events'), {});
});

test('the limit in a manifest may be outdated, and deletes nothing', async (t) => {
  const store = memoryStore();
  const lost = await startCluster(t, store);
  await done(
    lost,
    `topic create events --config ${TIERED}=true --config cleanup.policy=delete --config retention.ms=3600000`,
  );
  await done(lost, 'produce events', 'one\n');
  await eventually(() => lost.servers[0]!.partitions.get('events', 0)!.status.remoteHead?.endOffset === 1, 'the copy');
  await done(lost, 'config set topic:events retention.ms=-1');
  await lost.stop();
  await store.remove(await metadataKeys(store));
  const cluster = await startCluster(t, store);
  assert.match((await run(cluster, 'cluster restore')).stderr, /^restored what is usable/m);
  assert.deepEqual(await ownSettings(cluster, 'events'), { 'retention.ms': '-1', 'cleanup.policy': 'delete' });
});

test('a topic from a backup keeps the defaults under which it was saved', (t) =>
  withFolder(async (folder) => {
    const settings = { 'log.retention.hours': 1_000, 'log.cleaner.min.compaction.lag.ms': 5_000 };
    const saved = await startCluster(t, memoryStore(), { settings });
    await done(saved, 'topic create events --config cleanup.policy=compact,delete');
    await done(saved, `backup events --to ${folder}`);
    await done(saved, `restore events --from ${folder} --as beside`);
    assert.deepEqual(await ownSettings(saved, 'beside'), { 'cleanup.policy': 'compact,delete' });
    const cluster = await startCluster(t, memoryStore());
    assert.match((await run(cluster, `restore events --from ${folder}`)).stderr, /events gets retention.ms=3600000000/);
    assert.deepEqual(await ownSettings(cluster, 'events'), {
      'cleanup.policy': 'compact,delete',
      'retention.ms': '3600000000',
      'min.compaction.lag.ms': '5000',
    });
  }));

test('a restore leaves the settings of a topic that its owner created without limits', (t) =>
  withFolder(async (folder) => {
    const settings = { 'log.cleanup.policy': 'compact', 'log.cleaner.min.compaction.lag.ms': 5_000 };
    const saved = await startCluster(t, memoryStore(), { settings });
    await done(saved, 'topic create events');
    await done(saved, `backup events --to ${folder}`);
    const cluster = await startCluster(t, memoryStore());
    const restoreInto = async (topic: string, own: Record<string, string>): Promise<Record<string, string>> => {
      const flags = Object.entries(own).map(([name, value]) => `--config ${name}=${value}`);
      await done(cluster, `topic create ${topic} ${flags.join(' ')}`);
      await done(cluster, `restore events --from ${folder} --as ${topic}`);
      return ownSettings(cluster, topic);
    };
    const unlimited = { 'retention.ms': '-1', 'retention.bytes': '-1' };
    for (const [topic, own] of [
      ['policy', { ...unlimited, 'cleanup.policy': 'delete' }],
      ['delay', { ...unlimited, 'min.compaction.lag.ms': '9000' }],
    ] as const) {
      assert.deepEqual(await restoreInto(topic, own), own);
    }
    const kept = { 'cleanup.policy': 'compact', 'min.compaction.lag.ms': '5000' };
    assert.deepEqual(await restoreInto('interrupted', { ...unlimited, ...kept }), kept);
  }));

test('a cluster restore keeps the records that a long outage has aged, and changes nothing after a short one', async (t) => {
  const store = memoryStore();
  const lost = await startCluster(t, store);
  const days = (count: number): number => count * 86_400_000;
  await done(lost, `topic create orders --partitions 1 --config ${TIERED}=true --config retention.ms=${days(7)}`);
  await done(lost, 'produce orders --format json', `{"value":"x","timestamp":${Date.now() - days(6.9)}}\n`);
  await upload(partitionOf(lost, 'orders'), 1);
  await savedEnd(store, 'orders', 0, 1);
  const { clusterId } = lost.servers[0]!.parts.node.metadata;
  await lost.stop();
  const survey = await surveySource(store, { clusterId, point: '', schemaTopic: '', damaged: new Map() });
  const target = { state: new MetadataState(), schemaTopic: '', defaults: DEFAULTS, otherRestores: 0 };
  const after = (count: number) => {
    const { topics, findings } = planCluster(survey, { ...target, nowMs: Date.now() + days(count) });
    const retentionMs = Number(topics.find(({ name }) => name === 'orders')!.configs.get('retention.ms'));
    return [Math.round(retentionMs / days(1)), findings.some(({ text }) => text.includes('lets them expire'))];
  };
  assert.deepEqual(
    [after(0.5), after(30)],
    [
      [7, false],
      [44, true],
    ],
  );
});
