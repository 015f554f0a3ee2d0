import type { WebServices } from '../../api/index.ts';
import { isText } from '../../values/index.ts';
import { type FieldTypes, typeOf } from '../document/field-types.ts';
import { isObject } from '../request/json-object.ts';
import { topicTypes } from './topic-types.ts';

/** Newest records of a topic whose fields are described. */
const RECORDS = 200;
const FIELDS_MAX = 1_000;

/** The search engine, which also asks for mappings itself. */
export interface Searcher {
  answer(services: WebServices, topic: string, body: unknown, signal: AbortSignal): Promise<string>;
}

export interface Mapping {
  properties?: Record<string, Mapping>;
  type?: string;
  analyzer?: string;
  fields?: Readonly<Record<string, Mapping>>;
}

const PLACE: Readonly<Record<string, Mapping>> = {
  topic: { type: 'keyword' },
  partition: { type: 'integer' },
  offset: { type: 'long' },
  timestamp: { type: 'date' },
  '@timestamp': { type: 'date' },
};

/**
 * The fields of a topic, as its newest records have them: there is no other mapping, and each record may have fields of
 * its own.
 */
export async function mappingOf(
  engine: Searcher,
  services: WebServices,
  topic: string,
  signal: AbortSignal,
): Promise<Mapping> {
  const body = { size: RECORDS, track_total_hits: false, _source: ['key', 'value', 'headers'], timeout: '5s' };
  const { hits } = JSON.parse(await engine.answer(services, topic, body, signal)) as {
    hits: { hits: readonly { _source: object }[] };
  };
  const mapping: Mapping = { properties: { ...PLACE } };
  const budget = { left: FIELDS_MAX };
  for (const { _source } of hits.hits) describe(mapping, _source, budget);
  const analyzer = await services.host.ownNode.ask('analyzer', topic);
  declareTypes(mapping.properties!['value'] ?? {}, '', await topicTypes(services.host, topic, analyzer));
  if (analyzer !== 'standard') nameAnalyzer(mapping, analyzer);
  return mapping;
}

function declareTypes({ properties = {} }: Mapping, prefix: string, types: FieldTypes): void {
  for (const [name, own] of Object.entries(properties)) {
    const kind = own.type === undefined ? undefined : typeOf(types, prefix + name)?.kind;
    if (kind === 'time') own.type = 'date';
    else if (kind === 'keyword' && own.type === 'text') own.type = kind;
    declareTypes(own, `${prefix}${name}.`, types);
  }
}

function nameAnalyzer(mapping: Mapping, analyzer: string): void {
  if (mapping.type === 'text') mapping.analyzer = analyzer;
  for (const each of Object.values(mapping.properties ?? {})) nameAnalyzer(each, analyzer);
}

/** The full names and types of all fields. */
export function typesIn({ properties, fields }: Mapping, prefix: string): (readonly [name: string, type: string])[] {
  return Object.entries({ ...properties, ...fields }).flatMap(([name, own]) => [
    [prefix + name, own.type ?? 'object'] as const,
    ...typesIn(own, `${prefix}${name}.`),
  ]);
}

function describe(mapping: Mapping, value: unknown, budget: { left: number }): void {
  if (value === null || value === undefined) return;
  if (Array.isArray(value)) for (const each of value) describe(mapping, each, budget);
  else if (isObject(value)) {
    mapping.properties ??= {};
    delete mapping.type;
    delete mapping.fields;
    for (const [name, each] of Object.entries(value)) {
      if (!Object.hasOwn(mapping.properties, name)) {
        if (budget.left-- <= 0) return;
        Object.defineProperty(mapping.properties, name, { value: {}, enumerable: true, writable: true });
      }
      describe(mapping.properties[name]!, each, budget);
    }
  } else if (mapping.properties === undefined && (mapping.type === undefined || valueType(value) !== mapping.type)) {
    const areNumbers = typeof value === 'number' && (mapping.type === 'long' || mapping.type === 'double');
    const type = mapping.type === undefined ? valueType(value) : areNumbers ? 'double' : 'text';
    mapping.type = type;
    if (type === 'text') mapping.fields = { keyword: { type: 'keyword' } };
  }
}

function valueType(value: unknown): string {
  if (typeof value === 'boolean') return 'boolean';
  if (typeof value === 'number') return Number.isInteger(value) ? 'long' : 'double';
  return isText(String(value)) ? 'text' : 'date';
}
