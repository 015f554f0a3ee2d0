import type { Command } from 'commander';
import { bytesText } from '../../base/index.ts';
import { askNode, consoleAddress, type NodeRequest, whyUnavailable } from '../connection/node-http.ts';
import type { GlobalOptions } from '../connection/session.ts';
import { withKafka } from '../connection/with-kafka.ts';
import { CommandError } from '../failure.ts';
import { note, printJson, printTable, report } from '../output/output.ts';

const HELP = `
Examples:
  chronik config set topic:orders iceberg.enable=true
  chronik iceberg status
  chronik config set topic:orders iceberg.enable=false && chronik iceberg drop orders`;

interface Options extends GlobalOptions {
  readonly url?: string;
}

interface Table {
  readonly name: string;
  readonly state: string;
  readonly rows: number;
  readonly files: number;
  readonly sizeBytes: number;
  readonly lagRecords: number | null;
  readonly lagMs: number | null;
  readonly committedMs: number | null;
  readonly misfitRecords: number;
  readonly missedRecords: number;
  readonly error: string | null;
  readonly warning: string | null;
}

/** `chronik iceberg …` */
export function addIcebergCommands(program: Command): void {
  const iceberg = program.command('iceberg').description('topics as Iceberg tables').addHelpText('after', HELP);
  const add = (usage: string, description: string): Command =>
    iceberg
      .command(usage)
      .description(description)
      .option('--url <address>', 'URL of the console, if not the one that the brokers advertise');
  add('status [table]', 'lag and errors of the tables, and the URL of the catalog').action(
    (name: string | undefined, _: unknown, command: Command) => status(name, command.optsWithGlobals()),
  );
  add('drop <table>', 'delete a table that gets no more records, with its files').action(
    (name: string, _: unknown, command: Command) => drop(name, command.optsWithGlobals()),
  );
}

async function status(name: string | undefined, options: Options): Promise<void> {
  const url = await urlOf(options);
  const all = await ask<{ namespace: string; tables: Table[] }>(url, '', options);
  const tables = all.tables.filter((table) => name === undefined || table.name === name);
  if (name !== undefined && tables.length === 0) throw new CommandError(`there is no table ${name} that you may read`);
  const catalog = `${url}/iceberg`;
  if (options.output === 'json') return printJson({ catalog, namespace: all.namespace, tables });
  printTable(
    ['TABLE', 'STATE', 'ROWS', 'FILES', 'SIZE', 'LAG', 'LAG SECONDS', 'MISFITS', 'MISSED'],
    tables.map((each) => [
      each.name,
      each.state,
      each.rows,
      each.files,
      bytesText(each.sizeBytes),
      each.lagRecords,
      each.lagMs === null ? null : Math.round(each.lagMs / 1_000),
      each.misfitRecords,
      each.missedRecords,
    ]),
  );
  for (const each of tables) for (const text of remarksOf(each)) note(`${each.name}: ${text}`);
  if (tables.length === 0) note('there are none: run chronik config set topic:NAME iceberg.enable=true');
  else note(`connect to the REST catalog ${catalog}, namespace ${all.namespace}`);
}

function remarksOf({ error, warning, state, committedMs, misfitRecords, missedRecords }: Table): string[] {
  const remarks = [error, warning].filter((text) => text !== null);
  // The lag is unknown here, and records that were still waiting are not counted as missed.
  if ((state === 'stopped' || state === 'topic deleted') && committedMs !== null)
    remarks.push(`has no records that were produced after ${new Date(committedMs).toISOString()}`);
  if (misfitRecords > 0) remarks.push('misfits have the reason in the column _error, and the record in _value');
  if (missedRecords > 0) remarks.push('the table property chronik.missed-offsets lists what was deleted too early');
  return remarks;
}

async function drop(name: string, options: Options): Promise<void> {
  const path = `/${encodeURIComponent(name)}`;
  const result = await ask<{ location: string; areFilesDeleted: boolean }>(await urlOf(options), path, options, {
    method: 'DELETE',
  });
  const files = result.areFilesDeleted
    ? ''
    : `; its files belong to another cluster or store, and stay in ${result.location}`;
  report(options.output, result, `dropped the table ${name}${files}`);
}

async function urlOf(options: Options): Promise<string> {
  if (options.url !== undefined) return options.url.replace(/\/$/, '');
  return withKafka(options, (client) => consoleAddress(client, options.security, 'chronik iceberg', '--url'));
}

async function ask<Result>(url: string, path: string, { security }: Options, request?: NodeRequest): Promise<Result> {
  const response = await askNode(`${url}/_api/iceberg${path}`, security, request);
  if (response.ok) return (await response.json()) as Result;
  const unavailable = await whyUnavailable(url, response);
  const problem = unavailable ?? ((await response.json().catch(() => ({}))) as { error?: unknown }).error;
  throw new CommandError(typeof problem === 'string' ? problem : `${url} answers ${response.status}`);
}
