// The SQL engine's thread. It blocks while the log is read, which leaves the process's main thread free for reading and
// for messages of its parent.
import { type MessagePort, parentPort, workerData } from 'node:worker_threads';
import { DuckDBInstance, type DuckDBMaterializedResult } from '@duckdb/node-api';
import { Channel, type ChannelMessage, Limiter } from '../../base/index.ts';
import { boundValues } from './duck/bound-values.ts';
import { DuckRows } from './duck/duck-rows.ts';
import { functionsSql } from './duck/functions.ts';
import { marksFunction } from './duck/marks-function.ts';
import { postgresFunctions } from './duck/postgres-functions.ts';
import { topicScan } from './duck/topic-scan.ts';
import type { DuckMethods, DuckStart, FromDuck, ScanTable, ToDuck } from './duck/types.ts';

/** Where Chronik's SQL differs from DuckDB's defaults. See docs/internals/sql.md. */
const DIALECT = [
  "lambda_syntax='ENABLE_SINGLE_ARROW'",
  "regex_match_operator_semantics='full'",
  "show_behavior='TABLE'",
  'error_on_division_by_zero=false',
  'legacy_disable_null_type=true',
];

const start = workerData as DuckStart;
const tables = new Map<number, ScanTable>();
const port = parentPort!;
const tell = (message: FromDuck, transfer: readonly (ArrayBuffer | MessagePort)[] = []): void =>
  port.postMessage(message, transfer as never);

const instance = await DuckDBInstance.create(':memory:', {
  memory_limit: `${Math.round(start.memoryBytes / 1024)}KiB`,
  threads: String(start.threads),
  temp_directory: start.spillFolder,
  max_temp_directory_size: `${Math.round(start.spillBytes / 1024)}KiB`,
  autoinstall_known_extensions: 'false',
  autoload_known_extensions: 'false',
  errors_as_json: 'true',
  explain_output: 'all',
});
const connection = await instance.connect();
connection.registerTableFunction(
  topicScan(tables, new Int32Array(start.signal), start.threads, (message, transfer) => tell(message, transfer)),
);
connection.registerScalarFunction(postgresFunctions);
connection.registerScalarFunction(marksFunction(tables));
for (const setting of DIALECT) await connection.run(`set ${setting}`);
await connection.run(functionsSql);
// Keep the buffer of unsent rows small: the engine does not count their strings, which can be far larger.
await connection.run("set streaming_buffer_size='64KB'");
// From here on, queries cannot access files or the network, or change these settings. The exceptions are two folders,
// which only our own statements name: syntax.ts allows no statement or table function that takes a path. The time zone
// and the arithmetic are set for each query.
const folders = [start.outputFolder, start.linkFolder].flatMap((each) =>
  each === null ? [] : `'${each.replaceAll("'", "''")}/'`,
);
await connection.run(`set allowed_directories=[${folders.join(', ')}]`);
await connection.run('set parquet_metadata_cache=true');
for (const setting of [
  "allowed_configs=['TimeZone', 'error_on_division_by_zero', 'ieee_floating_point_ops']",
  'enable_external_access=false',
  'lock_configuration=true',
])
  await connection.run(`set ${setting}`);

const rows = new DuckRows(connection, tell, start.memoryBytes);
const statements = new Limiter(1);
// Each query needs these, and preparing one takes longer than running it.
const converters = {
  parse: await connection.prepare('select json_serialize_sql($1::varchar)'),
  print: await connection.prepare('select json_deserialize_sql($1::json)'),
};

function textsOf(result: DuckDBMaterializedResult): (string | null)[][] {
  const all = Array.from({ length: result.chunkCount }, (_, at) => result.getChunk(at).getRows());
  return all.flat().map((row) => row.map((value) => (value === null ? null : String(value))));
}

const channel = new Channel((message) => port.postMessage(message), {
  ask: ({ sql, values }) => statements.run(async () => textsOf(await connection.run(sql, ...boundValues(values)))),
  convert: ({ kind, text }) =>
    statements.run(async () => {
      converters[kind].bindVarchar(1, text);
      return textsOf(await converters[kind].run())[0]![0]!;
    }),
} satisfies DuckMethods);
port.on('message', (message: ToDuck | ChannelMessage) => {
  if (channel.receive(message)) return;
  if (message.kind === 'run') void rows.run(message.run);
  else if (message.kind === 'taken') rows.taken();
  else if (message.kind === 'interrupt') rows.interrupt();
  else {
    tables.clear();
    for (const table of message.tables) tables.set(table.id, table);
  }
});
