import type { EngineParts } from '../engine/parts.ts';
import type { RowOutbox } from '../engine/row-outbox.ts';
import type { PostgresRequest, SqlColumn, SqlEnd } from '../messages.ts';
import { SqlError, stateError } from '../sql-error.ts';
import { CatalogueDatabase } from './catalogue-database.ts';
import { CatalogueTables } from './catalogue-tables.ts';
import type { Token } from './tokens.ts';
import { counted, Fields, int16, int32, message, sized } from './wire.ts';

/** PostgreSQL's errors for a table without a file, and for a view without a query. */
const NO_CONTENT = /^(could not open file "base\/|cannot open relation )/;

/**
 * Answers queries about pg_catalog and information_schema. Clients use all of PostgreSQL's dialect for these, so a real
 * PostgreSQL in this process runs them unchanged. It knows the user's topics and their columns, but has no records.
 */
export class Catalogue {
  readonly #parts: EngineParts;
  readonly #tables: CatalogueTables;
  #database: CatalogueDatabase | undefined;

  constructor(parts: EngineParts) {
    this.#parts = parts;
    this.#tables = new CatalogueTables(parts);
  }

  /** Sends the same events as a query of DuckDB. Throws SqlError. */
  async run(
    sql: string,
    tokens: readonly Token[],
    request: PostgresRequest,
    outbox: RowOutbox,
    signal: AbortSignal,
  ): Promise<SqlEnd> {
    const { send } = this.#parts;
    if (this.#database === undefined) {
      send({ kind: 'catalogue' });
      this.#database = await CatalogueDatabase.open();
    }
    if (!request.isDescription) {
      const { tables, warnings } = await this.#tables.read(tokens, request.values, signal);
      await this.#database.setTables(tables);
      if (warnings.length > 0) send({ kind: 'warnings', warnings });
    }
    const answer = await this.#database.run(request.session, messagesFor(sql, request));
    const rows: Buffer[] = [];
    let columns: SqlColumn[] = [];
    let isComplete = false;
    for (const all = new Fields(answer); all.left > 0;) {
      const start = answer.length - all.left;
      const type = all.letter();
      const fields = new Fields(all.bytes(all.int32() - 4));
      if (type === 'D') rows.push(answer.subarray(start, answer.length - all.left));
      else if (type === 'T') columns = fields.counted(() => readColumn(fields));
      else if (type === 't') send({ kind: 'parameters', types: fields.counted(() => fields.int32()) });
      else if (type === 'E') throw readError(fields, sql);
      isComplete ||= (request.isDescription ? 'Tn' : 'C').includes(type);
    }
    // PGlite gives up without an error when WebAssembly's stack overflows.
    if (!isComplete) {
      await this.#database.close();
      this.#database = undefined;
      throw stateError(
        '54001',
        'the catalogue has stopped in the query, probably at a value that is nested too deeply',
      );
    }
    send({ kind: 'columns', columns });
    if (rows.length > 0) await outbox.send({ bytes: Buffer.concat(rows), rowCount: rows.length });
    return { rowCount: rows.length, isTruncated: false };
  }
}

function messagesFor(sql: string, request: PostgresRequest): Buffer {
  const { types, values, valueFormats, resultFormats } = request;
  const parse = message('P', '', sql, counted(types.map(int32)));
  if (request.isDescription) return Buffer.concat([parse, message('D', 'S'), message('S')]);
  const lists = [valueFormats.map(int16), values.map(sized), resultFormats.map(int16)].map(counted);
  return Buffer.concat([
    parse,
    message('B', '', '', ...lists),
    message('D', 'P'),
    message('E', '', int32(0)),
    message('S'),
  ]);
}

function readColumn(fields: Fields): SqlColumn {
  const name = fields.string();
  // The table and the position that the column comes from.
  fields.bytes(6);
  const postgres = { oid: fields.int32(), size: fields.int16(), modifier: fields.int32() };
  fields.int16();
  return { name, type: String(postgres.oid), postgres };
}

function readError(fields: Fields, sql: string): SqlError {
  const found = new Map<string, string>();
  while (fields.left > 1) found.set(fields.letter(), fields.string());
  const message = found.get('M') ?? 'the catalogue has failed';
  if (NO_CONTENT.test(message))
    return stateError('0A000', 'a query cannot read both the catalogue and a topic', 'make two queries of it');
  // PostgreSQL counts code points from 1.
  const position = found.has('P') ? [...sql].slice(0, Number(found.get('P')) - 1).join('').length : undefined;
  return new SqlError({
    status: 400,
    type: 'QueryError',
    sqlState: found.get('C'),
    message,
    hint: found.get('H'),
    position,
  });
}
