import type { EngineParts } from '../engine/parts.ts';
import { parseQuery, type TableReference } from '../engine/syntax.ts';
import { SqlError } from '../sql-error.ts';
import { TABLE_FUNCTIONS } from './dialect/postgres-dialect.ts';
import type { Token } from './tokens.ts';

const SCHEMAS = ['pg_catalog', 'information_schema'];
/** Functions, keywords and types that tell about PostgreSQL or its session. */
const OF_SERVER =
  /^(pg_(?!sleep$|typeof$|timezone_names$)\w+|current_(user|role|schemas?|catalog|database|setting)|(session_)?user|version|set_config|has_\w+_privilege|format_type|(obj|col|shobj)_description|(quote|parse)_ident|(to_)?reg(class|type|proc|namespace|role)|information_schema)$/;

/**
 * Whether the catalogue answers a query: if it reads one of the catalogue's tables, or has no table and asks about the
 * server. The tokens only spare other queries a second pass of the parser.
 */
export async function isAboutCatalogue(
  sql: string,
  tokens: readonly Token[],
  { duck, catalog }: EngineParts,
): Promise<boolean> {
  if (tokens[0]?.text === 'show' && tokens.length === 2 && tokens[1]!.kind !== 'string')
    return tokens[1]!.text !== 'tables' && !(await isTopic(tokens[1]!.text));
  const names = tokens.flatMap(({ kind, text }) =>
    (kind === 'word' || kind === 'name') && OF_SERVER.test(text) ? text : [],
  );
  if (names.length === 0) return false;
  let tables: readonly TableReference[];
  try {
    const syntax = await parseQuery(duck, sql, TABLE_FUNCTIONS);
    tables = syntax.tables.filter(({ schema, name }) => schema !== '' || !syntax.parts.has(name.toLowerCase()));
  } catch (error) {
    if (!(error instanceof SqlError)) throw error;
    // The query may have syntax or a table function that only PostgreSQL knows.
    return names.some((name) => name.startsWith('pg_') || SCHEMAS.includes(name));
  }
  for (const { schema, name } of tables) {
    if (SCHEMAS.includes(schema.toLowerCase())) return true;
    if (schema === '' && /^pg_/i.test(name) && !(await isTopic(name))) return true;
  }
  return tables.length === 0;

  async function isTopic(name: string): Promise<boolean> {
    await catalog.expect([name]);
    return (await catalog.find(name)) !== undefined;
  }
}
