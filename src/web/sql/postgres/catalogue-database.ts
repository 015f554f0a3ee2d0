import { setFlagsFromString } from 'node:v8';
import type { PGlite } from '@electric-sql/pglite';
import { version } from '../../../base/index.ts';
import { identifier } from '../engine/typed-values.ts';
import type { PostgresSession } from '../messages.ts';
import { stateError } from '../sql-error.ts';
import type { CatalogueTable } from './catalogue-tables.ts';
import { POSTGRES_VERSION } from './server-version.ts';
import { typeFor } from './types.ts';

const PACKAGES = '@electric-sql/pglite@0.5.8 @electric-sql/pglite-prepopulatedfs@0.5.8';
/** The role that owns everything, and the one that runs the queries. */
const [OWNER, READER] = [10, 99_999];
const SIZES = [
  'pg_table_size(regclass)',
  'pg_total_relation_size(regclass)',
  'pg_relation_size(regclass, text)',
  'pg_database_size(name)',
  'pg_database_size(oid)',
];

const SETUP = `
create schema chronik;
grant usage on schema chronik to public;
create role reader login;
update pg_authid set oid = ${READER} where rolname = 'reader';
delete from pg_database where datname <> current_database();
-- The built-in forms open the query of a view, which ours lack. information_schema calls them.
create or replace function pg_catalog.pg_relation_is_updatable(regclass, boolean) returns integer return 0;
create or replace function pg_catalog.pg_column_is_updatable(regclass, smallint, boolean) returns boolean return false;
-- The built-in forms would give 0 bytes, since the tables have no files.
${SIZES.map((each) => `create or replace function pg_catalog.${each} returns bigint return null::bigint;`).join('\n')}
-- psql 15 and 16 ask for these columns by their former names. A function of a row is written like a column.
create function pg_catalog.daticulocale(pg_database) returns text return $1.datlocale;
create function pg_catalog.colliculocale(pg_collation) returns text return $1.colllocale;
-- set_config could return to the superuser who has opened the database. Drivers call it to keep a value, as for jit.
alter function set_config(text, text, boolean) set schema chronik;
revoke execute on function chronik.set_config from public;
create function pg_catalog.set_config(text, text, boolean) returns text language plpgsql as $$ begin
  if current_setting($1, true) = $2 then return $2; end if;
  raise feature_not_supported using message = 'set_config cannot change the settings of the session', hint = 'use SET';
end $$;
set jit = off;
alter function version() rename to engine_version;
create function pg_catalog.version() returns text return 'PostgreSQL ${POSTGRES_VERSION} (Chronik ${version()})';`;

/**
 * Tables are written as rows of the catalogue, made from those of a table that everyone may read. Unlike CREATE TABLE,
 * that chooses the OID, and creates no file, so that no query can mistake a topic for an empty table.
 */
const MODEL = `'information_schema.sql_sizing'::regclass`;
const ADD_TABLES = `insert into pg_class select (jsonb_populate_record(model, jsonb_build_object(
    'oid', t.oid, 'relname', t.name, 'relnamespace', t.schema::regnamespace::oid, 'relnatts', jsonb_array_length(t.columns),
    'relkind', case when "isView" then 'v' else 'r' end, 'relam', case when "isView" then 0 else relam end,
    'relfilenode', case when "isView" then 0 else t.oid end, 'reltype', 0, 'reltoastrelid', 0, 'relpages', 0, 'reltuples', -1))).*
  from jsonb_to_recordset($1::text::jsonb) t(oid oid, schema text, name text, "isView" bool, columns jsonb), pg_class model
  where model.oid = ${MODEL}`;
const ADD_COLUMNS = `insert into pg_attribute select (jsonb_populate_record(model, jsonb_build_object(
    'attrelid', t.oid, 'attname', c->>0, 'attnum', position, 'atttypid', type.oid, 'atttypmod', c->2, 'attlen', typlen,
    'attndims', (typcategory = 'A')::int, 'attbyval', typbyval, 'attalign', typalign, 'attstorage', typstorage, 'attcollation', typcollation))).*
  from jsonb_to_recordset($1::text::jsonb) t(oid oid, columns jsonb), jsonb_array_elements(t.columns) with ordinality cs(c, position),
    pg_type type, pg_attribute model
  where type.oid = (c->>1)::oid and model.attrelid = ${MODEL} and model.attnum = 1`;

