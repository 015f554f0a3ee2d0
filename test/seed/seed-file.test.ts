import assert from 'node:assert/strict';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { test } from 'node:test';
import { parseSeed, readSeedFile, topicsOfList, withTopics } from '../../src/seed/index.ts';
import { withFolder } from '../support/process.ts';

test('a mistake in a seed file is reported with file and line', async () => {
  for (const [text, message] of [
    ['topics:\n  - name: a\n    partition: 3', /^seed.yaml:3: unknown field "partition"; did you mean partitions/],
    ['{"topics": [\n{"name": "a",\n"partitions": "x"}]}', /^seed.yaml:3: partitions must be a whole number from 1/],
    ['topics:\n  - a\n  - partitions: 1', /^seed.yaml:3: name is missing/],
    ['topics:\n  - a\n  - a', /^seed.yaml:3: a is already at seed.yaml:2/],
    ['topics: []\ntopics: []', /^seed.yaml:2: .*unique/],
    ['topics: [a]\n---\ntopics: [b]', /^seed.yaml:2: a seed is one YAML document/],
    ['\n- orders', /^seed.yaml:2: this must be an object; the fields are settings, topics/],
    ['acls:\n  - principal: User:a\n    topics: [*a]', /^seed.yaml:3: \* refers to an anchor that does not exist/],
    ['acls:\n  - {principal: "User:a", operations: [read], topics: [a]}', /^seed.yaml:2: unknown operation "read"/],
    [
      'acls:\n  - {principal: "User:a", preset: consumer, topics: [a]}',
      /^seed.yaml:2: the preset consumer needs a group/,
    ],
    ['users:\n  - name: a\n    passwordVariable: UNSET', /^seed.yaml:3: the environment variable UNSET is not set/],
    ['schemas:\n  - subject: a\n    file: missing.avsc', /^seed.yaml:3: cannot read the schema/],
  ] as const)
    await assert.rejects(parseSeed(text, 'seed.yaml', {}), { name: 'InputError', message });
});

test('a mistake in a password is reported with its line, and without the password', async () => {
  const passwords = [
    '*Zebra',
    '!Zebra',
    '!Zebra!x',
    '!!Zebra',
    '!<Zebra',
    '|Zebra',
    '>Zebra',
    '"x"Zebra',
    ']Zebra',
    '"\\UZebra123"',
  ];
  const users = [...passwords.map((each) => `name: a\n    password: ${each}`), '{name: a,\n    password: x,Zebra}'];
  for (const user of users) {
    await assert.rejects(
      parseSeed(`users:\n  - ${user}`, 'seed.yaml', {}),
      { message: /^seed.yaml:3: (?!.*Zebra)/s },
      user,
    );
  }
});

test('numbers in records and settings keep their digits', async () => {
  const text =
    'topics:\n- name: a\n  configs: {retention.ms: 9223372036854775807}\n  records: [{value: [9007199254740993, 1.50]}]';
  const [topic] = (await parseSeed(text, 'seed.yaml', {})).topics;
  assert.deepEqual(
    [topic!.configs[0]!.value, topic!.records[0]!.json],
    ['9223372036854775807', '{"value":[9007199254740993,1.50]}'],
  );
});

test('a list of topics has the form of KAFKA_CREATE_TOPICS', () => {
  const topics = topicsOfList('a:3:1, b:1:1:compact\nc', 'here');
  assert.deepEqual(
    topics.map(({ name, partitions, replicationFactor, configs }) => [
      name,
      partitions,
      replicationFactor,
      configs[0]?.value,
    ]),
    [
      ['a', 3, 1, undefined],
      ['b', 1, 1, 'compact'],
      ['c', undefined, undefined, undefined],
    ],
  );
  assert.throws(() => topicsOfList('a:three', 'here'), /here: "a:three" must be NAME/);
});

