import assert from 'node:assert/strict';
import { cpSync, readdirSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { after, before, test } from 'node:test';
import { RESTORER_ID } from '../../../src/config/index.ts';
import { ApiKey, batchHeader, buildBatch, type FetchResponse, iterateBatches } from '../../../src/protocol/index.ts';
import { Chronik } from '../../../src/server/index.ts';
import { eventually } from '../../support/patience.ts';
import { withFolder } from '../../support/process.ts';
import { produceBatch } from '../../support/records.ts';
import { jsonOf, type Outcome, runInProcess, type Surroundings } from '../../support/run-command.ts';
import { readCommitted, TransactionalClient } from '../../support/transactional-client.ts';
import { WireClient } from '../../support/wire-client.ts';

let server: Chronik;
let environment: Record<string, string>;
let wire: WireClient;
before(async () => {
  server = await Chronik.start();
  environment = { CHRONIK_BOOTSTRAP_SERVERS: server.bootstrapServers };
  wire = await WireClient.connect(server.port);
});
after(async () => {
  wire.close();
  await server.stop();
});

const chronik = (args: readonly string[], more: Surroundings = {}): Promise<Outcome> =>
  runInProcess(args, { environment, ...more });
const json = <Result>(args: readonly string[]): Promise<Result> => jsonOf<Result>(args, { environment });

async function done(...args: string[]): Promise<Outcome> {
  const outcome = await chronik(args);
  assert.equal(outcome.code, 0, outcome.stderr);
  return outcome;
}

const produce = (topic: string, partition: number, records: Buffer): Promise<number> =>
  produceBatch(wire, topic, partition, records);

const batchOf = (count: number, options = {}): Buffer =>
  buildBatch(
    Array.from({ length: count }, (_, at) => ({
      key: Buffer.from(`key ${at}`),
      value: Buffer.from(`value ${at}`),
      headers: [{ key: 'header', value: Buffer.from(`${at}`) }],
      timestamp: 1_750_000_000_000 + at,
    })),
    options,
  );

/** Offset, control bit and stored records of each batch: everything that a consumer can see. */
async function contents(topic: string, partition: number, from = 0, replicaId = -1): Promise<string[]> {
  const { responses } = await wire.request<FetchResponse>(ApiKey.Fetch, 11, {
    replicaId,
    maxWaitMs: 0,
    minBytes: 0,
    isolationLevel: 0,
    topics: [{ topic, partitions: [{ partition, fetchOffset: from, partitionMaxBytes: 1 << 26 }] }],
  });
  const { records, errorCode } = responses[0]!.partitions[0]!;
  assert.equal(errorCode, 0);
  const bytes = records ?? Buffer.alloc(0);
  return [...iterateBatches(bytes)].map((at) => {
    const body = bytes.subarray(at + batchHeader.HEADER_BYTES, at + batchHeader.sizeBytes(bytes, at));
    const times = `${batchHeader.baseTimestamp(bytes, at)} ${batchHeader.maxTimestamp(bytes, at)}`;
    const bits = batchHeader.attributes(bytes, at);
    return `${batchHeader.baseOffset(bytes, at)} ${bits} ${times} ${body.toString('base64')}`;
  });
}

function segmentFiles(folder: string): string[] {
  return readdirSync(folder, { recursive: true, encoding: 'utf8' })
    .filter((path) => /segments.\d{20}/.test(path))
    .map((path) => join(folder, path));
}

interface Backup {
  readonly topics: readonly {
    readonly partitions: readonly { readonly addedRecords: number; readonly endOffset: number }[];
    readonly pendingRecords: number;
  }[];
}

const added = ({ topics }: Backup): number =>
  topics[0]!.partitions.reduce((sum, { addedRecords }) => sum + addedRecords, 0);

test('a restored topic has the same records, offsets, settings and committed offsets', () =>
  withFolder(async (folder) => {
    await done('topic', 'create', 'orders', '--partitions', '2', '--config', 'max.message.bytes=2000000');
    await produce('orders', 0, batchOf(3));
    await produce('orders', 0, batchOf(2, { compression: 4, producerId: 5, producerEpoch: 0, baseSequence: 0 }));
    await produce('orders', 1, batchOf(4));
    await done('group', 'reset-offsets', 'billing', '--topic', 'orders', '--to-latest');
    const committed = await json<unknown[]>(['group', 'describe', 'billing']);

    const first = await json<Backup>(['backup', 'orders', '--to', folder, '--groups', 'billing']);
    assert.equal(added(first), 9);
    await produce('orders', 1, batchOf(1));
    assert.equal(added(await json<Backup>(['backup', 'orders', '--to', folder])), 1, 'only what is new');
    assert.equal(added(await json<Backup>(['backup', 'orders', '--to', folder])), 0);

    const before = [await contents('orders', 0), await contents('orders', 1)];
    await done('topic', 'delete', 'orders');
    await done('group', 'delete', 'billing');
    const { stderr } = await done('restore', 'orders', '--from', folder);
    assert.deepEqual([await contents('orders', 0), await contents('orders', 1)], before);
    const [topic] = await json<{ configs: object }[]>(['topic', 'describe', 'orders']);
    // The records are older than the default retention.
    const raised = { 'retention.ms': /it gets retention\.ms=(\d+)/.exec(stderr)![1] };
    assert.deepEqual(topic!.configs, { 'cleanup.policy': 'delete', 'max.message.bytes': '2000000', ...raised });
    const offsetsOf = (description: unknown) => JSON.stringify(description).match(/"committed":\d+/g);
    assert.deepEqual(offsetsOf(await json(['group', 'describe', 'billing'])), offsetsOf(committed));

    const again = await json<Backup>(['restore', 'orders', '--from', folder]);
    assert.equal(added(again), 0, 'a complete restore has nothing to do');
    // A producer that happens to have the id and sequence of an old one.
    const next = await produce('orders', 0, batchOf(2, { producerId: 5, producerEpoch: 0, baseSequence: 0 }));
    assert.equal(next, 5, 'its records are no repetition');
  }));

test('transactions are restored as they ended, also those whose markers came after the backup', () =>
  withFolder(async (folder) => {
    await done('topic', 'create', 'payments');
    const [a, b] = await Promise.all(['a', 'b'].map((id) => TransactionalClient.start(server.port, id, 2)));
    await a!.produce('payments', 0, 'aborted');
    await a!.end(false);
    await a!.produce('payments', 0, 'committed');
    await b!.produce('payments', 0, 'open');
    await a!.end(true);
    const { topics } = await json<Backup>(['backup', 'payments', '--to', folder]);
    assert.equal(topics[0]!.pendingRecords, 2, 'the open transaction, and the marker after it');
    await done('restore', 'payments', '--from', folder, '--as', 'restored');
    assert.deepEqual(await readCommitted(server.port, 'restored', 0, 1), ['committed']);
    await b!.end(true);
    await done('backup', 'payments', '--to', folder);
    await done('restore', 'payments', '--from', folder, '--as', 'complete');
    assert.deepEqual(await readCommitted(server.port, 'complete', 0, 2), ['committed', 'open']);
    for (const each of [a!, b!]) each.close();
  }));

test('deleted records stay deleted, and their offsets are not used again', () =>
  withFolder(async (folder) => {
    await done('topic', 'create', 'short', '--partitions', '2');
    for (const partition of [0, 1]) await produce('short', partition, batchOf(10));
    await done('topic', 'delete-records', 'short', '--partitions', '0', '--before-offset', '4', '--yes');
    await done('topic', 'delete-records', 'short', '--partitions', '1', '--all', '--yes');
    await done('backup', 'short', '--to', folder);
    await done('restore', 'short', '--from', folder, '--as', 'shorter');
    const [topic] = await json<{ partitions: { startOffset: number; endOffset: number }[] }[]>([
      'topic',
      'describe',
      'shorter',
    ]);
    const bounds = topic!.partitions.map(({ startOffset, endOffset }) => [startOffset, endOffset]);
    assert.deepEqual(bounds, [
      [4, 10],
      [10, 10],
    ]);
    assert.equal(await produce('shorter', 1, batchOf(1)), 10);
  }));

test('damage is reported with file and position, by a check and by a restore', () =>
  withFolder(async (folder) => {
    await done('topic', 'create', 'fragile');
    await produce('fragile', 0, batchOf(3));
    await produce('fragile', 0, batchOf(3));
    await done('backup', 'fragile', '--to', folder);
    assert.match((await done('backup', 'verify', '--from', folder)).stdout, /fragile +0 +0 +6 +6 .* ok/);
    const [file] = segmentFiles(folder);
    const bytes = readFileSync(file!);
    const second = [...iterateBatches(bytes, 0, batchHeader.sizeBytes(bytes, 0) * 2)][1]!;
    bytes[second + 70]! ^= 1;
    writeFileSync(file!, bytes);
    const expected = new RegExp(`${file!.replace(folder, '')}, byte ${second}: .*after offset 2`);
    for (const args of [
      ['backup', 'verify', '--from', folder],
      ['restore', '--from', folder, '--as', 'broken', 'fragile'],
    ]) {
      const { code, stderr } = await chronik(args);
      assert.equal(code, 1);
      assert.match(stderr, expected);
    }
  }));

test('records are never mixed with those of another topic', () =>
  withFolder(async (folder) => {
    await done('topic', 'create', 'source', 'other');
    await produce('source', 0, batchOf(3));
    await produce('other', 0, batchOf(1));
    await done('backup', 'source', '--to', folder);
    const { code, stderr } = await chronik(['restore', 'source', '--from', folder, '--as', 'other']);
    assert.deepEqual([code, /other-0 has other records than the backup/.test(stderr)], [1, true], stderr);
    assert.equal((await contents('other', 0)).length, 1);
  }));

test('an interrupted restore continues where it was', () =>
  withFolder(async (folder) => {
    await done('topic', 'create', 'long', '--config', 'retention.ms=-1');
    const value = Buffer.alloc(900_000, 'x');
    for (let at = 0; at < 12; at++) {
      await produce('long', 0, buildBatch([{ value }, { value: Buffer.from(`${at}`) }]));
      if (at === 1 || at === 11) await done('backup', 'long', '--to', folder);
    }
    const interruption = new AbortController();
    // The first piece of the last segment is intact, and must not be written either.
    const file = segmentFiles(folder).sort().at(-1);
    const bytes = readFileSync(file!);
    const damaged = Buffer.from(bytes);
    damaged.fill(0, 8_000_000, 8_000_100);
    writeFileSync(file!, damaged);
    assert.equal((await chronik(['restore', 'long', '--from', folder, '--as', 'resumed'])).code, 1);
    const partly = (await contents('resumed', 0, 0, RESTORER_ID)).length;
    assert.equal(partly, 2);
    writeFileSync(file!, bytes);
    interruption.abort();
    const interrupted = await chronik(['restore', 'long', '--from', folder, '--as', 'resumed'], {
      interrupted: interruption.signal,
    });
    assert.deepEqual([interrupted.code, /the same command continues/.test(interrupted.stderr)], [130, true]);
    const rest = await json<Backup>(['restore', 'long', '--from', folder, '--as', 'resumed']);
    assert.equal(added(rest), 2 * (12 - partly));
    assert.deepEqual(await contents('resumed', 0), await contents('long', 0));
    const [topic] = await json<{ configs: Record<string, string> }[]>(['topic', 'describe', 'resumed']);
    assert.deepEqual(topic!.configs, { 'cleanup.policy': 'delete', 'retention.ms': '-1' });
  }));

test('half of a committed transaction is not restored, and the command names it', () =>
  withFolder(async (folder) => {
    await done('topic', 'create', 'transfers');
    const [a, b] = await Promise.all(['c', 'd'].map((id) => TransactionalClient.start(server.port, id, 2)));
    await a!.produce('transfers', 0, 'debit');
    await b!.produce('transfers', 0, 'open');
    await a!.produce('transfers', 0, 'credit');
    await a!.end(true);
    await eventually(
      async () =>
        (await json<Backup>(['backup', 'transfers', '--to', folder])).topics[0]!.partitions[0]!.endOffset === 1,
      'the commit',
    );
    const { stderr } = await done('restore', 'transfers', '--from', folder, '--as', 'halved');
    assert.match(stderr, /not complete in the copy.*producer \d+ in halved-0 from offset 0/);
    await produce('halved', 0, buildBatch([{ value: Buffer.from('next') }]));
    assert.deepEqual(await readCommitted(server.port, 'halved', 0, 1), ['next']);
    await b!.end(false);
    for (const each of [a!, b!]) each.close();
  }));

const offsetsOf = async (group: string): Promise<string[]> => {
  const described = await json<{ offsets: { topic: string; committed: number }[] }>(['group', 'describe', group]);
  return described.offsets.map(({ topic, committed }) => `${topic} ${committed}`);
};

test('each generation of a topic is listed, and is restored with its own offsets', () =>
  withFolder(async (folder) => {
    for (const count of [3, 1]) {
      await done('topic', 'create', 'again');
      await produce('again', 0, batchOf(count));
      await done('group', 'reset-offsets', 'twice', '--topic', 'again', '--to-latest');
      await done('backup', 'again', '--to', folder, '--groups', 'twice');
      await done('topic', 'delete', 'again');
    }
    const listed = await json<{ generation: number; offsets: number; id: string }[]>([
      'backup',
      'list',
      '--from',
      folder,
    ]);
    assert.deepEqual(
      listed.map(({ generation, offsets }) => `${generation}: ${offsets}`),
      ['1: 3', '2: 1'],
    );
    assert.match(
      (await done('restore', '--from', folder)).stderr,
      new RegExp(`--generation with one of: 1 \\(${listed[0]!.id}`),
    );
    await done('restore', 'again', '--from', folder, '--generation', '1', '--as', 'earlier');
    assert.deepEqual(await offsetsOf('twice'), ['again 1', 'earlier 3']);
    assert.match(
      (await chronik(['restore', 'again', '--from', folder, '--generation', '3'])).stderr,
      /no generation 3 of again/,
    );
  }));

test('a topic that cannot be restored fails the command, and neither stops others nor moves their groups back', () =>
  withFolder(async (folder) => {
    for (const topic of ['blocked', 'lost', 'unharmed']) {
      await done('topic', 'create', topic);
      await produce(topic, 0, batchOf(2));
      await done('group', 'reset-offsets', 'payout', '--topic', topic, '--to-latest');
      await done('backup', topic, '--to', folder, '--groups', 'payout');
    }
    await produce('unharmed', 0, batchOf(3));
    await done('group', 'reset-offsets', 'payout', '--topic', 'unharmed', '--to-latest');
    await done('topic', 'delete', 'blocked', 'lost');
    await done('topic', 'create', 'blocked', '--partitions', '2');
    const { code, stderr } = await chronik(['restore', '--from', folder]);
    assert.deepEqual(
      [code, /blocked is not restored: blocked exists with 2 partitions/.test(stderr)],
      [1, true],
      stderr,
    );
    assert.match(stderr, /group payout keeps its own offsets in 1 partitions/);
    await done('topic', 'delete', 'blocked');
    await done('restore', '--from', folder);
    assert.deepEqual(await offsetsOf('payout'), ['blocked 2', 'lost 2', 'unharmed 5']);
  }));

test('records that were deleted between two backups are restored with a note, or left out', () =>
  withFolder(async (folder) => {
    await done('topic', 'create', 'archive');
    const recent = (): Buffer => buildBatch([{ value: Buffer.from('x'), timestamp: Date.now() - 60_000 }]);
    await produce('archive', 0, recent());
    await done('backup', 'archive', '--to', folder);
    for (let count = 0; count < 2; count++) await produce('archive', 0, recent());
    await done('topic', 'delete-records', 'archive', '--before-offset', '2', '--yes');
    await done('backup', 'archive', '--to', folder, '--accept-gaps', 'archive');
    const { stderr } = await done('restore', 'archive', '--from', folder, '--as', 'all');
    assert.match(stderr, /had deleted 2 of the saved offsets.*no records with offsets 1 to 1/s);
    assert.doesNotMatch(stderr, /retention/);
    assert.equal((await contents('all', 0)).length, 2);
    const args = ['--from', folder, '--as', 'rest', '--without-deleted', '--config', 'retention.ms=30000'];
    const rest = await chronik(['restore', 'archive', ...args, '--output', 'json']);
    assert.equal(added(JSON.parse(rest.stdout)), 1);
    assert.match(rest.stderr, /keeps records for 30 s/);
  }));

test('a backup that did not finish fails its check and its restore, which brings what there is', () =>
  withFolder(async (folder) => {
    await done('topic', 'create', 'unfinished');
    await produce('unfinished', 0, batchOf(2));
    await done('backup', 'unfinished', '--to', folder);
    const manifests = join(
      folder,
      readdirSync(folder, { recursive: true, encoding: 'utf8' }).find((name) => name.endsWith('manifests'))!,
    );
    cpSync(manifests, join(folder, 'before'), { recursive: true });
    await produce('unfinished', 0, batchOf(3));
    await done('backup', 'unfinished', '--to', folder);
    const points = join(folder, 'backup', 'points');
    const [first, second] = readdirSync(points).sort() as [string, string];
    rmSync(join(points, second));
    for (const kind of ['backup', 'cluster'])
      assert.equal((await chronik([kind, 'points', '--from', join(folder, 'typo')])).code, 1);
    assert.match((await chronik(['backup', 'points', '--from', folder])).stdout, new RegExp(`^${first} `, 'm'));
    rmSync(manifests, { recursive: true });
    renameSync(join(folder, 'before'), manifests);
    const checked = await chronik(['backup', 'verify', '--from', folder]);
    assert.deepEqual([checked.code, /incomplete/.test(checked.stdout)], [1, true]);
    assert.match(checked.stderr, /lacks 3 offsets at the end/);
    const restored = await chronik(['restore', 'unfinished', '--from', folder, '--as', 'partial']);
    assert.deepEqual([restored.code, (await contents('partial', 0)).length], [1, 1]);
    assert.match(restored.stderr, /partial is not restored completely: its last backup did not finish/);
    await done('backup', 'verify', '--from', folder, '--point', first);
    await done('restore', 'unfinished', '--from', folder, '--as', 'partial', '--point', first);
  }));

test('the deleted records of a compacted topic are kept, and restored on request only', () =>
  withFolder(async (folder) => {
    await done('topic', 'create', 'table', '--config', 'cleanup.policy=compact,delete', '--config', 'retention.ms=-1');
    await produce('table', 0, batchOf(1));
    await done('backup', 'table', '--to', folder);
    for (let count = 0; count < 2; count++) await produce('table', 0, batchOf(1));
    await done('topic', 'delete-records', 'table', '--before-offset', '2', '--yes');
    await done('backup', 'table', '--to', folder, '--accept-gaps', 'table');
    const restore = (name: string, ...more: string[]) =>
      done('restore', 'table', '--from', folder, '--as', name, ...more);
    const offsets = async (name: string) => (await done('consume', name, '--format', '%o ')).stdout;
    assert.match((await restore('table-now')).stderr, /left out, since the topic is compacted/);
    assert.equal(await offsets('table-now'), '2 ');
    assert.match((await restore('table-all', '--with-deleted')).stderr, /no records with offsets 1 to 1/);
    assert.equal(await offsets('table-all'), '0 2 ');
    await restore('table-all', '--without-deleted');
    assert.equal(await offsets('table-all'), '2 ');
  }));

test('a command line that makes no sense is explained', async () => {
  for (const [args, message] of [
    [['backup', 'orders'], /--to FOLDER/],
    [['backup', '--to', '/tmp/x'], /name topics, or copy all with --all/],
    [['backup', 'orders', '--to', 'ftp://host/folder'], /write s3:/],
    [['restore', '--from', '/tmp/x', '--as', 'y'], /--as is for one topic/],
  ] as const) {
    const { code, stderr } = await chronik(args);
    assert.equal(code, 2, stderr);
    assert.match(stderr, message);
  }
  const { code, stderr } = await chronik(['restore', '--from', '/nonexistent']);
  assert.deepEqual([code, /there is no backup in/.test(stderr)], [1, true]);
});
