import { endOfComment } from '../statement-text.ts';

export interface Token {
  /** `word`: a keyword or a name without quotes. `name`: one in double quotes. */
  readonly kind: 'word' | 'name' | 'string' | 'number' | 'parameter' | 'sign';
  /** Without quotes, or the `$` of a parameter. Words are in lower case. */
  readonly text: string;
  readonly start: number;
  readonly end: number;
}

/** A quote without its end takes the rest of the text, and the engine reports it. */
const TOKEN = new RegExp(
  [
    String.raw`[\s\ufeff]+|--[^\r\n]*|(?<comment>/\*)`,
    String.raw`[eE]'(?<escaped>[^'\\]*(?:(?:\\[^]|'')[^'\\]*)*)'?`,
    `'(?<string>[^']*(?:''[^']*)*)'?`,
    `"(?<name>[^"]*(?:""[^"]*)*)"?`,
    String.raw`\$(?<parameter>\d+)`,
    String.raw`(?<tag>\$(?:[A-Za-z_]\w*)?\$)(?<tagged>[^]*?)(?:\k<tag>|$)`,
    String.raw`(?<number>\d[\d_]*(?:\.\d+)?)`,
    String.raw`(?<word>[A-Za-z_\x80-\uffff][\w$\x80-\uffff]*)`,
    '(?<sign>[^])',
  ].join('|'),
  'y',
);

/** Splits SQL into tokens, by the rules that PostgreSQL and DuckDB share. Leaves out spaces and comments. */
export function* tokensOf(sql: string): Generator<Token, void> {
  for (let start = 0, end = 0; start < sql.length; start = end) {
    TOKEN.lastIndex = start;
    const { comment, escaped, string, name, parameter, tagged, number, word, sign } = TOKEN.exec(sql)!.groups!;
    end = TOKEN.lastIndex;
    const quoted = string?.replaceAll("''", "'") ?? tagged ?? (escaped && unescaped(escaped));
    if (word !== undefined) yield { kind: 'word', text: word.toLowerCase(), start, end };
    else if (sign !== undefined) yield { kind: 'sign', text: sign, start, end };
    else if (quoted !== undefined) yield { kind: 'string', text: quoted, start, end };
    else if (name !== undefined) yield { kind: 'name', text: name.replaceAll('""', '"'), start, end };
    else if (number !== undefined) yield { kind: 'number', text: number, start, end };
    else if (parameter !== undefined) yield { kind: 'parameter', text: parameter, start, end };
    else if (comment !== undefined) {
      const commentEnd = endOfComment(sql, start);
      end = commentEnd ?? sql.length;
      if (commentEnd === undefined) yield { kind: 'sign', text: comment, start, end };
    }
  }
}

const ESCAPE = /''|\\(?:([0-7]{1,3})|x([\da-fA-F]{1,2})|u([\da-fA-F]{4})|U(00(?:10|0[\da-fA-F])[\da-fA-F]{4})|(.))/gs;
const CONTROLS: Readonly<Record<string, string>> = { b: '\b', f: '\f', n: '\n', r: '\r', t: '\t', v: '\v' };

/** Octal and hexadecimal escapes are bytes, so the text is handled as its bytes. */
function unescaped(text: string): string {
  const bytesOf = (characters: string): string => Buffer.from(characters).toString('latin1');
  const pairs = text.replaceAll(/\\u[dD][\da-fA-F]{3}\\u[dD][\da-fA-F]{3}/g, (pair) => JSON.parse(`"${pair}"`));
  const bytes = bytesOf(pairs).replaceAll(ESCAPE, (_, octal, hex, short, long, other = "'") => {
    if ((octal ?? hex) !== undefined) return String.fromCharCode(Number.parseInt(octal ?? hex, octal ? 8 : 16));
    return (short ?? long) === undefined
      ? (CONTROLS[other] ?? other)
      : bytesOf(String.fromCodePoint(Number.parseInt(short ?? long, 16)));
  });
  return Buffer.from(bytes, 'latin1').toString();
}