/** PostgreSQL, compiled to WebAssembly, with its files in memory. It reaches neither the disk nor the network. */
export class CatalogueDatabase {
  readonly #database: PGlite;
  /** The tables that it has, as JSON, by their OIDs. */
  #tables = new Map<number, string>();
  #names = '';

  private constructor(database: PGlite) {
    this.#database = database;
  }

  /** Takes about a second. Throws SqlError if the optional packages are missing. */
  static async open(): Promise<CatalogueDatabase> {
    const [{ PGlite }, { dataDir }] = await Promise.all([
      import('@electric-sql/pglite'),
      import('@electric-sql/pglite-prepopulatedfs'),
    ]).catch((error: NodeJS.ErrnoException) => {
      if (error.code !== 'ERR_MODULE_NOT_FOUND') throw error;
      throw stateError('0A000', `the catalogue needs PGlite: run npm install ${PACKAGES} where Chronik is installed`);
    });
    // The optimizing compiler would take seconds and hundreds of MB, and save nothing for such small tables.
    // `--liftoff-only` implies these flags only on the command line.
    setFlagsFromString('--no-wasm-tier-up');
    setFlagsFromString('--no-wasm-dynamic-tiering');
    const startParams = [
      ...PGlite.defaultStartParams,
      '-c',
      'shared_buffers=2MB',
      '-c',
      'wal_level=minimal',
      '-c',
      'max_wal_senders=0',
    ];
    const database = await PGlite.create({ loadDataDir: await dataDir(), startParams });
    await database.exec(SETUP);
    return new CatalogueDatabase(database);
  }

  async setTables(tables: readonly CatalogueTable[]): Promise<void> {
    const wanted = new Map(tables.map((table) => [table.oid, jsonOf(table)]));
    const outdated = [...this.#tables].flatMap(([oid, json]) => (wanted.get(oid) === json ? [] : oid));
    const added = [...wanted].flatMap(([oid, json]) => (this.#tables.get(oid) === json ? [] : json));
    if (outdated.length + added.length === 0) return;
    await this.#database.transaction(async (transaction) => {
      await transaction.query('delete from pg_attribute where attrelid = any($1)', [outdated]);
      await transaction.query('delete from pg_class where oid = any($1)', [outdated]);
      for (const statement of [ADD_TABLES, ADD_COLUMNS]) await transaction.query(statement, [`[${added.join()}]`]);
    });
    this.#tables = wanted;
  }

  /** Sends messages of the protocol as the session's user, and returns the answers. Whatever they change is undone. */
  async run({ user, database, settings }: PostgresSession, messages: Buffer): Promise<Buffer> {
    await this.#rename(user, database);
    await this.#database.exec('begin read only');
    try {
      const setAll = 'select chronik.set_config(key, value, true) from json_each_text($1::text::json)';
      await this.#database.query(setAll, [JSON.stringify(settings)]);
      await this.#actAs(user);
      return Buffer.from(await this.#database.execProtocolRaw(messages));
    } finally {
      await this.#database.exec('rollback');
      // PGlite's rollback does not restore the user.
      await this.#actAs(ownerFor(user));
    }
  }

  close(): Promise<void> {
    return this.#database.close();
  }

  async #actAs(role: string): Promise<void> {
    await this.#database.exec(`set session authorization ${identifier(role)}`);
  }

  /** Clients may choose any name for the database, and without logins for the user. */
  async #rename(user: string, database: string): Promise<void> {
    const names = JSON.stringify([user, database]);
    if (names === this.#names) return;
    await this.#database.transaction(async (transaction) => {
      const rename = (oid: number, name: string) =>
        transaction.query('update pg_authid set rolname = $2::text where oid = $1', [oid, name]);
      await transaction.query(`update pg_authid set rolname = 'role ' || oid where oid in (${OWNER}, ${READER})`);
      await rename(OWNER, ownerFor(user));
      await rename(READER, user);
      await transaction.query('update pg_database set datname = $1::text', [database]);
    });
    this.#names = names;
  }
}

function ownerFor(user: string): string {
  return user === 'chronik' ? 'chronik_server' : 'chronik';
}

function jsonOf({ oid, schema, name, isView, columns }: CatalogueTable): string {
  const typed = columns.map((column) => [column.name, typeFor(column.type).oid, typeFor(column.type).modifier]);
  return JSON.stringify({ oid, schema, name, isView, columns: typed });
}
