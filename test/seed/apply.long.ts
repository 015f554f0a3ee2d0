import assert from 'node:assert/strict';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { test } from 'node:test';
import { Chronik } from '../../src/server/index.ts';
import { startTestServer } from '../../src/server/testing.ts';
import { withFolder } from '../support/process.ts';
import { jsonOf, runInProcess } from '../support/run-command.ts';

const SEED = `
settings: {log.retention.ms: 5000000}
topics:
  - {name: orders, partitions: 2, configs: {retention.ms: 7000000, flush.ms: '+500'}, records: [{value: first}]}
groups:
  - {name: billing, offsets: [{topic: orders, offset: 1}]}
users:
  - {name: alice, password: secret}
acls:
  - {principal: "User:alice", operations: [Read], topics: [orders], groups: [billing]}
`;
const AUTHORIZER = {
  'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
  'super.users': 'User:ANONYMOUS',
};

type Result = { plan: { action: string; kind: string }[] };

test('chronik apply shows its plan, can be repeated, and neither deletes nor overwrites', async () => {
  await using kafka = await startTestServer({ topics: ['other'], settings: AUTHORIZER });
  await withFolder(async (folder) => {
    const file = join(folder, 'seed.yaml');
    const apply = async (text: string, ...flags: string[]): Promise<string> => {
      await writeFile(file, text);
      const { plan } = await jsonOf<Result>(['-b', kafka.bootstrapServers, 'apply', file, ...flags]);
      return plan.map(({ action, kind }) => `${action} ${kind}`).join(', ');
    };
    const first = 'change setting, create topic, create records, create offset, create user, create acl, create acl';
    assert.equal(await apply(SEED, '--dry-run'), first);
    assert.equal(await apply(SEED), first);
    assert.equal(
      await apply(SEED),
      'none setting, none topic, keep records, none offset, keep user, none acl, none acl',
    );
    const changed = SEED.replace('partitions: 2', 'partitions: 3')
      .replace('7000000', '8000000')
      .replace('offset: 1', 'offset: 0');
    assert.match(await apply(changed), /change topic, change topic, keep records, keep offset/);
    assert.equal(
      await apply('topics: [{name: orders, partitions: 1, configs: {retention.ms: 8000000}}]'),
      'keep topic',
    );
    assert.deepEqual([(await kafka.records('orders')).length, await kafka.records('other')], [1, []]);
  });
});

test('what the cluster refuses is reported with file and line before anything is changed', async () => {
  await using kafka = await startTestServer();
  await withFolder(async (folder) => {
    const file = join(folder, 'seed.yaml');
    for (const [text, message] of [
      ['  - {name: b, configs: {retention: 1}}', /seed.yaml:3: .*retention/],
      ['  - name: b\n    records:\n      - {value: a, partition: 1}', /seed.yaml:5: b has no partition 1/],
      [
        '  - name: b\n    configs: {cleanup.policy: compact}\n    records:\n      - {key: a}\n      - {value: a}',
        /seed.yaml:7: the record needs a key/,
      ],
      ['settings:\n  log.retention.ms: 1\n  num.partition: 1', /seed.yaml:5: .*num.partition/],
      ['groups:\n  - name: g\n    offsets:\n      - {topic: missing, offset: 1}', /seed.yaml:6: .*missing/],
      ['acls:\n  - {principal: "User:a", operations: [Read], cluster: true}', /seed.yaml:4: .*SECURITY_DISABLED/],
    ] as const) {
      await writeFile(file, `topics:\n  - first\n${text}`);
      const { code, stderr } = await runInProcess(['-b', kafka.bootstrapServers, 'apply', file]);
      assert.match(stderr, message);
      assert.equal(code, 1);
    }
    await assert.rejects(kafka.records('first'), /first/);
  });
});

test('a server applies seed.file and create.topics at each start, and writes the records once', async () => {
  await withFolder(async (folder) => {
    const file = join(folder, 'seed.yaml');
    await writeFile(join(folder, 'order.proto'), 'syntax = "proto3"; message Order { int32 id = 1; }');
    await writeFile(
      file,
      'schemas: [{subject: orders-value, file: order.proto}]\ntopics: [{name: orders, records: [{value: {id: 7}, valueFormat: schema}]}]',
    );
    const storage = { folder: join(folder, 'data') };
    for (const topics of ['a', 'a,b:2'])
      await (await Chronik.start({ storage, settings: { seed: file, 'create.topics': topics } })).stop();
    await using kafka = await startTestServer({ storage });
    assert.deepEqual(
      (await kafka.records('orders')).map(({ value }) => value),
      [{ id: 7 }],
    );
    assert.deepEqual(await kafka.records('b', { partition: 1 }), []);
    await assert.rejects(Chronik.start({ settings: { 'create.topics': 'a:1:3' } }), { name: 'ConfigError' });
  });
});

test('a setting that deletes records is announced, also in a dry run', async () => {
  await using kafka = await startTestServer({ topics: ['orders'] });
  const run = (words: string[], input = '') => runInProcess(['-b', kafka.bootstrapServers, ...words], { input });
  await run(['produce', 'orders'], 'a\nb\n');
  await withFolder(async (folder) => {
    const file = join(folder, 'seed.yaml');
    await writeFile(file, 'topics: [{name: orders, configs: {cleanup.policy: compact, segment.ms: 7000000}}]');
    for (const flag of ['--dry-run', '--yes']) {
      const { code, stderr } = await run(['apply', file, flag]);
      assert.equal(code, 0);
      assert.equal(stderr.match(/^orders: 2 records have no key and will be deleted/gm)?.length, 1, stderr);
    }
    assert.doesNotMatch((await run(['apply', file])).stderr, /without a key/);
  });
});
