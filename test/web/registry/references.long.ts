// Replays what Apache Avro 1.12.1 and Confluent's registry 8.5 said about generated schemas.
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { test } from 'node:test';
import { gunzipSync } from 'node:zlib';
import type { SchemaType } from '../../../src/schemas/index.ts';
import { type ParsedSchema, type Policy, parseSchema } from '../../../src/schemas/index.ts';
import { confluentGuid } from '../../../src/web/registry/state/guids.ts';
import { avroSchema } from './generated/avro-schemas.ts';
import { type Pair, pairsOf } from './generated/choices.ts';
import { jsonSchema } from './generated/json-schemas.ts';
import { lostValue } from './generated/json-soundness.ts';
import { protobufSchema } from './generated/protobuf-schemas.ts';
import { losesValues } from './generated/protobuf-soundness.ts';

interface Recorded extends Pair {
  readonly type?: SchemaType;
  readonly invalid?: string;
  /** null: Avro's library gives up, which Confluent counts as incompatible. */
  readonly backward: boolean | null;
  readonly forward: boolean | null;
  readonly lenient?: boolean;
  /** Of `before`: the text that is stored, or its GUID and that of its normal form, and its descriptor. */
  readonly text?: string;
  readonly guids?: readonly string[];
  readonly serialized?: string;
}

function recorded<Row = Recorded>(name: string): Row[] {
  const lines = gunzipSync(readFileSync(new URL(`../../data/registry-${name}.jsonl.gz`, import.meta.url)));
  return String(lines)
    .trim()
    .split('\n')
    .map((line) => JSON.parse(line));
}

const confluent = recorded('confluent');
const parse = (type: SchemaType, text: string): Promise<ParsedSchema> => parseSchema(type, text, [], true);
const reads = (reader: ParsedSchema, writer: ParsedSchema, policy?: Policy): boolean =>
  reader.problemsReading(writer, policy).length === 0;

/** Names the documented reason for a verdict that differs; undefined if there is none. */
type Explain = (reader: ParsedSchema, writer: ParsedSchema, policy?: Policy) => Promise<string | undefined>;

/** Counts the verdicts that are equal, and those that differ by their reason. */
async function replay(type: SchemaType, rows: readonly Recorded[], explain?: Explain): Promise<Record<string, number>> {
  const counts: Record<string, number> = {};
  const count = (name: string): number => (counts[name] = (counts[name] ?? 0) + 1);
  for (const row of rows) {
    const parsing = Promise.all([parse(type, row.before), parse(type, row.after)]);
    if (row.invalid !== undefined) {
      await assert.rejects(parsing, /Invalid schema/, row.invalid);
      count('invalid');
      continue;
    }
    const [before, after] = await parsing;
    if (row.text !== undefined) assert.equal(before.text, row.text);
    if (row.guids !== undefined)
      assert.deepEqual(
        [before.text, before.normalized()].map((schema) => confluentGuid({ schema })),
        row.guids,
        row.before,
      );
    if (row.serialized !== undefined) assert.equal((await parse(type, row.serialized)).identity(), before.identity());
    const verdicts = [
      [after, before, row.backward],
      [before, after, row.forward],
      [after, before, row.lenient, 'LENIENT'],
    ] as const;
    for (const [reader, writer, expected, policy] of verdicts) {
      if (expected === undefined) continue;
      const reason =
        reads(reader, writer, policy) === (expected ?? false) ? 'equal' : await explain?.(reader, writer, policy);
      assert(
        reason !== undefined,
        `expected ${expected} (${policy ?? 'STRICT'}) for\n${reader.text}\nreading\n${writer.text}`,
      );
      count(reason);
    }
  }
  return counts;
}

const ofType = (type: SchemaType): Recorded[] => confluent.filter((row) => row.type === type);

test("the recorded pairs are those of today's generators", () => {
  const generators = [
    [avroSchema, recorded('avro')],
    [jsonSchema, ofType('JSON')],
    [protobufSchema, ofType('PROTOBUF')],
  ] as const;
  for (const [generate, rows] of generators)
    assert.deepEqual(
      pairsOf(generate, 100),
      rows.slice(0, 100).map(({ before, after }) => ({ before, after })),
    );
});

test("Avro has the verdicts and texts of Avro's library, and Confluent's normal form", async () => {
  assert.deepEqual(await replay('AVRO', recorded('avro')), { equal: 5_866, invalid: 67 });
  assert.deepEqual(await replay('AVRO', ofType('AVRO')), { equal: 976, invalid: 12 });
});

test("Protobuf has Confluent's texts, and its verdicts unless values are lost", async () => {
  const explain: Explain = async (reader, writer) =>
    !reads(reader, writer) && losesValues(reader.text, writer.text) ? 'values are lost' : undefined;
  assert.deepEqual(await replay('PROTOBUF', ofType('PROTOBUF'), explain), { equal: 3_949, 'values are lost': 51 });
});

/** A schema without the keywords that Confluent does not compare. */
function asConfluentSeesIt({ text }: ParsedSchema): Promise<ParsedSchema> {
  const seen = JSON.parse(text, (name, value) => {
    if (name === 'patternProperties') return { '^$': false };
    if (['if', 'then', 'else', 'contains', 'propertyNames'].includes(name)) return true;
    return value?.required
      ? { ...value, required: value.required.filter((each: string) => value.properties?.[each]) }
      : value;
  });
  return parse('JSON', JSON.stringify(seen));
}

test("JSON Schema has Confluent's texts, and its verdicts unless it overlooks a change", async () => {
  const explain: Explain = async (reader, writer, policy) => {
    const isStricter = policy === undefined && !reads(reader, writer);
    if (isStricter && reads(await asConfluentSeesIt(reader), await asConfluentSeesIt(writer)))
      return 'keyword not compared';
    if (isStricter && lostValue(reader.text, writer.text, 1_000) !== undefined) return 'values are lost';
    return `${reader.text}${writer.text}`.includes('unevaluatedProperties') ? 'unevaluatedProperties' : undefined;
  };
  assert.deepEqual(await replay('JSON', ofType('JSON'), explain), {
    equal: 8_634,
    'keyword not compared': 275,
    'values are lost': 72,
    unevaluatedProperties: 19,
  });
});

test('a compatible change keeps generated values readable', async () => {
  const judges = [
    ['JSON', 700, (reader: string, writer: string) => lostValue(reader, writer, 60) ?? false],
    ['PROTOBUF', 400, losesValues],
  ] as const;
  for (const [type, count, loses] of judges)
    for (const row of ofType(type).slice(0, count)) {
      const [before, after] = [await parse(type, row.before), await parse(type, row.after)];
      assert(reads(before, await parse(type, row.before)), `with itself: ${row.before}`);
      for (const [reader, writer] of [
        [after, before],
        [before, after],
      ] as const)
        if (reads(reader, writer))
          assert.equal(loses(reader.text, writer.text), false, `${reader.text}\nreading\n${writer.text}`);
    }
});

test("GUIDs of schemas with references, metadata and rules are Confluent's", () => {
  const rows = recorded<{ content: Parameters<typeof confluentGuid>[0]; guid: string }>('guids');
  assert.equal(rows.length, 300);
  for (const { content, guid } of rows) assert.equal(confluentGuid(content), guid, JSON.stringify(content));
});
