import { crc32 } from 'node:zlib';
import { mayRead } from '../../../client/index.ts';
import { metadataColumns } from '../engine/metadata-tables.ts';
import type { EngineParts } from '../engine/parts.ts';
import { QueryRun } from '../engine/query-run.ts';
import type { EngineQuery, SqlColumn } from '../messages.ts';
import { quoted } from '../table-names.ts';
import type { Token } from './tokens.ts';

/** PostgreSQL's limit for names. */
const NAME_BYTES_MAX = 63;
const CURRENT = '__current';
/** Above the OIDs of PostgreSQL's own objects, and below 2^31, since some drivers read them as signed integers. */
const [OID_MIN, OIDS] = [100_000, 2_000_000_000];
/** The tables, views and functions of the catalogue that show columns. */
const SHOWS_COLUMNS = /^(pg_attribute|columns|relnatts|\w*column_\w+)$/;
/** After this time, the columns of a topic that a query does not name are read again. */
const COLUMNS_MS = 30_000;
/** The time that a query spends on columns that it probably does not need. */
const SPARE_MS = 1_000;

export interface CatalogueTable {
  readonly oid: number;
  readonly schema: 'public' | 'chronik';
  readonly name: string;
  readonly isView: boolean;
  readonly columns: readonly SqlColumn[];
}

interface Described {
  readonly columns: readonly SqlColumn[];
  readonly atMs: number;
}

/** Finds the tables that the user may read. Finding a topic's columns takes a sample, so they are read on demand. */
export class CatalogueTables {
  readonly #parts: EngineParts;
  /** By the id of the topic. */
  #described = new Map<string, Described>();

  constructor(parts: EngineParts) {
    this.#parts = parts;
  }

