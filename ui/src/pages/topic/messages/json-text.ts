export interface Piece {
  readonly kind: 'name' | 'string' | 'number' | 'word' | 'plain';
  readonly text: string;
  /** The path of a string, number or literal: field names, and -1 for any array element. */
  readonly path?: readonly (string | number)[];
}

const TOKENS = /("(?:[^"\\]|\\.)*")|(-?\d[\d.eE+-]*)|(true|false|null)|([{}[\],:])|\s+|./g;
const INDENT = '  ';
/** Maximum number of coloured pieces, since each is a DOM element. The rest of the text is plain. */
const PIECES_MAX = 8_000;

/**
 * Splits JSON into typed pieces, with line breaks and indentation. Works on the text, so that numbers and escapes are
 * unchanged. With `isFormatted` false, whitespace is unchanged too.
 */
export function jsonPieces(source: string, isFormatted = true): Piece[] {
  const pieces: Piece[] = [];
  let [plain, depth, end] = ['', 0, 0];
  const path: (string | number)[] = [];
  const add = (kind: Piece['kind'], text: string): void => {
    if (plain !== '') pieces.push({ kind: 'plain', text: plain });
    plain = '';
    if (kind === 'name' && path.length > 0) path[path.length - 1] = contentOf(text);
    pieces.push(kind === 'name' ? { kind, text } : { kind, text, path: [...path] });
  };
  const line = (): string => `\n${INDENT.repeat(Math.min(depth, 60))}`;
  for (const match of source.matchAll(TOKENS)) {
    const [token, string, number, word, mark] = match;
    end = match.index + token.length;
    if (mark === '{') path.push('');
    else if (mark === '[') path.push(-1);
    else if (mark === '}' || mark === ']') path.pop();
    if (string !== undefined) add(/^\s*:/.test(source.slice(end, end + 20)) ? 'name' : 'string', string);
    else if (number !== undefined) add('number', number);
    else if (word !== undefined) add('word', word);
    else if (!isFormatted) plain += token;
    else if (mark === '{' || mark === '[') {
      const isEmpty = /^\s*[}\]]/.test(source.slice(end, end + 20));
      depth++;
      plain += isEmpty ? mark : mark + line();
    } else if (mark === '}' || mark === ']') {
      depth--;
      plain += /[{[]$/.test(plain) ? mark : line() + mark;
    } else if (mark === ',') plain += `,${line()}`;
    else if (mark === ':') plain += ': ';
    else if (mark === undefined && token.trim() !== '') plain += token;
    if (pieces.length >= PIECES_MAX) break;
  }
  plain += source.slice(end);
  if (plain !== '') pieces.push({ kind: 'plain', text: plain });
  return pieces;
}

/** Unescapes a JSON string literal, in which any character may be escaped. */
export function contentOf(source: string): string {
  try {
    return JSON.parse(source) as string;
  } catch {
    return source.slice(1, -1);
  }
}
