import { Limiter, workerFile } from '../../../base/index.ts';
import type { MetadataResponseTopic } from '../../../protocol/generated/metadata.ts';
import type { WebServices } from '../../api/index.ts';
import { sharedSetups } from '../../ingest/index.ts';
import { newestOffsets, type ReadPool, readWhole } from '../../read/index.ts';
import { offsetCount } from '../../scan/index.ts';
import type { StoredPartition } from '../../store/index.ts';
import { type FieldTypes, typeOf } from '../document/field-types.ts';
import { commonType, type FieldKinds, type ValueType } from './field-kinds.worker.ts';
import { readableRanges } from './readable-ranges.ts';
import { topicTypes } from './topic-types.ts';

/** Newest records of a topic whose fields are described. */
const RECORDS = 200;
const FIELDS_MAX = 1_000;
/** Compaction and transactions leave offsets without a record. The newest offsets are widened this often by this factor. */
const [WIDENINGS_MAX, WIDENING] = [6, 4];
const TOPICS_AT_ONCE = 16;

/** The search engine, as its hints use it. */
export interface Searcher {
  readonly pool: ReadPool | undefined;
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
 * The fields of topics by name, as their newest records have them: there is no other mapping, and each record may have
 * fields of its own. Topics that are alike share one object. The caller checks that its user may read the topics.
 */
export async function mappingsOf(
  { pool }: Pick<Searcher, 'pool'>,
  services: WebServices,
  topics: readonly MetadataResponseTopic[],
  signal: AbortSignal,
): Promise<Map<string, Mapping>> {
  const { host } = services;
  const [setups, stored = []] = await Promise.all([
    host.shared.get(sharedSetups).current(),
    pool?.partitionsOfAll(new Map(topics.map(({ name, topicId }) => [topicId, name!]))),
  ]);
  const storedById = Map.groupBy(stored, ({ topicId }) => topicId);
  const limiter = new Limiter(TOPICS_AT_ONCE);
  // By their declarations, and then by all else that a mapping is made from.
  const made = new Map<string, Map<string, Mapping>>();
  const entryOf = async (topic: MetadataResponseTopic): Promise<[string, Mapping]> => {
    signal.throwIfAborted();
    const [name, partitions] = [topic.name!, storedById.get(topic.topicId) ?? []];
    const found = await fieldKindsOf(pool, services, topic, partitions, signal);
    const analyzer = partitions[0]?.analyzer ?? (await host.ownNode.ask('analyzer', name));
    const types = await topicTypes(host, name, analyzer, { setups, stored: partitions[0] });
    const key = JSON.stringify([analyzer, types.rules, types.units, found.records > 0]) + [...found.types].join();
    const alike = made.getOrInsertComputed(types.declared, () => new Map());
    return [name, alike.getOrInsertComputed(key, () => mappingOf(found, analyzer, types))];
  };
  return new Map(await Promise.all(topics.map((topic) => limiter.run(() => entryOf(topic)))));
}

async function fieldKindsOf(
  pool: ReadPool | undefined,
  services: WebServices,
  { name, topicId, partitions: { length } }: MetadataResponseTopic,
  partitions: readonly StoredPartition[],
  signal: AbortSignal,
): Promise<FieldKinds> {
  const topic = name!;
  const all = await readableRanges(services.kafka, topic, partitions, length);
  const read = { topic, topicId, partitions, program: workerFile('web/search/engine/field-kinds'), task: topic };
  for (let round = 0, count = RECORDS; ; round++, count *= WIDENING) {
    const found = await readWhole<FieldKinds>(services, pool, { ...read, ranges: newestOffsets(all, count) }, signal);
    const records = found.reduce((sum, each) => sum + each.records, 0);
    if (count < offsetCount(all) && records < RECORDS && round < WIDENINGS_MAX) continue;
    const types = found[0]?.types ?? new Map<string, ValueType>();
    for (const each of found.slice(1))
      for (const [path, type] of each.types) types.set(path, commonType(types.get(path), type));
    return { records, types };
  }
}

function mappingOf({ records, types }: FieldKinds, analyzer: string, declared: FieldTypes): Mapping {
  const sides = records > 0 ? { key: {}, value: {}, headers: {} } : {};
  const mapping: Mapping = { properties: { ...PLACE, ...sides } };
  for (const path of [...types.keys()].sort().slice(0, FIELDS_MAX))
    describe(mapping, JSON.parse(path), types.get(path)!);
  declareTypes(mapping.properties!['value'] ?? {}, '', declared);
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

type NamedType = readonly [name: string, type: string];

/** The full names and types of all fields. */
export function typesIn({ properties, fields }: Mapping, prefix: string, found: NamedType[] = []): NamedType[] {
  for (const named of [properties, fields])
    for (const name in named) {
      found.push([prefix + name, named[name]!.type ?? 'object']);
      typesIn(named[name]!, `${prefix}${name}.`, found);
    }
  return found;
}

/** A field that is an object in some records is one in the mapping. */
function describe(root: Mapping, path: readonly string[], type: ValueType): void {
  let mapping = root;
  for (const name of path) {
    if (mapping.type !== undefined) {
      delete mapping.type;
      delete mapping.fields;
    }
    mapping.properties ??= {};
    if (!Object.hasOwn(mapping.properties, name))
      Object.defineProperty(mapping.properties, name, { value: {}, enumerable: true, writable: true });
    mapping = mapping.properties[name]!;
  }
  if (mapping.properties !== undefined) return;
  mapping.type = type;
  if (type === 'text') mapping.fields = { keyword: { type: 'keyword' } };
}
