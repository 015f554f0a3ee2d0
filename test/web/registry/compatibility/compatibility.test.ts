import assert from 'node:assert/strict';
import { suite, test } from 'node:test';
import type { SchemaType } from '../../../../src/schemas/index.ts';
import { type ParsedSchema, parseSchema } from '../../../../src/schemas/index.ts';
import { avroCases } from './avro-cases.ts';
import type { Case } from './case.ts';
import { jsonCases } from './json-cases.ts';
import { protobufCases } from './protobuf-cases.ts';

const all: readonly (readonly [SchemaType, readonly Case[]])[] = [
  ['AVRO', avroCases],
  ['JSON', jsonCases],
  ['PROTOBUF', protobufCases],
];

/** `true`, or the names of the problems. */
function verdict(reader: ParsedSchema, writer: ParsedSchema): true | readonly string[] {
  const problems = reader.problemsReading(writer);
  return problems.length === 0 ? true : [...new Set(problems.map(({ errorType }) => errorType))];
}

function expect(actual: true | readonly string[], expected: true | string, direction: string): void {
  if (actual === true || expected === true)
    assert.equal(actual === true ? actual : String(actual), expected, direction);
  else assert(actual.includes(expected), `${direction}: ${actual} instead of ${expected}`);
}

for (const [type, cases] of all)
  suite(`compatibility of ${type}`, () => {
    const parse = (schema: unknown): Promise<ParsedSchema> =>
      parseSchema(type, typeof schema === 'string' ? schema : JSON.stringify(schema), [], true);
    for (const [title, before, after, backward, forward] of cases)
      test(title, async () => {
        const [old, latest] = [await parse(before), await parse(after)];
        expect(verdict(latest, old), backward, 'backward');
        expect(verdict(old, latest), forward, 'forward');
        assert.equal(verdict(old, old), true, 'with itself');
        assert.equal(verdict(latest, latest), true, 'with itself');
      });
  });
