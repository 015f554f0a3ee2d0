import type { Gap } from '../../scan/index.ts';
import type { ScanTable } from '../duck/types.ts';
import type { Parameters } from '../messages.ts';
import { queryError } from '../sql-error.ts';
import { TopicRead } from '../stored/topic-read.ts';
import { type FieldType, hasDecimals, NULL } from '../types/field-type.ts';
import { type Bounds, boundsOf, NO_BOUNDS } from './bounds.ts';
import type { FeedSource } from './feeds.ts';
import type { EngineParts } from './parts.ts';
import type { Syntax, TableReference } from './syntax.ts';
import { DECODED_VALUE, type TopicTable } from './topic-table.ts';
import { topicView } from './topic-view.ts';
import { type Check, identifier, TypedValues } from './typed-values.ts';
import type { Uses } from './uses.ts';
import { ColumnChoice, type Concessions } from './view-columns.ts';

/** Schemas of the engine itself. */
const OWN_SCHEMAS = new Set(['chronik', 'main', 'temp', 'system', 'memory', 'information_schema', 'pg_catalog']);

/** A topic under one of the names by which a query refers to it. */
export interface NamedTopic {
  readonly table: TopicTable;
  readonly references: readonly TableReference[];
}

/** A topic in one attempt of a query. */
export interface TopicView extends FeedSource {
  readonly table: TopicTable;
  readonly bounds: Bounds;
  readonly columns: ColumnChoice;
  readonly checks: readonly Check[];
  readonly read: TopicRead;
}

/** The topics that a query reads, by the names of their views. */
export async function findTopics(
  { tables, isDescription }: Syntax,
  { catalog }: EngineParts,
  signal: AbortSignal,
): Promise<Map<string, NamedTopic>> {
  for (const reference of tables) await refuseUnquoted(reference, catalog);
  const byName = Map.groupBy(
    tables.filter(({ schema }) => !OWN_SCHEMAS.has(schema.toLowerCase())),
    ({ schema, name }) => viewName(schema, name).toLowerCase(),
  );
  const found = new Map<string, NamedTopic>();
  const nameOf = ([{ schema, name } = tables[0]!]: readonly TableReference[]): string =>
    schema === '' ? name : `${schema}.${name}`;
  await catalog.expect([...byName.values()].map(nameOf));
  for (const [key, references] of byName) {
    const topic = await catalog.find(nameOf(references));
    if (topic === undefined) continue;
    const { name } = references[0]!;
    if (references.some((each) => each.name !== name && each.name === topic.name))
      throw queryError(`${name} and ${topic.name} can't be used in one query, as they differ only in capitals`);
    found.set(key, { table: await catalog.table(topic, isDescription, signal), references });
  }
  return found;
}

/** Refuses a topic's name whose first parts the engine would take for its own catalog or schema. */
async function refuseUnquoted({ schema, name, node }: TableReference, topics: EngineParts['catalog']): Promise<void> {
  const catalog = String(node['catalog_name'] ?? '');
  const isOwn = (part: string): boolean => OWN_SCHEMAS.has(part.toLowerCase());
  if (catalog === '' && (!isOwn(schema) || schema.toLowerCase() === 'chronik')) return;
  const whole = [catalog, schema, name].filter((part) => part !== '').join('.');
  if ((catalog === '' || isOwn(catalog)) && !(await topics.topicNames()).includes(whole)) return;
  throw queryError(`the name ${whole} needs double quotes`, { hint: `write ${identifier(whole)}` });
}

/** The topics that a query reads, as views of the engine. */
export class Views {
  readonly byId = new Map<number, TopicView>();
  readonly #parts: EngineParts;
  readonly #reads: Map<string, TopicRead>;
  readonly #onGap: (topic: string, gap: Gap) => void;
  readonly #names: string[] = [];

  /** `reads` keeps each table's source for the next attempt. */
  constructor(parts: EngineParts, reads: Map<string, TopicRead>, onGap: (topic: string, gap: Gap) => void) {
    this.#onGap = onGap;
    this.#parts = parts;
    this.#reads = reads;
  }

  async create(
    topics: ReadonlyMap<string, NamedTopic>,
    query: { readonly syntax: Syntax; readonly parameters: Parameters },
    uses: Uses,
    concessions: Concessions,
  ): Promise<void> {
    const { duck, catalog, findSource } = this.#parts;
    const { syntax } = query;
    const scanTables: ScanTable[] = [];
    const statements: string[] = [];
    for (const [key, { table, references }] of topics) {
      const { topic, keyType, valueType } = table;
      const bounds = references.length === 1 ? await boundsOf(syntax.statement, references[0]!, duck) : NO_BOUNDS;
      let read = this.#reads.get(key);
      if (read === undefined) {
        read = new TopicRead(await catalog.ranges(topic, bounds, (gap) => this.#onGap(topic, gap)), this.#parts);
        await read.findStore(table, syntax);
        this.#reads.set(key, read);
      }
      const id = this.byId.size + 1;
      const value: FieldType = table.fields.size > 0 ? { kind: 'struct', fields: new Map(table.fields) } : table.value;
      table.isDecoded ||= hasDecimals(value);
      const columns = new ColumnChoice(table, syntax, uses, concessions);
      // Exact decimals are passed to the engine as JSON strings, so convert only those that it computes with.
      const isShownOnly = table.fields.size > 0 && !uses.has(DECODED_VALUE, 'json', 'computed');
      const exact = {
        key: exactType(columns.decodedKey ?? NULL),
        value: exactType(isShownOnly ? { kind: 'struct', fields: columns.fields } : valueWith(value, columns)),
      };
      const typed = new TypedValues(id);
      const { schema, name } = references[0]!;
      const definition = (rows: string): string => `create or replace view ${viewName(schema, name)} as ${rows}`;
      if (schema !== '') await duck.ask(`create schema if not exists ${identifier(schema)}`);
      this.#names.push(viewName(schema, name));
      const createView = async (rows: string): Promise<void> => void (await duck.ask(definition(rows)));
      const stored = await read.storedRows({ id, table, columns, typed }, query, createView);
      const { ranges } = read;
      const scanned = stored !== undefined && ranges.length === 0 ? undefined : topicView(id, table, columns, typed);
      statements.push(definition([stored, scanned].filter((each) => each !== undefined).join('\nunion all\n')));
      const source = await findSource(topic);
      this.byId.set(id, {
        topic,
        bounds,
        source,
        ranges,
        keyType,
        valueType,
        format: table.format,
        exact,
        projection: columns.projection(),
        table,
        columns,
        checks: typed.checks,
        read,
      });
      const recordsEstimate = ranges.reduce((sum, { from, to }) => sum + to - from, 0);
      scanTables.push({ id, keyType, valueType, recordsEstimate });
    }
    duck.setTables(scanTables);
    for (const each of statements) await duck.ask(each);
  }

  async drop(): Promise<void> {
    for (const name of this.#names) await this.#parts.duck.ask(`drop view if exists ${name}`);
  }
}

/** The type of whole values, with the types that the query has chosen for them or their fields. */
function valueWith(value: FieldType, { fields, decodedValue = NULL }: ColumnChoice): FieldType {
  if (value.kind !== 'struct' || hasDecimals(decodedValue)) return decodedValue;
  return { kind: 'struct', fields: new Map([...value.fields, ...fields]) };
}

function exactType(type: FieldType): FieldType | undefined {
  return hasDecimals(type) ? type : undefined;
}

function viewName(schema: string, name: string): string {
  return schema === '' ? identifier(name) : `${identifier(schema)}.${identifier(name)}`;
}
