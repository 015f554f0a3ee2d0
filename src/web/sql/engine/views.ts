import type { ScanRange } from '../../scan/index.ts';
import type { ScanTable } from '../duck/types.ts';
import { queryError } from '../sql-error.ts';
import { type Bounds, boundsOf, NO_BOUNDS } from './bounds.ts';
import type { Catalog } from './catalog.ts';
import type { DuckThread } from './duck-thread.ts';
import type { FeedSource } from './feeds.ts';
import { type NamedTopic, type TypedQuery, typeNestedFields } from './nested-fields.ts';
import type { EngineParts } from './parts.ts';
import type { Syntax } from './syntax.ts';
import type { FieldColumn, TopicTable } from './topic-table.ts';
import { identifier, topicView } from './topic-view.ts';

/** Schemas of the engine itself. */
const OWN_SCHEMAS = new Set(['chronik', 'main', 'temp', 'system', 'memory', 'information_schema', 'pg_catalog']);

/** A topic under the name that a query has for it. */
export interface TopicView extends FeedSource {
  readonly table: TopicTable;
  readonly bounds: Bounds;
  /** Those that the query may use. */
  readonly columns: readonly FieldColumn[];
}

/** The topics that a query reads, as views of the engine. */
export class Views {
  readonly byId = new Map<number, TopicView>();
  readonly #duck: DuckThread;
  readonly #catalog: Catalog;
  readonly #findSource: EngineParts['findSource'];
  readonly #ranges: Map<string, readonly ScanRange[]>;
  readonly #names: string[] = [];

  /** `ranges` keeps what is read of each table, for the next attempt. */
  constructor(
    { duck, catalog, findSource }: Pick<EngineParts, 'duck' | 'catalog' | 'findSource'>,
    ranges: Map<string, readonly ScanRange[]>,
  ) {
    this.#ranges = ranges;
    this.#findSource = findSource;
    this.#duck = duck;
    this.#catalog = catalog;
  }

  /**
   * Makes the views of a query, and returns the query as it has to run with them. `hasAllColumns`: also those that it does not seem to
   * name.
   */
  async create(sql: string, syntax: Syntax, hasAllColumns: boolean, signal: AbortSignal): Promise<TypedQuery> {
    const { statement, tables, words, hasStar } = syntax;
    const byName = Map.groupBy(
      tables.filter(({ schema }) => !OWN_SCHEMAS.has(schema.toLowerCase())),
      ({ schema, name }) => viewName(schema, name).toLowerCase(),
    );
    const scanTables: ScanTable[] = [];
    const statements: string[] = [];
    const topics: NamedTopic[] = [];
    for (const [key, references] of byName) {
      const { schema, name } = references[0]!;
      const topic = await this.#catalog.find(schema === '' ? name : `${schema}.${name}`);
      if (topic === undefined) continue;
      if (references.some((each) => each.name !== name && each.name === topic.name))
        throw queryError(`${name} and ${topic.name} can't be used in one query, as they differ only in capitals`);
      const table = await this.#catalog.table(topic, signal);
      const bounds = references.length === 1 ? await boundsOf(statement, references[0]!, this.#duck) : NO_BOUNDS;
      const ranges = this.#ranges.get(key) ?? (await this.#catalog.ranges(topic.name, bounds));
      this.#ranges.set(key, ranges);
      const all = table.fieldColumns();
      const columns = hasStar || hasAllColumns ? [...all] : all.filter((each) => words.has(each.name.toLowerCase()));
      const id = this.byId.size + 1;
      const { keyType, valueType } = table;
      const recordsEstimate = ranges.reduce((sum, { from, to }) => sum + to - from, 0);
      const source = await this.#findSource(topic.name);
      this.byId.set(id, { topic: topic.name, bounds, source, ranges, keyType, valueType, table, columns });
      scanTables.push({ id, keyType, valueType, recordsEstimate });
      // The view has those so far; nested fields follow, as parts of the query.
      for (const { node, alias } of references) topics.push({ node, alias, id, table, columns });
      const view = viewName(schema, name);
      if (schema !== '') statements.push(`create schema if not exists ${identifier(schema)}`);
      statements.push(topicView(view, id, table, columns));
      this.#names.push(view);
    }
    this.#duck.setTables(scanTables);
    for (const each of statements) await this.#duck.ask(each);
    return typeNestedFields(sql, syntax, topics);
  }

  async drop(): Promise<void> {
    for (const name of this.#names) await this.#duck.ask(`drop view if exists ${name}`);
  }
}

function viewName(schema: string, name: string): string {
  return schema === '' ? identifier(name) : `${identifier(schema)}.${identifier(name)}`;
}
