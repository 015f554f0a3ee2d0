import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { describe, it } from 'node:test';
import { describeBroker, describeGroup, describeTopic, ServerConfig } from '../../src/config/index.ts';
import { brokerSchema, groupSchema, type Setting, topicSchema, topicSynonyms } from '../../src/config/schema/index.ts';
import { invalidValue } from '../../src/config/values.ts';
import { renderConfigReference } from '../../tools/generate-config-docs.ts';

type Fact = readonly [name: string, type: string, value: string | null, valid: string | null, synonym: string | null];
const facts = JSON.parse(readFileSync(new URL('../data/kafka-configs.json', import.meta.url), 'utf8')) as Record<
  'topic' | 'broker' | 'group',
  readonly Fact[]
>;

/** Settings whose default cannot be Kafka's, because they identify this node. */
const OWN_DEFAULT = new Set(['node.id', 'broker.id']);

describe('Kafka\u2019s settings', () => {
  for (const [kind, schema] of [
    ['topic', topicSchema],
    ['broker', brokerSchema],
    ['group', groupSchema],
  ] as const) {
    it(`every ${kind} setting of Kafka exists with its type and bounds, and its default or a note about that`, () => {
      for (const [name, type, value, valid] of facts[kind]) {
        const setting = schema.get(name);
        assert.ok(setting !== undefined, `${name} is there`);
        assert.equal(setting.type, type.toLowerCase(), name);
        if (!OWN_DEFAULT.has(name)) assert.equal(setting.kafkaDefault ?? setting.defaultValue, value, name);
        const low = /^\[(-?\d+),/.exec(valid ?? '');
        if (low !== null && valid?.endsWith('or -1') !== true) assert.equal(setting.min, Number(low[1]), name);
      }
    });
  }

  it('the default of a topic setting comes from the same broker setting as in Kafka', () => {
    for (const [name, , , , synonym] of facts.topic)
      assert.equal(topicSynonyms.get(name) ?? null, synonym ?? null, name);
  });
});

/** Kafka can change these while it runs. Here, key and trust stores can change only with the prefix of a listener. */
const NEEDS_RESTART = /^(listeners|listener\.security\.protocol\.map|cordoned\.log\.dirs|(ssl|sasl)\..*)$/;

// Recorded with `node compat/run.ts protocol/differential --record-settings`.
describe('DescribeConfigs of Apache Kafka', () => {
  type Row = readonly [name: string, type: number, defaultValue: string | null, readOnly: boolean];
  const text = readFileSync(new URL('../data/kafka-described-configs.json', import.meta.url), 'utf8');
  const recorded = JSON.parse(text) as Record<keyof typeof facts, readonly Row[]>;
  const config = new ServerConfig();

  for (const [kind, schema, described] of [
    ['topic', topicSchema, describeTopic(config, new Map(), null)],
    ['broker', brokerSchema, describeBroker(config, null)],
    ['group', groupSchema, describeGroup(config, new Map(), null)],
  ] as const) {
    it(`each of its ${kind} settings has the same type and default here, and can change if it can there`, () => {
      const wrong = recorded[kind].flatMap(([name, type, defaultValue, readOnly]) => {
        const row = described.find((each) => each.name === name);
        if (row?.type !== type) return `${name} with type ${type} and default ${defaultValue} is missing`;
        if (row.readOnly && !readOnly && !NEEDS_RESTART.test(name)) return `${name} is read-only`;
        const own = schema.get(name)!.kafkaDefault ?? row.value;
        return own === defaultValue || OWN_DEFAULT.has(name) ? [] : `${name} is ${own}, not ${defaultValue}`;
      });
      assert.deepEqual(wrong, []);
    });
  }
});

describe('all settings', () => {
  const all: readonly Setting[] = [...brokerSchema.values(), ...topicSchema.values(), ...groupSchema.values()];

  it('the default of every setting is valid', () => {
    for (const setting of all) {
      if (setting.defaultValue !== null)
        assert.equal(invalidValue(setting, setting.defaultValue), undefined, setting.name);
    }
  });

  it('every setting is documented in sentences', () => {
    for (const { name, documentation } of all) assert.match(documentation, /^[A-Z-].*\.$/s, name);
  });

  it('docs/configuration.md is up to date', () => {
    const page = readFileSync(new URL('../../docs/configuration.md', import.meta.url), 'utf8');
    assert.ok(
      page === renderConfigReference(),
      'docs/configuration.md is up to date: run node tools/generate-config-docs.ts',
    );
  });
});