test('a value in a record that YAML would change is refused', async () => {
  const parse = (record: string) => parseSeed(`topics:\n- name: a\n  records:\n  - ${record}`, 'seed.yaml', {});
  for (const [record, message] of [
    ['key: 007', /^seed.yaml:4: 007 would become 7; put it in quotes/],
    ['value: {phone: +4917}', /\+4917 would become 4917/],
    ['headers: {id: 0x1F}', /0x1F would become 31/],
    ['value: [.inf]', /.inf would become null/],
    ['value: !!binary AAEC', /^seed.yaml:4: .*valueBase64/],
    ['value: !!set {a}', /!!set has no form in JSON/],
  ] as const)
    await assert.rejects(parse(record), { name: 'InputError', message });
  assert.equal((await parse('key: "007"')).topics[0]!.records[0]!.json, '{"key":"007"}');
  assert.equal((await parseSeed('settings: {a: .5}', 'seed.yaml', {})).settings[0]!.value, '0.5');
});

test('seeds and their schemas are read as UTF-8 or UTF-16, and other bytes are refused', async () => {
  const text = 'schemas: [{subject: a, file: a.avsc}]\r\ntopics: [{name: a, records: [{value: ü\u00a0ü}]}]\r\n';
  const littleEndian = (each: string): Buffer => Buffer.from(each, 'utf16le');
  await withFolder(async (folder) => {
    const file = join(folder, 'seed.yaml');
    for (const encode of [(each: string) => each, littleEndian, (each: string) => littleEndian(each).swap16()])
      for (const mark of encode('') === '' ? ['', '\ufeff'] : ['\ufeff']) {
        await writeFile(file, encode(mark + text));
        await writeFile(join(folder, 'a.avsc'), encode(`${mark}"long"`));
        const { topics, schemas } = await readSeedFile(file, {});
        assert.deepEqual([topics[0]!.records[0]!.json, schemas[0]!.schema], ['{"value":"ü\u00a0ü"}', '"long"']);
      }
    await writeFile(file, littleEndian('topics: [{name: a}]'));
    await assert.rejects(readSeedFile(file, {}), /UTF-16 without a byte-order mark/);
    await writeFile(file, '# The shop\rtopics: [{name: a}]');
    assert.equal((await readSeedFile(file, {})).topics.length, 1);
    await writeFile(file, '# topics: [{name: a}]');
    await assert.rejects(readSeedFile(file, {}), /declares nothing/);
    await writeFile(file, text, 'latin1');
    await assert.rejects(readSeedFile(file, {}), /seed.yaml: .*line 2 is not UTF-8; save the file as UTF-8/);
  });
});

test('a listed topic completes that of the seed, and may not contradict it', async () => {
  const seed = await parseSeed('topics: [{name: a, replicationFactor: 1, records: [{key: k}]}]', 'seed.yaml', {});
  const add = (list: string) => withTopics(seed, topicsOfList(list, 'list')).topics;
  const [topic, ...others] = add('a:3:1:compact,a,b');
  assert.deepEqual(
    [topic!.partitions, topic!.configs.map(({ value }) => value), topic!.records.length, others.length],
    [3, ['compact'], 1, 1],
  );
  assert.throws(() => add('a:1:3'), /list: a has replicationFactor 3, but 1 at seed.yaml:1/);
  assert.throws(() => add('b:1,b:2'), /b has partitions 2, but 1/);
  assert.throws(() => add('b:::compact,b:::delete'), /b has cleanup.policy delete, but compact/);
});

test('numbers and flags in quotes mean the same as plain ones', async () => {
  const quoted = [
    'topics: [{name: a, partitions: "3"}]',
    'groups: [{name: g, offsets: [{topic: a, partition: "2", offset: "1"}]}]',
    'acls: [{principal: User:a, preset: producer, topics: [a], prefixed: "true", deny: "false"}]',
  ].join('\n');
  const read = (text: string) => parseSeed(text, 'seed.yaml', {});
  assert.deepEqual(await read(quoted), await read(quoted.replaceAll('"', '')));
});
