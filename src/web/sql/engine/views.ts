import { type Gap, heldIn, offsetCount, type ScanRange } from '../../scan/index.ts';
import { COUNTS_FUNCTION, type ScanTable } from '../duck/types.ts';
import type { SavedRun, Snapshot, TopicMarks } from '../messages.ts';
import { queryError } from '../sql-error.ts';
import { type ReadQuery, TopicRead } from '../stored/topic-read.ts';
import { type FieldType, hasDecimals, NULL } from '../types/field-type.ts';
import { type Bounds, boundsOf, NO_BOUNDS } from './bounds.ts';
import { currentPlaces } from './current-rows.ts';
import type { FeedSource } from './feeds.ts';
import type { EngineParts } from './parts.ts';
import { withinSnapshot } from './snapshot.ts';
import { parseQuery, type Syntax, type TableReference } from './syntax.ts';
import { DECODED_VALUE, type TopicTable } from './topic-table.ts';
import { topicView } from './topic-view.ts';
import { type Check, identifier, TypedValues } from './typed-values.ts';
import { Uses } from './uses.ts';
import { ColumnChoice, type Concessions, NO_CONCESSIONS } from './view-columns.ts';

/** Schemas of the engine itself. */
const OWN_SCHEMAS = new Set(['chronik', 'main', 'temp', 'system', 'memory', 'information_schema', 'pg_catalog']);

/** A topic under one of the names by which a query refers to it. */
export interface NamedTopic {
  readonly table: TopicTable;
  readonly references: readonly TableReference[];
  readonly isCurrent: boolean;
}

interface ViewQuery extends ReadQuery {
  /** The query before its translation, which decides the types of the columns. */
  readonly written: Syntax;
  readonly uses: Uses;
  readonly snapshot?: Snapshot | undefined;
  readonly saved?: SavedRun | undefined;
  /** The views have their columns, but no records. */
  readonly isDeclared?: boolean;
}

interface ViewPlan extends Pick<TopicView, 'table' | 'bounds'> {
  readonly key: string;
  readonly name: string;
  readonly marked: TopicMarks | null;
}

/** A topic in one attempt of a query. */
export interface TopicView extends FeedSource {
  readonly table: TopicTable;
  readonly bounds: Bounds;
  readonly columns: ColumnChoice;
  readonly checks: readonly Check[];
  readonly read: TopicRead;
}

