import assert from 'node:assert/strict';
import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { test } from 'node:test';
import { ErrorCode } from '../../../src/protocol/index.ts';
import { startProcess, withFolder } from '../../support/process.ts';
import { produce } from '../../support/records.ts';
import { jsonOf, runInProcess } from '../../support/run-command.ts';
import { WireClient } from '../../support/wire-client.ts';

interface Fetched {
  readonly responses: readonly { readonly partitions: readonly { errorCode: number; records: Buffer }[] }[];
}

async function fetchAt(wire: WireClient, fetchOffset: number): Promise<{ errorCode: number; records: Buffer }> {
  const topics = [{ topic: 'orders', partitions: [{ partition: 0, fetchOffset, partitionMaxBytes: 1 << 20 }] }];
  const answer: Fetched = await wire.request(1, 11, { maxWaitMs: 0, minBytes: 1, maxBytes: 1 << 20, topics });
  return answer.responses[0]!.partitions[0]!;
}

test('a standalone server serves around a damaged batch, reports it, and skips it on request', (t) =>
  withFolder(async (folder) => {
    let server = await startProcess(t, folder);
    const where = () => ({ environment: { CHRONIK_BOOTSTRAP_SERVERS: `127.0.0.1:${server.port}` } });
    const chronik = (line: string, answer?: string) =>
      runInProcess(line.split(' '), { ...where(), ...(answer !== undefined && { answer }) });
    await chronik('topic create orders');
    let wire = await WireClient.connect(server.port);
    for (let at = 0; at < 10; at++) await produce(wire, 'orders', [Date.now(), Date.now()]);
    assert.match((await chronik('topic skip-damage orders 0')).stderr, /orders-0 has no damaged records/);
    wire.close();
    await server.end('SIGTERM');
    const path = join(folder, 'orders-0/00000000000000000000.log');
    const bytes = await readFile(path);
    const batchBytes = bytes.length / 10;
    // The length of the fourth batch.
    bytes.fill(0, 3 * batchBytes + 8, 3 * batchBytes + 12);
    await writeFile(path, bytes);

    server = await startProcess(t, folder);
    wire = await WireClient.connect(server.port);
    t.after(() => wire.close());
    assert.equal((await fetchAt(wire, 0)).records.length, 3 * batchBytes);
    assert.equal((await fetchAt(wire, 7)).errorCode, ErrorCode.CORRUPT_MESSAGE);
    assert.equal((await fetchAt(wire, 8)).records.length, 6 * batchBytes);
    await produce(wire, 'orders', [Date.now()]);
    const damagedReplicas = async (): Promise<string | undefined> =>
      /^chronik_damaged_replicas\S* (\d+)/m.exec(
        await (await fetch(`http://127.0.0.1:${server.httpPort}/metrics`)).text(),
      )?.[1];
    assert.equal(await damagedReplicas(), '1');
    assert.match((await chronik('doctor')).stdout, /1 damaged replica: orders-0.*skip-damage/s);

    const lost = [{ topic: 'orders', partition: 0, firstOffset: 6, lastOffset: 7, offsets: 2 }];
    assert.deepEqual(await jsonOf('topic skip-damage orders 0 --dry-run'.split(' '), where()), lost);
    assert.match((await chronik('topic skip-damage orders 0')).stderr, /Say so with --yes/);
    assert.match((await chronik('topic skip-damage orders 1 --yes')).stderr, /orders-1|no partition/);
    assert.equal((await chronik('topic skip-damage __meta 0 --yes')).code, 1);
    assert.equal((await fetchAt(wire, 6)).errorCode, ErrorCode.CORRUPT_MESSAGE);
    const skipped = await chronik('topic skip-damage orders 0 --yes');
    assert.match(skipped.stdout, /FIRST OFFSET +LAST OFFSET +OFFSETS\norders +0 +6 +7 +2\n$/);
    assert.match((await chronik('audit')).stdout, /skip-damage.*6 to 7/s);
    assert.equal(await damagedReplicas(), '0');
    wire.close();
    await server.end('SIGKILL');

    server = await startProcess(t, folder);
    const consumed = await chronik('consume orders --format value');
    assert.equal(consumed.stdout, 'value\n'.repeat(19), consumed.stderr);
    await server.end('SIGTERM');
  }));
