import { parse, TomlError } from 'smol-toml';
import { ConfigError, findSetting } from './names.ts';

/** One value of a file with its full name. Only the peers are tables. */
export interface TomlEntry {
  readonly name: string;
  readonly value: unknown;
  readonly line: number;
}

type Table = Record<string, unknown>;

/**
 * Parses the settings of a TOML document, in order. Each statement is parsed on its own, because the names of settings
 * do not form a tree: `max.connections` has a value and is also a prefix of `max.connections.per.ip`, which a single
 * TOML document cannot express. Throws ConfigError with file and line.
 */
export function readToml(text: string, file: string): readonly TomlEntry[] {
  const entries: TomlEntry[] = [];
  let prefix = '';
  /** The current `[[…]]` table, to which the next values belong. */
  let row: Table | undefined;
  for (const { source, line } of statements(text)) {
    const table = parseStatement(source, file, line);
    if (!source.startsWith('[')) {
      for (const entry of flatten(table, row === undefined ? prefix : '', line, row !== undefined)) {
        if (row === undefined) entries.push(entry);
        else row[entry.name] = entry.value;
      }
      continue;
    }
    const { name, isArray } = headerOf(table);
    prefix = name;
    row = isArray ? {} : undefined;
    if (row === undefined) continue;
    const rows = entries.find((entry) => entry.name === name && Array.isArray(entry.value));
    if (rows === undefined) entries.push({ name, value: [row], line });
    else (rows.value as Table[]).push(row);
  }
  refuseRepeated(entries, file);
  return entries;
}

export function isTable(value: unknown): value is Table {
  return typeof value === 'object' && value !== null && !Array.isArray(value) && !(value instanceof Date);
}

function parseStatement(source: string, file: string, line: number): Table {
  try {
    return parse(source, { integersAsBigInt: 'asNeeded' });
  } catch (error) {
    if (!(error instanceof TomlError)) throw error;
    const reason = hintFor(source) ?? `${error.message.split('\n')[0]!.replace(/^Invalid TOML document: /, '')}.`;
    throw new ConfigError(`Cannot read ${file}, line ${line + error.line - 1}: ${reason}`, { cause: error });
  }
}

/** Explains a mistake that comes from the syntax of another format; undefined for any other error. */
function hintFor(source: string): string | undefined {
  if (source.includes('\u00a0')) return 'it has a no-break space, as text from a web page may: type a space instead.';
  if (/^(;|\/\/|--|REM\b)/i.test(source)) return 'a comment begins with #.';
  const [, name = '', sign, value = ''] = /^([\w."'-]+)\s*([=:])\s*(.*?)\s*$/s.exec(source) ?? [];
  if (sign === ':') return `a value is given as ${name} = …, not with a colon.`;
  if (sign === undefined) return undefined;
  if (/^(true|false)$/i.test(value)) return `it must be ${name} = ${value.toLowerCase()}, in small letters.`;
  if (/^[“”„‘’]/.test(value)) return `the quotes of ${name} must be straight ones: ${name} = "…".`;
  if (value.startsWith('"') && value.includes('\\')) {
    return `a backslash in double quotes has a meaning of its own; use single quotes: ${name} = '${value.replaceAll('"', '')}'.`;
  }
  return /^[\w./*~$:-][^"'=]*$/.test(value) ? `text must be in quotes: ${name} = "${value}".` : undefined;
}

/**
 * Returns the name of a table header. The parser returns nested tables for `[a.b]`, and an array within tables for
 * `[[a.b]]`.
 */
function headerOf(table: Table): { readonly name: string; readonly isArray: boolean } {
  const names: string[] = [];
  let current: unknown = table;
  while (isTable(current)) {
    const [name] = Object.keys(current);
    if (name === undefined) break;
    names.push(name);
    current = current[name];
  }
  return { name: names.join('.'), isArray: Array.isArray(current) };
}

function* flatten(table: Table, prefix: string, line: number, anyName: boolean): Generator<TomlEntry> {
  for (const [key, value] of Object.entries(table)) {
    const name = prefix === '' ? key : `${prefix}.${key}`;
    if (isTable(value)) {
      const isEmpty = Object.keys(value).length === 0;
      if (isEmpty && !anyName && findSetting(name) !== undefined) yield { name, value: '', line };
      else yield* flatten(value, name, line, anyName);
    } else {
      yield { name, value, line };
    }
  }
}

function refuseRepeated(entries: readonly TomlEntry[], file: string): void {
  const lines = new Map<string, number>();
  for (const { name, line } of entries) {
    const earlier = lines.get(name);
    if (earlier !== undefined) {
      throw new ConfigError(
        `Conflict: ${name} is set twice in ${file}, in lines ${earlier} and ${line}. Remove one of them.`,
      );
    }
    lines.set(name, line);
  }
}

/**
 * Splits a document into statements, each with its first line number. A statement ends with its line unless a bracket
 * or a multi-line string is open.
 */
function* statements(text: string): Generator<{ readonly source: string; readonly line: number }> {
  let line = 1;
  for (let start = 0; start < text.length;) {
    const end = statementEnd(text, start);
    const source = text.slice(start, end).trim();
    if (source !== '' && !source.startsWith('#')) yield { source, line };
    for (let at = start; at <= end && at < text.length; at++) if (text[at] === '\n') line++;
    start = end + 1;
  }
}

function statementEnd(text: string, start: number): number {
  let depth = 0;
  for (let at = start; at < text.length; at++) {
    const character = text[at]!;
    if (character === '\n' && depth <= 0) return at;
    if (character === '#') at = lineEnd(text, at) - 1;
    else if (character === '"' || character === "'") at = stringEnd(text, at, character);
    else if (character === '[' || character === '{') depth++;
    else if (character === ']' || character === '}') depth--;
  }
  return text.length;
}

function lineEnd(text: string, from: number): number {
  const end = text.indexOf('\n', from);
  return end < 0 ? text.length : end;
}

/**
 * The position of the last character of the string that begins at `start`. An unclosed string ends with its line, or
 * with the text if it is a multi-line string.
 */
function stringEnd(text: string, start: number, quote: string): number {
  const isLong = text.startsWith(quote.repeat(3), start);
  const closing = isLong ? quote.repeat(3) : quote;
  const limit = isLong ? text.length : lineEnd(text, start);
  for (let at = start + closing.length; at < limit; at++) {
    if (text[at] === '\\' && quote === '"') at++;
    else if (text.startsWith(closing, at)) {
      // TOML allows up to two quotes directly before the closing three.
      let last = at + closing.length - 1;
      while (isLong && text[last + 1] === quote && last < at + 4) last++;
      return last;
    }
  }
  return limit - 1;
}