/** The topics that a query reads, by the names of their views. `hasPublic`: topics are also in the schema `public`. */
export async function findTopics(
  { tables, isDescription }: Syntax,
  { catalog }: EngineParts,
  signal: AbortSignal,
  hasPublic: boolean,
): Promise<Map<string, NamedTopic>> {
  for (const reference of tables) await refuseUnquoted(reference, catalog);
  const byName = Map.groupBy(
    tables.filter(({ schema }) => !OWN_SCHEMAS.has(schema.toLowerCase())),
    ({ schema, name }) => viewName(schema, name).toLowerCase(),
  );
  const found = new Map<string, NamedTopic>();
  const nameOf = ([{ schema, name } = tables[0]!]: readonly TableReference[]): string =>
    schema === '' || (hasPublic && schema.toLowerCase() === 'public') ? name : `${schema}.${name}`;
  await catalog.expect([...byName.values()].map(nameOf));
  for (const [key, references] of byName) {
    const topic = await catalog.find(nameOf(references));
    if (topic === undefined) continue;
    const { name } = references[0]!;
    if (references.some((each) => each.name !== name && each.name === topic.name))
      throw queryError(`${name} and ${topic.name} can't be used in one query, as they differ only in capitals`);
    const table = await catalog.table(topic, isDescription, signal);
    found.set(key, { table, references, isCurrent: topic.isCurrent === true });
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
  hasFixedRanges = false;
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

  async create(topics: ReadonlyMap<string, NamedTopic>, query: ViewQuery, concessions: Concessions): Promise<void> {
    const { duck } = this.#parts;
    const statements: string[] = [];
    this.hasFixedRanges = query.saved?.ranges !== undefined;
    for (const [key, { table, references, isCurrent }] of topics) {
      const { schema, name } = references[0]!;
      if (schema !== '') await duck.ask(`create schema if not exists ${identifier(schema)}`);
      const marked = await this.#marksOf(key, table, isCurrent, query);
      let places: string | undefined;
      // Any record can supersede a row, so the keys are read without the query's bounds. They are read first, so that
      // the offsets of the rows include them.
      if (isCurrent && !query.isDeclared && marked === null) {
        const keys = identifier(`keys of ${this.byId.size + 1}`);
        places = currentPlaces(table, keys);
        const syntax = { ...(await parseQuery(duck, places)), isDescription: query.syntax.isDescription };
        const own = {
          syntax,
          written: syntax,
          snapshot: query.snapshot,
          parameters: [],
          uses: new Uses(syntax.statement, syntax.hasHiddenUses, false),
        };
        const rows = await this.#add(
          { key: `${key} keys`, name: keys, table, bounds: NO_BOUNDS, marked },
          own,
          NO_CONCESSIONS,
        );
        statements.push(definition(keys, rows));
      }
      const bounds =
        references.length === 1 && !query.isDeclared
          ? await boundsOf(query.syntax.statement, references[0]!, duck)
          : NO_BOUNDS;
      const saved = isCurrent ? undefined : query.saved;
      const window = saved?.window;
      const fromMs = Math.max(bounds.fromMs, window?.fromMs ?? bounds.fromMs);
      const view = { key, name: viewName(schema, name), table, bounds: { ...bounds, fromMs }, marked };
      const hasHiddenRows = places !== undefined || window !== undefined;
      const all = await this.#add(view, { ...query, saved, hasHiddenRows }, concessions);
      const rows = window === undefined ? all : withinWindow(all, window);
      const current = `from (${rows}) semi join (${places}) using (_partition, _offset)`;
      statements.push(definition(view.name, places === undefined ? rows : current));
    }
    this.#setTables();
    for (const each of statements) await duck.ask(each);
  }

  /** They are found before the offsets of the rows, so that these include all records that have superseded others. */
  async #marksOf(key: string, table: TopicTable, isCurrent: boolean, query: ViewQuery): Promise<TopicMarks | null> {
    const { topic, format } = table;
    if (query.isDeclared || query.syntax.isDescription || (isCurrent && format !== undefined)) return null;
    const known = this.#reads.get(key);
    if (known !== undefined) return known.marked;
    if (query.snapshot !== undefined) await withinSnapshot([], query.snapshot, table, this.#parts);
    const pinned = query.snapshot?.get(topic)?.ranges;
    const marked = await this.#parts.findMarks({ topic, kind: isCurrent ? 'current' : 'ids', pinned });
    for (const gap of marked?.gaps ?? []) this.#onGap(topic, gap);
    return marked;
  }

  #setTables(...more: readonly ScanTable[]): void {
    const scanTables = [...this.byId].map(([id, { keyType, valueType, ranges, read }]) => {
      const recordsEstimate = offsetCount(ranges);
      return { id, keyType, valueType, recordsEstimate, marks: read.marks };
    });
    this.#parts.duck.setTables([...scanTables, ...more]);
  }

  /** Returns the query for the view's rows. `key` names its source in all attempts. */
  async #add(
    { key, name, table, bounds, marked }: ViewPlan,
    query: ViewQuery,
    concessions: Concessions,
  ): Promise<string> {
    const { duck, catalog, findSource } = this.#parts;
    const { syntax, uses } = query;
    const { topic, keyType, valueType } = table;
    const source = findSource(topic);
    // An error of the steps before it is reported first.
    source.catch(() => {});
    let read = this.#reads.get(key);
    if (read === undefined) {
      const all = query.isDeclared ? [] : await catalog.ranges(topic, bounds, (gap) => this.#onGap(topic, gap));
      const ranges = query.saved?.ranges === undefined ? all : withinRanges(all, query.saved.ranges.get(topic) ?? []);
      const { snapshot } = query;
      read = new TopicRead(
        snapshot ? await withinSnapshot(ranges, snapshot, table, this.#parts) : ranges,
        this.#parts,
        marked,
      );
      await read.findStore(table, syntax);
      this.#reads.set(key, read);
    }
    const id = this.byId.size + 1;
    const value: FieldType = table.fields.size > 0 ? { kind: 'struct', fields: new Map(table.fields) } : table.value;
    table.isDecoded ||= hasDecimals(value);
    const columns = new ColumnChoice(table, query.written, uses, concessions);
    // Exact decimals are passed to the engine as JSON strings, so convert only those that it computes with.
    const isShownOnly = table.fields.size > 0 && !uses.has(DECODED_VALUE, 'json', 'computed');
    const exact = {
      key: exactType(columns.decodedKey ?? NULL),
      value: exactType(isShownOnly ? { kind: 'struct', fields: columns.fields } : valueWith(value, columns)),
    };
    const typed = new TypedValues(id);
    this.#names.push(name);
    const { marks } = read;
    const counting = (rows: string): string =>
      marks === undefined ? rows : `from (${rows}) where ${COUNTS_FUNCTION}(${id}, _partition, _offset)`;
    const createView = async (rows: string): Promise<void> => {
      if (marks !== undefined) this.#setTables({ id, keyType, valueType, recordsEstimate: 0, marks });
      await duck.ask(definition(name, counting(rows)));
    };
    const hasWindow = query.saved?.window !== undefined;
    const stored = await read.storedRows(
      { id, table, columns, typed, hasWindow, conditions: bounds.conditions },
      query,
      createView,
    );
    const { ranges } = read;
    const scanned = stored !== undefined && ranges.length === 0 ? undefined : topicView(id, table, columns, typed);
    this.byId.set(id, {
      topic,
      bounds,
      source: { ...(await source), held: heldIn(read.all) },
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
    return counting([stored, scanned].filter((each) => each !== undefined).join('\nunion all\n'));
  }

  drop(): void {
    for (const name of this.#names) this.#parts.duck.cleanUp(`drop view if exists ${name}`);
  }
}

function withinWindow(rows: string, { fromMs, toMs }: NonNullable<SavedRun['window']>): string {
  const [from, to] = [fromMs, toMs].map((ms) => `epoch_ms(${ms}::bigint)`);
  return `from (${rows}) where _timestamp >= ${from} and _timestamp < ${to}`;
}

function withinRanges(ranges: readonly ScanRange[], limits: readonly ScanRange[]): ScanRange[] {
  const byPartition = new Map(limits.map((each) => [each.partition, each]));
  return ranges.flatMap((range) => {
    const { from = 0, to = 0 } = byPartition.get(range.partition) ?? {};
    const part = { ...range, from: Math.max(range.from, from), to: Math.min(range.to, to) };
    return part.from < part.to ? part : [];
  });
}

function definition(name: string, rows: string): string {
  return `create or replace view ${name} as ${rows}`;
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
