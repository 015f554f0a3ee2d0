import assert from 'node:assert/strict';
import { test } from 'node:test';
import { findTieredTopics, lastPointWith } from '../../../src/disaster-recovery/index.ts';
import { memoryStore, ObjectStoreError, openObjectStore } from '../../../src/object-store/index.ts';
import { eventually } from '../../support/patience.ts';
import { withFolder } from '../../support/process.ts';
import { runInProcess } from '../../support/run-command.ts';
import { copiedTopic } from '../copied-topic.ts';
import { partitionOf, savedEnd, TIERED, upload } from '../disasters.ts';
import { done, run, startCluster } from '../lab.ts';

test('restore and topic attach do not take a deleted topic for the one that has its name now', (t) =>
  withFolder(async (folder) => {
    const store = await openObjectStore(`file://${folder}`);
    const cluster = await startCluster(t, store);
    await done(cluster, `topic create source --partitions 1 ${TIERED}`);
    await done(cluster, 'produce source', 'current\n');
    await upload(partitionOf(cluster, 'source'), 1);
    const remove = store.remove.bind(store);
    store.remove = (keys) => remove(keys.filter((key) => !key.startsWith('topics/')));
    for (const topic of ['gone', 'empty', 'older']) {
      await done(cluster, `topic create ${topic} --partitions 1 ${TIERED}`);
      await done(cluster, `produce ${topic}`, 'deleted\n');
      await upload(partitionOf(cluster, topic), 1);
      await done(cluster, `topic delete ${topic}`);
    }
    await done(cluster, `topic create empty --partitions 1 ${TIERED}`);
    // Its segment has the upload time of the source, which is before that of the deleted topic.
    await done(cluster, 'topic restore source --as older --to 1');
    await eventually(async () => {
      const copied = await copiedTopic(store, 'older');
      return copied?.id === partitionOf(cluster, 'older').topicId && !copied.configs.has('remote.source');
    }, 'the snapshot');
    await cluster.stop();

    const reader = await startCluster(t, memoryStore());
    const from = `--from file://${folder}`;
    for (const command of ['restore empty', 'topic attach empty']) {
      const { code, stderr } = await run(reader, `${command} ${from}`);
      assert.deepEqual([code, /nothing of the current topic empty/.test(stderr)], [1, true], stderr);
    }
    assert.match(
      (await run(reader, `restore empty --generation 1 ${from}`)).stderr,
      /offsets of a group may be missing/,
    );
    await done(reader, `restore empty --generation 1 --no-groups ${from}`);
    assert.equal(await done(reader, 'consume empty'), 'deleted\n');
    const { code, stderr } = await run(reader, `restore gone ${from}`);
    assert.deepEqual([code, /no recovery point has gone/.test(stderr)], [1, true], stderr);
    await done(reader, `restore older ${from}`);
    await done(reader, `topic attach attached --topic older ${from}`);
    for (const topic of ['older', 'attached']) assert.equal(await done(reader, `consume ${topic}`), 'current\n');
  }));

test('a topic of another cluster in the same store does not hide the topic of a lost one', (t) =>
  withFolder(async (folder) => {
    const store = await openObjectStore(`file://${folder}`);
    const lost = await startCluster(t, store);
    await done(lost, `topic create a --partitions 1 ${TIERED}`);
    await done(lost, 'produce a', 'one\n');
    await upload(partitionOf(lost, 'a'), 1);
    await savedEnd(store, 'a', 0, 1);
    await lost.stop();
    const target = await startCluster(t, store);
    await done(target, `topic create a --partitions 1 ${TIERED}`);
    const { topicId } = partitionOf(target, 'a');
    await eventually(
      async () => (await findTieredTopics(store)).some((each) => each.topicId === topicId),
      'the snapshot',
    );
    await done(target, `restore a --from ${folder}`);
    assert.equal(await done(target, 'consume a'), 'one\n');
    await upload(partitionOf(target, 'a'), 1);
    const repeated = JSON.parse(await done(target, `restore a --from ${folder} --json`));
    assert.notEqual(repeated.topics[0].fromId, topicId);
  }));

test('the half-made result of topic restore does not pass as complete', (t) =>
  withFolder(async (folder) => {
    const store = await openObjectStore(`file://${folder}`);
    const cluster = await startCluster(t, store);
    await done(cluster, `topic create a --partitions 1 ${TIERED}`);
    for (const end of [1, 2, 3]) {
      await done(cluster, 'produce a', `${end}\n`);
      if (end !== 2) await upload(partitionOf(cluster, 'a'), end);
    }
    const get = store.get.bind(store);
    const gate = Promise.withResolvers<void>();
    store.get = async (key, ...rest) => {
      if (/^topics\/copy\/.*segments/.test(key)) await gate.promise;
      return get(key, ...rest);
    };
    const running = run(cluster, 'topic restore a --as copy --to 2');
    await savedEnd(store, 'copy', 0, 1);
    const reader = await startCluster(t, memoryStore());
    const outcomes = [
      await run(reader, `restore copy --from ${folder}`),
      await run(reader, `topic attach attached --topic copy --from file://${folder}`),
    ];
    gate.reject(new ObjectStoreError('denied', 'no access'));
    await running;
    for (const { code, stderr } of outcomes)
      assert.deepEqual([code, /was still being restored/.test(stderr)], [1, true], stderr);
  }));

test('the restore of a deleted tiered topic fails, and names the last point that has it', (t) =>
  withFolder(async (folder) => {
    const store = await openObjectStore(`file://${folder}`);
    const cluster = await startCluster(t, store, { settings: { 'recovery.point.retention.ms': 15_000 } });
    for (const topic of ['orders', 'other']) {
      await done(cluster, `topic create ${topic} --partitions 1 ${TIERED}`);
      await done(cluster, `produce ${topic}`, 'a\n');
      await upload(partitionOf(cluster, topic), 1);
    }
    const { topicId } = partitionOf(cluster, 'orders');
    const points = async (): Promise<{ topics: number }[]> =>
      JSON.parse((await runInProcess(['cluster', 'points', '--from', folder, '--json'])).stdout || '{}').points ?? [];
    // The newest point is replaced at once.
    await eventually(async () => (await points()).slice(0, -2).some(({ topics }) => topics === 2), 'a kept point');
    await done(cluster, 'topic delete orders');
    await eventually(async () => (await points()).at(-1)?.topics === 1, 'a point without the topic');
    await cluster.stop();

    const reader = await startCluster(t, memoryStore());
    const point = `--point ${await lastPointWith(store, topicId)}`;
    const named = await run(reader, `restore orders --from ${folder}`);
    assert.deepEqual([named.code, named.stderr.includes(point)], [1, true], named.stderr);
    assert.doesNotMatch(await done(reader, `restore --from ${folder}`), /orders/);
    await done(reader, `restore orders --from ${folder} ${point}`);
    assert.equal(await done(reader, 'consume orders'), 'a\n');
  }));
