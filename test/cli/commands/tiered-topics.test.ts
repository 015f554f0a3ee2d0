import assert from 'node:assert/strict';
import { join } from 'node:path';
import { test } from 'node:test';
import { pathToFileURL } from 'node:url';
import { buildBatch } from '../../../src/protocol/index.ts';
import { Chronik } from '../../../src/server/index.ts';
import { eventually } from '../../support/patience.ts';
import { withFolder } from '../../support/process.ts';
import { produceBatch } from '../../support/records.ts';
import { jsonOf, runInProcess } from '../../support/run-command.ts';
import { WireClient } from '../../support/wire-client.ts';

interface Described {
  readonly sizeBytes: number;
  readonly remoteSizeBytes: number | null;
  readonly partitions: readonly { readonly localStartOffset: number | null; readonly endOffset: number }[];
}

const BATCHES = 24;
const VALUE_BYTES = 250_000;

test('commands show, back up and restore what only the object store has', () =>
  withFolder(async (folder) => {
    const bucket = join(folder, 'bucket');
    await using server = await Chronik.start({
      settings: {
        'object.store.url': pathToFileURL(bucket).href,
        'remote.log.storage.system.enable': true,
        'remote.log.manager.task.interval.ms': 20,
        'log.retention.check.interval.ms': 50,
      },
    });
    const surroundings = { environment: { CHRONIK_BOOTSTRAP_SERVERS: server.bootstrapServers } };
    const run = async (line: string): Promise<string> => {
      const { code, stdout, stderr } = await runInProcess(line.split(' '), surroundings);
      assert.equal(code, 0, stderr);
      return stdout;
    };
    const describe = async (topic: string): Promise<Described> =>
      (await jsonOf<Described[]>(['topic', 'describe', topic], surroundings))[0]!;

    await run('topic create plain');
    assert.equal((await describe('plain')).remoteSizeBytes, null);
    assert.doesNotMatch(await run('topic describe plain'), /IN STORE/);

    await run('topic create old -c remote.storage.enable=true -c segment.bytes=1048576 -c local.retention.bytes=1');
    const wire = await WireClient.connect(server.port);
    for (let at = 0; at < BATCHES; at++)
      await produceBatch(wire, 'old', 0, buildBatch([{ value: Buffer.alloc(VALUE_BYTES, at), timestamp: Date.now() }]));
    wire.close();
    const topic = await eventually(async () => {
      const described = await describe('old');
      return described.partitions[0]!.localStartOffset! > 10 && described;
    }, 'the node has only the newest segments');
    assert.ok(topic.remoteSizeBytes! > 10 * VALUE_BYTES, `${topic.remoteSizeBytes} bytes in the store`);
    assert.match(await run('topic describe old'), /LOCAL START +IN STORE\n.* \d+ +\d+(\.\d)? MB\n/);
    assert.match(await run('topic list'), /IN STORE/);

    const backup = join(folder, 'backup');
    await run(`backup old --to ${backup}`);
    await run(`restore old --from ${backup} --as restored`);
    assert.equal((await describe('restored')).partitions[0]!.endOffset, BATCHES);
    // The bucket itself has all but the newest segments.
    await run(`restore old --from ${bucket} --as from-bucket`);
    const { endOffset } = (await describe('from-bucket')).partitions[0]!;
    assert.ok(endOffset > 10 && endOffset <= BATCHES, `${endOffset} records`);
  }));
