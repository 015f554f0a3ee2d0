import type { SchemaType } from '../../../src/schemas/index.ts';
import type { Case, Group } from './recorded.ts';

/** Where Chronik means to differ from a reference. docs/internals/decoding.md lists what users can see of this. */
interface Difference {
  readonly name: string;
  readonly outcome: RegExp;
  /** Matches the reference's error message. */
  readonly refusal?: RegExp;
  readonly json?: RegExp;
  readonly schema?: RegExp;
}

const DIFFERENCES: Readonly<Record<SchemaType, readonly Difference[]>> = {
  // Values that only Chronik accepts were decoded by the library, and are compared like all others.
  AVRO: [
    {
      name: 'NaN and Infinity are text',
      outcome: /^accepted/,
      refusal: /^Expected (float|double). Got VALUE_STRING/,
      json: /"NaN"|Infinity"/,
    },
    { name: 'a union needs no name', outcome: /^accepted/, refusal: /^Expected start-union/ },
    {
      name: 'a union needs no name',
      outcome: /^accepted/,
      refusal: /^Expected (map|record)-start/,
      json: /"(map|shop\.R\d+)":[^{]/,
    },
    {
      name: 'a union needs no name',
      outcome: /^accepted/,
      refusal: /^DateTimeParse/,
      json: /\{"int":""\}/,
      schema: /"map"/,
    },
    { name: 'null is a tombstone', outcome: /^refused: it is a tombstone/, json: /^null$/ },
    { name: 'no number becomes Infinity', outcome: /fits a float, not (1e\+39|\d{41}\.5)$/ },
  ],
  PROTOBUF: [
    // Python's parser converts these, for example 1.5 and 2^32 into symbols of an enum.
    {
      name: 'no other type is converted',
      outcome: /must be one of .*, not (true|[\d.]+\.\d+|\d{10,}|1e\+39|the text " 1")$/,
    },
    { name: 'no other type is converted', outcome: /fits a (float|double), not (true|the text " 1")$/ },
    { name: 'no other type is converted', outcome: /must be an object \(.*\), not (an array|the text "")$/ },
    { name: 'Base64 has no other characters', outcome: /must be bytes in Base64, not the text "(.*[^\w+/-].*|.)"$/ },
    {
      name: 'an invalid duration shows its fields',
      outcome: /^decoded$/,
      refusal: /Sign mismatch|Duration is not valid/,
    },
  ],
  JSON: [
    // The library knows that these are evaluated in draft 2020-12 only; both drafts say so.
    {
      name: 'additional properties are evaluated',
      outcome: /^accepted/,
      refusal: /^unevaluatedProperties/,
      schema: /2019-09.*"additionalProperties":\{"type":"integer"\}/,
    },
  ],
};

export function explanation(type: SchemaType, outcome: string, each: Case, group: Group): string | undefined {
  const fits = (pattern: RegExp | undefined, text = ''): boolean => pattern?.test(text) ?? true;
  return DIFFERENCES[type].find(
    (difference) =>
      fits(difference.outcome, outcome) &&
      fits(difference.refusal, each.refusal) &&
      fits(difference.json, each.json) &&
      fits(difference.schema, group.schema),
  )?.name;
}
