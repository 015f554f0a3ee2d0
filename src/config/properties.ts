/** One entry of a Java properties file. */
export interface Property {
  readonly name: string;
  readonly value: string;
  readonly line: number;
}

const ESCAPES: Readonly<Record<string, string>> = { t: '\t', n: '\n', r: '\r', f: '\f' };
/** Text from a web page may have no-break spaces, which must not become part of a name. */
const BLANK = '[ \\t\\f\\xa0]';
const LEADING_BLANKS = new RegExp(`^${BLANK}+`);
/** A name ends at the first `=`, `:` or blank that is not escaped by a backslash. */
const PAIR = new RegExp(`^((?:\\\\.|[^\\\\=: \\t\\f\\xa0])*)${BLANK}*(?:[=:]${BLANK}*)?(.*)$`, 's');

/**
 * Reads the format of Java's `Properties.load`: comments with # and !, continued lines, escapes, and `=`, `:` or a
 * blank after the name. If a name is repeated, the last entry wins.
 */
export function readProperties(text: string): readonly Property[] {
  const properties = new Map<string, Property>();
  const lines = text.split(/\r\n|\n|\r/);
  for (let at = 0; at < lines.length; at++) {
    const line = at + 1;
    let source = lines[at]!.replace(LEADING_BLANKS, '');
    if (source === '' || source === '\\' || source.startsWith('#') || source.startsWith('!')) continue;
    while (endsInBackslash(source) && at < lines.length) {
      source = source.slice(0, -1) + (lines[++at] ?? '').replace(LEADING_BLANKS, '');
    }
    const [, name = '', value = ''] = PAIR.exec(source) ?? [];
    const property = { name: withoutEscapes(name), value: withoutEscapes(value), line };
    properties.delete(property.name);
    properties.set(property.name, property);
  }
  return [...properties.values()];
}

/** Whether a line ends in an odd number of backslashes, so that the last one is not escaped itself. */
function endsInBackslash(line: string): boolean {
  return /\\*$/.exec(line)![0].length % 2 === 1;
}

function withoutEscapes(text: string): string {
  return text.replace(/\\(u[0-9a-fA-F]{4}|.?)/gs, (_, escaped: string) =>
    escaped.length === 5 ? String.fromCharCode(Number.parseInt(escaped.slice(1), 16)) : (ESCAPES[escaped] ?? escaped),
  );
}
