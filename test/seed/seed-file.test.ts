import assert from 'node:assert/strict';
import { test } from 'node:test';
import { parseSeed, topicsOfList } from '../../src/seed/index.ts';

test('a mistake in a seed file is reported with file and line', async () => {
  for (const [text, message] of [
    ['topics:\n  - name: a\n    partition: 3', /^seed.yaml:3: unknown field "partition"; did you mean partitions/],
    ['{"topics": [\n{"name": "a",\n"partitions": "3"}]}', /^seed.yaml:3: partitions must be a whole number from 1/],
    ['topics:\n  - a\n  - partitions: 1', /^seed.yaml:3: name is missing/],
    ['topics:\n  - a\n  - a', /^seed.yaml:3: a is already at seed.yaml:2/],
    ['topics: []\ntopics: []', /^seed.yaml:2: .*unique/],
    ['\n- orders', /^seed.yaml:2: this must be an object; the fields are settings, topics/],
    ['acls:\n  - principal: User:a\n    topics: [*a]', /^seed.yaml:3: there is no anchor a/],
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
