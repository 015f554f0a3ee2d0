import { namePattern } from '../../../base/index.ts';
import { Decimal, toJson } from '../../../decoding/index.ts';
import { note, printTexts } from '../../output/output.ts';
import type { Hit } from './search-client.ts';

/** Fields of the values that get a column, unless some are chosen. */
const VALUE_COLUMNS = 6;
const NAMED_MAX = 12;

type Row = ReadonlyMap<string, unknown>;

/** Prints a row for each hit: the chosen fields, or else its place, its key and the first fields of its value. */
export function printHits(hits: readonly Hit[], chosen: readonly string[] | undefined): void {
  const rows = hits.map(chosen === undefined ? rowOfSource : rowOfFields);
  const found = [...new Set(rows.flatMap((row) => [...row.keys()]))];
  const inValues = found.filter((name) => /^value(?:\.|$)/.test(name));
  const hasTopics = new Set(rows.map((row) => row.get('topic'))).size > 1;
  const place = [
    'timestamp',
    ...(hasTopics ? ['topic'] : []),
    'partition',
    'offset',
    ...found.filter((name) => name === 'key'),
  ];
  // A pattern stands for the names that it has found.
  const columns =
    chosen === undefined
      ? [...place, ...inValues.slice(0, VALUE_COLUMNS)]
      : [...new Set([...chosen.filter((name) => !name.includes('*')), ...found])];
  printTexts(
    chosen === undefined ? columns.map(shortName) : columns,
    rows.map((row) => columns.map((name) => textOf(row.get(name)))),
    columns.map((name) => rows.every((row) => isNumber(row.get(name) ?? 0))),
  );
  const others = chosen === undefined ? inValues.slice(VALUE_COLUMNS).map(shortName) : [];
  if (others.length > 0)
    note(`--fields can also show ${others.slice(0, NAMED_MAX).join(', ')}${others.length > NAMED_MAX ? ', …' : ''}`);
}

/** A hit as one line, for output whose widths are unknown: its time and place, and the chosen fields or all of its value. */
export function hitLine(hit: Hit, chosen: readonly string[] | undefined): string {
  const row = new Map([...rowOfSource(hit)].map(([name, value]) => [shortName(name), textOf(value)]));
  const tests = chosen?.map((name) => namePattern(shortName(name), true));
  const [time, topic, partition, offset] = row.values();
  const fields = [...row].slice(4);
  const shown = tests?.flatMap((matches) => fields.filter(([name]) => matches(name))) ?? fields;
  const texts = shown.map(([name, text]) => (name === 'value' ? text : `${name}=${text}`));
  return [time, `${topic} ${partition}:${offset}`, ...texts].join('  ');
}

function rowOfFields({ fields = {} }: Hit): Row {
  return new Map(Object.entries(fields).map(([name, all]) => [name, all.length === 1 ? all[0] : all]));
}

function rowOfSource({ _source: { timestamp, topic, partition, offset, key, value } = {} }: Hit): Row {
  const row = new Map(Object.entries({ timestamp: new Date(Number(timestamp)).toJSON(), topic, partition, offset }));
  if (key !== null) row.set('key', key);
  const add = (name: string, own: unknown): void => {
    if (typeof own !== 'object' || own === null || Array.isArray(own) || isNumber(own)) row.set(name, own);
    else for (const [part, each] of Object.entries(own)) add(`${name}.${part}`, each);
  };
  add('value', value);
  return row;
}

/** A field of the value needs its full name only if the record has one of that name. */
function shortName(name: string): string {
  return name.replace(/^value\.(?!(?:topic|partition|offset|timestamp|key|value|headers)(?:\.|$))/, '');
}

function isNumber(value: unknown): boolean {
  return typeof value === 'number' || typeof value === 'bigint' || value instanceof Decimal;
}

function textOf(value: unknown): string {
  if (value === undefined) return '-';
  return typeof value === 'string' ? value : toJson(value);
}
