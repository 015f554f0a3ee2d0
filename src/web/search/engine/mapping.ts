import { Limiter, workerFile } from '../../../base/index.ts';
import type { MetadataResponseTopic } from '../../../protocol/generated/metadata.ts';
import type { WebServices } from '../../api/index.ts';
import { type Setups, sharedSetups } from '../../ingest/index.ts';
import { newestOffsets, type ReadPool, readWhole } from '../../read/index.ts';
import { offsetCount } from '../../scan/index.ts';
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
 * fields of its own. The caller checks that its user may read the topics.
 */
export async function mappingsOf(
  { pool }: Pick<Searcher, 'pool'>,
  services: WebServices,
  topics: readonly MetadataResponseTopic[],
  signal: AbortSignal,
): Promise<Map<string, Mapping>> {
  const setups = await services.host.shared.get(sharedSetups).current();
  const limiter = new Limiter(TOPICS_AT_ONCE);
  const entryOf = async (topic: MetadataResponseTopic): Promise<[string, Mapping]> => {
    signal.throwIfAborted();
    return [topic.name!, await mappingOf(pool, services, topic, setups, signal)];
  };
  return new Map(await Promise.all(topics.map((topic) => limiter.run(() => entryOf(topic)))));
}

async function mappingOf(
  pool: ReadPool | undefined,
  services: WebServices,
  { name, topicId, partitions: { length } }: MetadataResponseTopic,
  setups: Setups,
  signal: AbortSignal,
): Promise<Mapping> {
  const { kafka, host } = services;
  const topic = name!;
  const partitions = (await pool?.partitionsOf(topic, topicId)) ?? [];
  const all = await readableRanges(kafka, topic, partitions, length);
  const read = { topic, topicId, partitions, program: workerFile('web/search/engine/field-kinds'), task: topic };
  let found: readonly FieldKinds[] = [];
  for (let round = 0, count = RECORDS; round <= WIDENINGS_MAX; round++, count *= WIDENING) {
    found = await readWhole<FieldKinds>(services, pool, { ...read, ranges: newestOffsets(all, count) }, signal);
    if (count >= offsetCount(all) || found.reduce((sum, { records }) => sum + records, 0) >= RECORDS) break;
  }
  const types = new Map<string, ValueType>();
  for (const each of found) for (const [path, type] of each.types) types.set(path, commonType(types.get(path), type));
  const sides = found.some(({ records }) => records > 0) ? { key: {}, value: {}, headers: {} } : {};
  const mapping: Mapping = { properties: { ...PLACE, ...sides } };
  for (const path of [...types.keys()].sort().slice(0, FIELDS_MAX))
    describe(mapping, JSON.parse(path), types.get(path)!);
  const analyzer = partitions[0]?.analyzer ?? (await host.ownNode.ask('analyzer', topic));
  declareTypes(
    mapping.properties!['value'] ?? {},
    '',
    await topicTypes(host, topic, analyzer, { setups, stored: partitions[0] }),
  );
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
