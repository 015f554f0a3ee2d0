import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { Decoder, toJson } from '../../../src/decoding/index.ts';
import { type KafkaRecord, RecordBatchBuilder } from '../../../src/protocol/index.ts';
import type { FilterError } from '../../../src/web/messages/filter/sandbox.ts';
import { ScriptMatcher } from '../../../src/web/messages/filter/script-matcher.ts';
import { TextMatcher } from '../../../src/web/messages/filter/text-matcher.ts';
import { fc } from '../../support/fast-check.ts';

const decoder = new Decoder({ byId: () => Promise.resolve(undefined) });
const create = (code: string) => ScriptMatcher.create(code, 'orders', decoder);

function record(value: unknown, more: Partial<KafkaRecord> = {}): KafkaRecord {
  const bytes = value === null ? null : Buffer.from(typeof value === 'string' ? value : toJson(value));
  return { offset: 5, timestamp: 1_700_000_000_000, key: Buffer.from('k'), value: bytes, headers: [], ...more };
}

async function matches(code: string, given: KafkaRecord): Promise<boolean> {
  return (await create(code)).match(given, 2);
}

describe('filters in JavaScript', () => {
  it('are expressions or bodies of functions, with everything of a record', async () => {
    const headers = [{ key: 'source', value: Buffer.from('web') }];
    const given = record({ total: 120, lines: [{ sku: 'a' }], name: 'Ada' }, { headers });
    for (const code of [
      'value.total > 100 && headers.source == "web"',
      "value.lines.some((line) => line.sku === 'a')",
      'value.lines.length == 1 && value.name.startsWith("A")',
      'const total = value.total; return total > 100;',
      'offset == 5 && partition == 2 && key == "k" && topic === "orders" // and a remark',
      'new Date(timestamp).getUTCFullYear() === 2023',
      '({ ...value }).total == 120',
    ])
      assert.equal(await matches(code, given), true, code);
    assert.equal(await matches('value.total > 100 && headers.source == "app"', given), false);
  });

  it('compare large integers exactly', async () => {
    const given = record('{"id":9007199254740993}');
    assert.equal(await matches('value.id == 9007199254740993', given), true);
    assert.equal(await matches('value.id == 9007199254740992', given), false);
    assert.equal(await matches('[value.id].includes(9007199254740993)', given), true);
  });

  it('decide as without the conditions that are checked first', async () => {
    const value = fc.record(
      {
        a: fc.oneof(fc.integer({ min: -2, max: 2 }), fc.constantFrom('', '1', 'web', true, null)),
        b: fc.record({ c: fc.integer({ min: 0, max: 2 }) }),
      },
      { requiredKeys: [] },
    );
    const operator = fc.constantFrom('==', '===', '!=', '!==', '<', '<=', '>', '>=');
    const condition = fc
      .tuple(
        fc.constantFrom('value.a', 'value.b.c', 'value?.b?.c', 'headers.x'),
        operator,
        fc.constantFrom('1', '0', "'web'", 'null', 'true'),
      )
      .map((parts) => parts.join(' '));
    await fc.assert(
      fc.property(value, fc.array(condition, { minLength: 1, maxLength: 3 }), async (each, conditions) => {
        const code = conditions.join(' && ');
        // A template string keeps conditions from being found, and `value` within it all fields.
        assert.equal(await matches(code, record(each)), await matches(`\`value\` && ${code}`, record(each)), code);
      }),
      { seed: 8, numRuns: 150 },
    );
  });

  it('name their mistakes, and the record that caused them', async () => {
    await assert.rejects(create('value.total >'), (error: FilterError) => error.fault.line !== undefined);
    const matcher = await create('value.address.city == "x" || true');
    assert.equal(matcher.match(record({}), 1), false);
    assert.equal(matcher.match(record(null), 1), false, 'a tombstone is no mistake');
    const { count, first } = matcher.summary()!;
    assert.deepEqual([count, first.line, first.column, first.partition, first.offset], [1, 1, 14, 1, 5]);
  });

  it('reach nothing, and end when they take too much', async () => {
    const names = ['process', 'require', 'fetch', 'globalThis.process', 'std', 'os', 'setTimeout'];
    assert.equal(await matches(names.map((name) => `typeof ${name} === 'undefined'`).join(' && '), record({})), true);
    await assert.rejects(matches('while (true);', record({})), /takes longer than 500 ms/);
    const large = 'const all = []; for (;;) all.push(new Uint8Array(8e6));';
    await assert.rejects(matches(large, record({})), /takes more than 32 MB/);
    assert.equal(await matches('"x".repeat(1e6) != ""', record({})), false);
  });

  it('have their limit of memory for all allocations together, over all records', async () => {
    const keep = (count: number) =>
      `globalThis.all ??= []; while (all.length < ${count}) all.push(new Uint8Array(1e6));`;
    assert.equal(await matches(`${keep(30)} return true`, record({})), true);
    await assert.rejects(matches(`${keep(100)} return true`, record({})), /takes more than 32 MB/);
    const hiding = await create(`try { ${keep(100)} } catch {} return true`);
    assert.equal(hiding.match(record({}), 0), true);
    assert.throws(() => hiding.match(record({}), 0), /takes more than 32 MB/);
    assert.equal(await matches(`${keep(30)} return true`, record({})), true, 'other filters have their own');
  });
});

describe('searching for text', () => {
  const find = (text: string, given: KafkaRecord) => new TextMatcher(text, decoder).match(given);

  it('skips batches only where their bytes tell what is shown', () => {
    const batch = (value: string | Buffer, header = 'source'): Buffer => {
      const builder = new RecordBatchBuilder();
      const headers = [{ key: header, value: Buffer.from([0, 0, 0, 0, 1]) }];
      builder.append({ key: null, value: Buffer.from('x'.repeat(200)), timestamp: 0 });
      builder.append({ key: Buffer.from('k'), value: Buffer.from(value), headers, timestamp: 2 ** 40 });
      return builder.build();
    };
    const canSkip = (last: Buffer) => new TextMatcher('köln', decoder).canSkip(Buffer.concat([batch('a'), last]));
    assert.equal(canSkip(batch('{"city":"Bonn"}')), true);
    for (const value of ['KÖLN', '"K\\u00D6ln"', Buffer.from([0, 0, 0, 0, 1, 2]), Buffer.from([0x81, 0xa1, 0x61, 1])])
      assert.equal(canSkip(batch(value)), false);
    assert.equal(canSkip(batch('b', '__value_schema_id')), false);
  });

  it('finds it in keys, values and headers, in any case unless it has capitals', () => {
    const given = record({ city: 'Köln', total: 5 }, { headers: [{ key: 'Trace', value: Buffer.from('AbC') }] });
    for (const text of ['köln', 'Köln', '"total":5', 'abc', 'trace', 'AbC', 'k'])
      assert.equal(find(text, given), true, text);
    for (const text of ['KÖLN', 'ABC', 'a.c', 'koln']) assert.equal(find(text, given), false, text);
    assert.equal(find('köln', record('{"city":"K\\u00f6ln"}')), true);
  });
});