  /** The tables, with the columns that a query of these tokens and parameters may need. */
  async read(
    tokens: readonly Token[],
    values: readonly (Uint8Array | null)[],
    signal: AbortSignal,
  ): Promise<{ readonly tables: readonly CatalogueTable[]; readonly warnings: readonly string[] }> {
    const { topics: all } = await this.#parts.kafka.metadata(null, true);
    const ids = new Map(all.flatMap((each) => (each.isInternal || !mayRead(each) ? [] : [[each.name!, each.topicId]])));
    const topics = [...ids.keys()].filter(fits).sort();
    const warnings = [...ids.keys()].flatMap((name) => (fits(name) ? [] : tooLong(name)));
    // The name works for every topic, but only a compacted one is likely to need it.
    const compacted = await this.#parts.compacted(topics);
    const views = compacted.map((topic) => topic + CURRENT).filter((name) => fits(name) && !ids.has(name));
    const texts = new Map((await this.#parts.views()).filter(([name]) => !ids.has(name) && !views.includes(name)));
    // A view's columns are kept under its text, as a topic's are under its id.
    for (const [name, sql] of texts) ids.set(name, sql);
    const listed = withOids([
      ...[...texts.keys()].map((name) => ({ schema: 'public', name, isView: true, topic: name }) as const),
      ...topics.map((name) => ({ schema: 'public', name, isView: false, topic: name }) as const),
      ...views.map(
        (name) => ({ schema: 'public', name, isView: true, topic: name.slice(0, -CURRENT.length) }) as const,
      ),
      ...[...metadataColumns().keys()].map((name) => ({ schema: 'chronik', name, isView: true, topic: '' }) as const),
    ]);
    const existing = new Set(ids.values());
    this.#described = new Map([...this.#described].filter(([id]) => existing.has(id)));
    if (tokens.some(({ kind, text }) => kind !== 'string' && SHOWS_COLUMNS.test(text))) {
      const constants = constantsOf(tokens, values);
      const named = listed.filter(({ oid, name }) => constants.has(String(oid)) || constants.has(plain(name)));
      const wanted = new Set(named.map(({ topic }) => topic));
      // A name may be there by chance, but a query with an OID is about that table alone.
      const candidates = named.some(({ oid }) => constants.has(String(oid)))
        ? [...topics, ...texts.keys()].filter((name) => wanted.has(name))
        : [...topics, ...texts.keys()];
      warnings.push(
        ...(await this.#describe(new Map(candidates.map((name) => [name, ids.get(name)!])), wanted, signal)),
      );
    }
    const columnsOf = ({ name, topic }: (typeof listed)[number]): readonly SqlColumn[] =>
      topic === '' ? metadataColumns().get(name)! : (this.#described.get(ids.get(topic)!)?.columns ?? []);
    return { tables: listed.map((table) => ({ ...table, columns: columnsOf(table) })), warnings };
  }

  /**
   * Reads the columns of the named topics, or if there are none, of all that have never been read. Others follow for a
   * moment, the oldest first. Returns warnings.
   */
  async #describe(
    ids: ReadonlyMap<string, string>,
    named: ReadonlySet<string>,
    signal: AbortSignal,
  ): Promise<string[]> {
    const startMs = performance.now();
    const ageOf = (topic: string): number =>
      startMs - (this.#described.get(ids.get(topic)!)?.atMs ?? -Number.MAX_VALUE);
    const warnings: string[] = [];
    let unknown = 0;
    for (const topic of [...ids.keys()].sort((a, b) => ageOf(b) - ageOf(a))) {
      const isKnown = this.#described.has(ids.get(topic)!);
      const isNeeded = named.size === 0 ? !isKnown : named.has(topic);
      if (!isNeeded && (ageOf(topic) < COLUMNS_MS || performance.now() - startMs > SPARE_MS)) {
        if (!isKnown) unknown++;
        continue;
      }
      try {
        const { columns } = await new QueryRun(this.#parts, allColumnsOf(topic), signal).describe();
        this.#described.set(ids.get(topic)!, { columns: columns.filter(({ name }) => fits(name)), atMs: startMs });
        for (const { name } of columns) if (!fits(name)) warnings.push(tooLong(`${topic}.${name}`));
      } catch (error) {
        signal.throwIfAborted();
        if (named.has(topic)) throw error;
        warnings.push(`the catalogue lacks the columns of ${topic}: ${(error as Error).message}`);
      }
    }
    if (unknown > 0) warnings.push(`the catalogue lacks the columns of ${unknown} topics that the query does not name`);
    return warnings;
  }
}

function allColumnsOf(topic: string): EngineQuery {
  const sql = `select * from ${quoted(topic)}`;
  return { sql, parameters: [], format: 'postgres', rowsMax: null, bytesMax: 0, allowsPartial: true, timeZone: 'UTC' };
}

/** Clients look a table up in one query and use its OID in the next, which another process may get. */
function withOids<Table extends { schema: string; name: string }>(tables: Table[]): (Table & { oid: number })[] {
  const taken = new Set<number>();
  return tables.map((table) => {
    let oid = OID_MIN + (crc32(`${table.schema}.${table.name}`) % OIDS);
    while (taken.has(oid)) oid++;
    taken.add(oid);
    return { ...table, oid };
  });
}

/** What may be the name or the OID of a table in a query. */
function constantsOf(tokens: readonly Token[], values: readonly (Uint8Array | null)[]): Set<string> {
  const bytes = values.flatMap((value) => (value === null ? [] : Buffer.from(value)));
  const texts = [
    ...tokens.flatMap(({ kind, text }) => (kind === 'string' || kind === 'number' ? text : [])),
    ...bytes.map(String),
    ...bytes.flatMap((each) => (each.length === 4 || each.length === 8 ? `${each.readUint32BE(each.length - 4)}` : [])),
  ];
  // A constant may be an array, or have a schema.
  return new Set(
    texts
      .flatMap((text) => text.split(/[{,}]/))
      .flatMap((text) => [text, text.replace(/^"?public"?\./, '')].map(plain)),
  );
}

/** A name without quotes and the escapes of LIKE, for which `_` matches any character. */
function plain(name: string): string {
  return name.toLowerCase().replaceAll(/["\\]/g, '').replaceAll(/\W/g, '_');
}

function fits(name: string): boolean {
  return Buffer.byteLength(name) <= NAME_BYTES_MAX;
}

function tooLong(name: string): string {
  return `the catalogue leaves out ${name}, whose name has more than ${NAME_BYTES_MAX} bytes; queries can use it`;
}
