import type { FastifyReply } from 'fastify';
import { maxOf } from '../../base/index.ts';
import { Options } from '../search/index.ts';
import { sendJson } from './elastic.ts';

type Row = Readonly<Record<string, string>>;
type Query = Readonly<Record<string, string | undefined>>;

export const CAT_PARAMETERS = [
  'format',
  'v',
  'h',
  's',
  'bytes',
  'pretty',
  'expand_wildcards',
  'local',
  'master_timeout',
];

const UNITS = ['b', 'kb', 'mb', 'gb', 'tb', 'pb'];

/** A size with its unit, or as a whole number of the unit in the parameter `bytes`. */
export function sizeText(bytes: number, query: Query): string {
  const unit = new Options(query, 'cat').choice('bytes', UNITS);
  return unit === undefined ? `${bytes}b` : String(Math.floor(bytes / 1024 ** UNITS.indexOf(unit)));
}

/** Chooses the columns (`h`) and the order (`s`) of a table, as the `_cat` requests of Elasticsearch do. */
function arranged(rows: readonly Row[], query: Query): readonly Row[] {
  const sorted = [...rows];
  for (const key of (query['s'] ?? '').split(',').filter(Boolean).reverse()) {
    const [column = '', direction = 'asc'] = key.split(':', 2);
    const sign = direction === 'desc' ? -1 : 1;
    sorted.sort((a, b) => sign * compare(a[column] ?? '', b[column] ?? ''));
  }
  const columns = (query['h'] ?? '').split(',').filter(Boolean);
  if (columns.length === 0) return sorted;
  return sorted.map((row) => Object.fromEntries(columns.flatMap((name) => (name in row ? [[name, row[name]!]] : []))));
}

function compare(a: string, b: string): number {
  return Number.parseFloat(a) - Number.parseFloat(b) || (a < b ? -1 : a > b ? 1 : 0);
}

/** A table as text, with the names of the columns if `hasNames`. */
function tableText(rows: readonly Row[], hasNames: boolean): string {
  const [first] = rows;
  if (first === undefined) return '';
  const names = Object.keys(first);
  const lines = [...(hasNames ? [names] : []), ...rows.map((row) => names.map((name) => row[name]!))];
  const widths = names.map((_, at) => maxOf(lines.map((line) => line[at]!.length)));
  return lines
    .map(
      (line) =>
        `${line
          .map((cell, at) => cell.padEnd(widths[at]!))
          .join(' ')
          .trimEnd()}\n`,
    )
    .join('');
}

/** Answers a `_cat` request, as text or as JSON. */
export function sendTable(
  reply: FastifyReply,
  all: readonly Row[],
  query: Readonly<Record<string, string>>,
): FastifyReply {
  const rows = arranged(all, query);
  const acceptsJson = /^application\/(?:vnd\.elasticsearch\+)?json[^,]*$/.test(reply.request.headers.accept ?? '');
  if (query['format'] === 'json' || (query['format'] === undefined && acceptsJson))
    return sendJson(reply, JSON.stringify(rows));
  return reply
    .type('text/plain; charset=utf-8')
    .send(tableText(rows, query['v'] !== undefined && query['v'] !== 'false'));
}
