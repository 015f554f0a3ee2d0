import type { SchemaType } from './types.ts';

const LINE_LENGTH = 100;
const TOKEN = /"(?:[^"\\]|\\.)*"|[[\]{}:,]|[^\s[\]{}:,"]+/g;

/** A JSON value as text. A value that fits on a line is not broken, so that each field of a record is one line. */
interface Piece {
  readonly inLine: string;
  readonly inLines: (indent: string) => string;
}

/** Breaks JSON into lines. Works on the text, so that numbers keep all their digits. */
function indented(json: string): string {
  const tokens = json.match(TOKEN) ?? [];
  let at = 0;
  const read = (): Piece => {
    const open = tokens[at++] ?? '';
    if (open !== '{' && open !== '[') return { inLine: open, inLines: () => open };
    const close = open === '{' ? '}' : ']';
    const items: (Piece & { readonly key: string })[] = [];
    while (at < tokens.length && tokens[at] !== close) {
      const key = open === '{' ? `${tokens[at]}: ` : '';
      if (open === '{') at += 2;
      items.push({ key, ...read() });
      if (tokens[at] === ',') at++;
    }
    at++;
    const space = open === '{' && items.length > 0 ? ' ' : '';
    const inLine = open + space + items.map((each) => each.key + each.inLine).join(', ') + space + close;
    const print = ({ key, inLine: short, inLines }: (typeof items)[number], indent: string): string =>
      indent + key + (indent.length + key.length + short.length < LINE_LENGTH ? short : inLines(indent));
    const inLines = (indent: string): string =>
      items.length === 0
        ? inLine
        : `${open}\n${items.map((each) => print(each, `${indent}  `)).join(',\n')}\n${indent}${close}`;
    return { inLine, inLines };
  };
  return read().inLines('');
}

/** Formats a schema for display. */
export function readable(schema: string, type: SchemaType): string {
  return type === 'PROTOBUF' ? schema.trimEnd() : indented(schema);
}

export interface Line {
  readonly text: string;
  readonly change: 'added' | 'removed' | 'same';
}

/** Longer texts are shown as replaced completely: comparing them would take too long. */
const CELLS_MAX = 4_000_000;

/** A line's comparison key, which ignores a trailing comma. */
function keyOf(line: string | undefined): string | undefined {
  return line?.replace(/,$/, '');
}

/** The lines of two texts, with what was removed and added (longest common subsequence). */
export function compareLines(before: string, after: string): readonly Line[] {
  const old = before.split('\n');
  const latest = after.split('\n');
  const isSame = (a: number, b: number): boolean => keyOf(old[a]) === keyOf(latest[b]);
  let start = 0;
  while (start < old.length && start < latest.length && isSame(start, start)) start++;
  let end = 0;
  while (
    end < old.length - start &&
    end < latest.length - start &&
    isSame(old.length - 1 - end, latest.length - 1 - end)
  )
    end++;
  const as = (lines: readonly string[]): Line[] => lines.map((text) => ({ text, change: 'same' }));
  return [
    ...as(latest.slice(0, start)),
    ...changed(old.slice(start, old.length - end), latest.slice(start, latest.length - end)),
    ...as(latest.slice(latest.length - end)),
  ];
}

function changed(old: readonly string[], latest: readonly string[]): Line[] {
  const width = latest.length + 1;
  const isTooLong = old.length * latest.length > CELLS_MAX;
  const [keys, otherKeys] = [old.map(keyOf), latest.map(keyOf)];
  // Length of the longest common subsequence from each pair of lines on.
  const common = new Uint16Array(isTooLong ? 0 : (old.length + 1) * width);
  if (!isTooLong)
    for (let a = old.length - 1; a >= 0; a--)
      for (let b = latest.length - 1; b >= 0; b--)
        common[a * width + b] =
          keys[a] === otherKeys[b]
            ? common[(a + 1) * width + b + 1]! + 1
            : Math.max(common[(a + 1) * width + b]!, common[a * width + b + 1]!);
  const lines: Line[] = [];
  let a = 0;
  let b = 0;
  while (a < old.length || b < latest.length) {
    const isOldNext =
      a < old.length &&
      (b === latest.length || isTooLong || common[(a + 1) * width + b]! >= common[a * width + b + 1]!);
    if (a < old.length && b < latest.length && !isTooLong && keys[a] === otherKeys[b]) {
      lines.push({ text: latest[b++]!, change: 'same' });
      a++;
    } else if (isOldNext) lines.push({ text: old[a++]!, change: 'removed' });
    else lines.push({ text: latest[b++]!, change: 'added' });
  }
  return lines;
}
