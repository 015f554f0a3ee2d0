import assert from 'node:assert/strict';
import { renameSync } from 'node:fs';
import { test } from 'node:test';
import { newestManifest } from '../../src/disaster-recovery/attached/source-topic.ts';
import { memoryStore, openObjectStore } from '../../src/object-store/index.ts';
import { manifestKey } from '../../src/tiering/index.ts';
import { eventually } from '../support/patience.ts';
import { withFolder } from '../support/process.ts';
import { runInProcess } from '../support/run-command.ts';
import { type LostCluster, startCluster } from './lab.ts';

type Run = (args: readonly string[], input?: string) => Promise<string>;

function commandsOf({ options }: LostCluster): Run {
  return async (args, input) => {
    // Only the restore also asks a Raft port.
    const own = args[1] === 'restore' ? options : options.slice(0, 2);
    const { code, stdout, stderr } = await runInProcess([...args, ...own], input === undefined ? {} : { input });
    return code === 0 ? stdout : `${code}: ${stderr}`;
  };
}

const RECORDS = ['--format', '%o %v\n'];

/** Writes each text as a batch of its own, and waits until the store has them. */
async function write(cluster: LostCluster, topic: string, texts: readonly string[]): Promise<void> {
  for (const text of texts) await commandsOf(cluster)(['produce', topic], `${text}\n`);
  const partition = cluster.servers[0]!.partitions.get(topic, 0)!;
  await eventually(() => partition.status.remoteHead?.endOffset === texts.length, `${topic} is copied`);
}

test('an attached topic follows a source that has deleted the manifests of a later term', async () => {
  const store = memoryStore();
  const id = { topic: 'orders', topicId: 'A'.repeat(22), partition: 0 };
  const [current, givenUp] = [3, 9].map((term) => manifestKey(id, { term, counter: 0 })) as [string, string];
  for (const key of [current, givenUp]) await store.put(key, Buffer.from('x'));
  assert.equal(await newestManifest(store, id, givenUp), undefined);
  await store.remove([givenUp]);
  assert.equal((await newestManifest(store, id, givenUp))?.key, current);
});

test('a topic is restored to an offset or a time under another name, and attached in another cluster', (t) =>
  withFolder(async (folder) => {
    const url = `file://${folder}/here`;
    const here = await startCluster(t, await openObjectStore(url));
    const there = await startCluster(t, await openObjectStore(`file://${folder}/there`));
    const [run, runThere] = [commandsOf(here), commandsOf(there)];
    await run(['topic', 'create', 'orders', '--partitions', '1', '--config', 'remote.storage.enable=true']);
    await write(here, 'orders', ['one', 'two', 'three']);
    await run(['topic', 'restore', 'orders', '--as', 'first', '--to', '2']);
    assert.equal(await run(['consume', 'first', ...RECORDS]), '0 one\n1 two\n');
    await run(['topic', 'restore', 'orders', '--as', 'none', '--to', '2020-01-01T00:00:00Z']);
    assert.equal(await run(['consume', 'none', ...RECORDS]), '');
    assert.match(await run(['topic', 'restore', 'orders', '--as', 'first']), /already exists/);
    // It is a topic like others.
    await run(['produce', 'first'], 'other\n');
    assert.match(await run(['consume', 'first', ...RECORDS]), /2 other/);

    assert.match(await runThere(['topic', 'attach', 'nothing', '--from', url]), /has no topic nothing/);
    await runThere(['topic', 'attach', 'mirror', '--from', url, '--topic', 'orders']);
    assert.equal(await runThere(['consume', 'mirror', ...RECORDS]), '0 one\n1 two\n2 three\n');
    assert.match(await runThere(['produce', 'mirror'], 'mine\n'), /only shows records of another cluster/);
    await run(['produce', 'orders'], 'four\n');
    await eventually(
      async () => (await runThere(['consume', 'mirror', ...RECORDS])).endsWith('3 four\n'),
      'new records',
    );
    await runThere(['topic', 'attach', 'orphan', '--from', url, '--topic', 'orders']);
    await runThere(['topic', 'delete', 'mirror']);
    assert.match(await run(['consume', 'orders', ...RECORDS]), /^0 one\n/);
    const orphan = there.servers[0]!.partitions.get('orphan', 0)!;
    renameSync(`${folder}/here/topics/orders`, `${folder}/away`);
    await eventually(() => orphan.status.logStartOffset === 4, 'the records of a source that is gone are dropped');
    assert.equal(await runThere(['consume', 'orphan', ...RECORDS]), '');
    renameSync(`${folder}/away`, `${folder}/here/topics/orders`);
    await eventually(() => orphan.status.logStartOffset === 0, 'they come back with their source');
    await Promise.all([here.stop(), there.stop()]);
  }));
