import { Ajv } from 'ajv';
import { Ajv2020 } from 'ajv/dist/2020.js';
import { Choices } from './choices.ts';
import { jsonValue, NEWER_DRAFT } from './json-schemas.ts';

const OPTIONS = { strict: false, validateSchema: false, meta: false, code: { optimize: false }, messages: false };
const [older, newer] = [new Ajv(OPTIONS), new Ajv2020(OPTIONS)];

function validatorOf(schema: Record<string, unknown>): (value: unknown) => boolean {
  const ajv = schema['$schema'] === NEWER_DRAFT ? newer : older;
  const validate = ajv.compile(schema);
  ajv.removeSchema(schema);
  return validate;
}

/** The two places where Confluent's rule was chosen: defaults make up for required properties, and `oneOf` may match twice. */
function relaxed(_: string, value: unknown): unknown {
  if (typeof value !== 'object' || value === null || Array.isArray(value)) return value;
  const { oneOf, required, ...rest } = value as { oneOf?: unknown; required?: string[]; properties?: Record<string, { default?: unknown }> };
  return {
    ...rest,
    ...(oneOf === undefined ? {} : { anyOf: oneOf }),
    ...(required === undefined ? {} : { required: required.filter((name) => rest.properties?.[name]?.default === undefined) }),
  };
}

/** A value that the writer's schema allows and the reader's does not, as JSON, if Ajv finds one among generated values. */
export function lostValue(reader: string, writer: string, attempts: number): string | undefined {
  const schema = JSON.parse(writer);
  const [isRead, isWritten] = [validatorOf(JSON.parse(reader, relaxed)), validatorOf(schema)];
  for (let attempt = 0; attempt < attempts; attempt++) {
    const value = jsonValue(new Choices(1).at(attempt), schema);
    if (isWritten(value) && !isRead(value)) return JSON.stringify(value);
  }
  return undefined;
}
