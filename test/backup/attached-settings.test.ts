import assert from 'node:assert/strict';
import { test } from 'node:test';
import { memoryStore, openObjectStore } from '../../src/object-store/index.ts';
import { partitionOf, TIERED, upload } from '../disaster-recovery/disasters.ts';
import { done, run, startCluster } from '../disaster-recovery/lab.ts';
import { withFolder } from '../support/process.ts';

test('the backup of an attached topic keeps all records, whatever the defaults of its cluster are', (t) =>
  withFolder(async (folder) => {
    const source = await startCluster(t, await openObjectStore(`file://${folder}/source`));
    await done(source, `topic create orders --partitions 1 ${TIERED}`);
    await done(source, 'produce orders', 'one\n');
    await upload(partitionOf(source, 'orders'), 1);
    const settings = { 'log.retention.ms': 60_000, 'log.cleanup.policy': 'compact,delete' };
    const reader = await startCluster(t, memoryStore(), { settings });
    await done(reader, `topic attach view --from file://${folder}/source --topic orders`);
    const { stderr } = await run(reader, `backup view --to ${folder}/saved`);
    await done(reader, `restore view --from ${folder}/saved --as copy`);
    const { configs } = reader.servers[0]!.parts.node.metadata.state.topic('copy')!;
    assert.deepEqual(
      ['cleanup.policy', 'retention.ms', 'retention.bytes'].map((name) => configs.get(name)),
      ['delete', '-1', '-1'],
    );
    assert.match(stderr, /view is attached/);
  }));
