/** Matches comments, and also quoted strings and identifiers, which may contain comment markers. */
const QUOTED =
  /--[^\r\n]*|\/\*|(?<![\w$])[eE]'(?:[^'\\]|\\[\s\S]|'')*'|'[^']*'|"[^"]*"|(?<![\w$])(\$(?:[A-Za-z_]\w*)?\$)[\s\S]*?(?:\1|$)/g;

/**
 * Replaces comments, outer semicolons and the byte-order mark with spaces, so that the query can be embedded in another
 * statement. Positions do not change. Semicolons between statements stay, so that the parser rejects them.
 */
export function bareStatement(query: string): string {
  const text = query.replace(/^\ufeff/, ' ');
  let bare = '';
  let end = 0;
  QUOTED.lastIndex = 0;
  for (let match = QUOTED.exec(text); match !== null; match = QUOTED.exec(text)) {
    if (match[0] === '/*') QUOTED.lastIndex = endOfComment(text, match.index) ?? text.length + 1;
    else if (!match[0].startsWith('--')) continue;
    if (QUOTED.lastIndex > text.length) break;
    bare += text.slice(end, match.index) + ' '.repeat(QUOTED.lastIndex - match.index);
    end = QUOTED.lastIndex;
  }
  bare += text.slice(end);
  let last = bare.length;
  while (last > 0 && /[\s;]/.test(bare[last - 1]!)) last--;
  return bare.slice(0, last).replace(/^[\s;]+/, (start) => ' '.repeat(start.length));
}

/** Finds the end of a block comment, which may be nested; undefined if it is unterminated. */
export function endOfComment(text: string, from: number): number | undefined {
  const marks = /\/\*|\*\//g;
  marks.lastIndex = from;
  let depth = 0;
  for (let mark = marks.exec(text); mark !== null; mark = marks.exec(text)) {
    depth += mark[0] === '/*' ? 1 : -1;
    if (depth === 0) return marks.lastIndex;
  }
  return undefined;
}
