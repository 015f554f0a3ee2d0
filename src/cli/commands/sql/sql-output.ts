import { Readable, type Writable } from 'node:stream';
import type { GlobalOptions } from '../../connection/session.ts';
import { CommandError, UsageError } from '../../failure.ts';
import { displayLines } from '../../output/display-text.ts';
import { note, printTexts } from '../../output/output.ts';
import { Printer } from '../../output/printer.ts';
import { terminal } from '../../output/terminal.ts';
import type { WatchOptions } from '../../output/watch.ts';
import { postQuery, queryEvents, type SqlColumn } from './sql-client.ts';
import { SqlProgress } from './sql-progress.ts';

export interface SqlOptions extends Omit<GlobalOptions, 'output'>, WatchOptions {
  readonly output: string;
  readonly file?: string;
  readonly limit?: number;
  readonly timeout?: number;
  readonly allowPartial?: boolean;
  readonly url?: string;
}

/** Runs a query and writes its rows in the format of `--output`. */
export async function showQuery(url: string, query: string, options: SqlOptions, output: Writable): Promise<void> {
  const request = { query, limit: options.limit, timeout_secs: options.timeout, allow_partial: options.allowPartial };
  if (options.output === 'table') return showTable(url, request, options);
  if (options.output === 'parquet' && (output as { isTTY?: boolean }).isTTY === true)
    throw new UsageError('Parquet is no text: write it to a file with > result.parquet');
  const format = options.output === 'json' ? 'ndjson' : options.output;
  const response = await postQuery(url, request, format, options.security);
  for (const kind of ['warning', 'hint'] as const)
    tell(kind, JSON.parse(response.headers.get(`chronik-${kind}s`) ?? '[]'));
  const printer = new Printer(output);
  try {
    for await (const piece of Readable.fromWeb(response.body as never))
      if (!(await printer.print([piece as Buffer]))) return;
  } catch {
    throw new CommandError('the query has failed after its first rows; --output table says why');
  }
}

function tell(kind: 'warning' | 'hint', texts: readonly string[]): void {
  for (const each of texts) note(`${kind}: ${displayLines(each)}`);
}

const NUMBER = /^(U?(TINY|SMALL|BIG|HUGE)?INT(EGER)?|DOUBLE|FLOAT|DECIMAL\b.*)$/;

async function showTable(
  url: string,
  request: Parameters<typeof queryEvents>[1],
  { security }: SqlOptions,
): Promise<void> {
  const progress = new SqlProgress();
  const rows: string[][] = [];
  let columns: readonly SqlColumn[] = [];
  let warnings: readonly string[] = [];
  let hints: readonly string[] = [];
  try {
    for await (const event of queryEvents(url, request, security)) {
      if (event.columns !== undefined) columns = event.columns;
      if (event.warnings !== undefined) warnings = event.warnings;
      if (event.hints !== undefined) hints = event.hints;
      if (event.progress !== undefined) progress.show(event.progress);
      for (const row of event.rows ?? []) rows.push(row.map((cell) => cell ?? 'NULL'));
      if (event.end === undefined) continue;
      progress.end();
      showRows(columns, rows);
      tell('warning', warnings);
      tell('hint', hints);
      const { truncated, execution_time_ms: ms } = event.end;
      if (truncated) note(`only the first ${rows.length} rows; --limit shows more`);
      else if (terminal().stdout.isTTY === true) note(`${rows.length} row${rows.length === 1 ? '' : 's'} in ${ms} ms`);
    }
  } finally {
    progress.end();
  }
}

function showRows(columns: readonly SqlColumn[], rows: readonly (readonly string[])[]): void {
  // A query plan is a multi-line drawing, so print it without a table.
  if (columns[0]?.name === 'explain_key') terminal().stdout.write(`${rows.map((row) => row.join('\n')).join('\n')}\n`);
  else
    printTexts(
      columns.map(({ name }) => name),
      rows,
      columns.map(({ type }) => NUMBER.test(type)),
    );
}
