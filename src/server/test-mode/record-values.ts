// Converts between the values of a JavaScript test and the JSON of the routes.
import { types } from 'node:util';
import { isObject } from '../../base/index.ts';

/** `Number.prototype.toPrecision` takes no more. */
const PRECISION_MAX = 100;

/** As in kafkajs, a header with an array of strings or bytes is repeated. Mistakes are left to the route. */
export function withRepeatedHeaders(records: unknown): unknown {
  if (!Array.isArray(records)) return records;
  const isRepeated = (value: unknown): value is unknown[] =>
    Array.isArray(value) &&
    value.every((each) => each === null || typeof each === 'string' || types.isUint8Array(each));
  return records.map((record: unknown) => {
    if (!isObject(record) || !isObject(record['headers'])) return record;
    const given = record['headers'];
    const headers = (types.isMap(given) ? [...given] : Object.entries(given)).flatMap(([name, value]) =>
      value === undefined ? [] : (isRepeated(value) ? value : [value]).map((each) => ({ name, value: each })),
    );
    return { ...record, headers };
  });
}

/** Applies {@link withRepeatedHeaders} to the topics of a seed or a reset. */
export function withTopicRecords<Content>(content: Content): Content {
  if (!isObject(content) || !Array.isArray(content['topics'])) return content;
  const topics = content['topics'].map((topic: unknown) =>
    isObject(topic) ? { ...topic, records: withRepeatedHeaders(topic['records']) } : topic,
  );
  return { ...content, topics };
}

/** Parses JSON. A number that a double would change becomes a bigint if it is an integer, and otherwise a Decimal. */
export async function parseWithoutRounding(text: string) {
  const { Decimal, exactNumber } = await import('../../decoding/index.ts');
  return JSON.parse(text, (_, value: unknown, context?: { readonly source: string }) => {
    if (typeof value !== 'number') return value;
    const { source } = context!;
    const exact = exactNumber(source, value);
    if (typeof exact === 'bigint') return String(value) === source && BigInt(value) === exact ? value : exact;
    return exact instanceof Decimal && !isPrintOf(value, source) ? exact : value;
  });
}

/** Some programs print a double with more digits than it needs, such as 0.10000000000000001. */
function isPrintOf(value: number, source: string): boolean {
  const digitsOf = (text: string): string => text.replace(/e.*|\D/gi, '').replace(/^0+/, '');
  const digits = digitsOf(source);
  return digits.length <= PRECISION_MAX && digitsOf(value.toPrecision(digits.length)) === digits;
}
