import { escapeName, type FindKind, isPaddedText, withoutStrings } from '../../../query/syntax.ts';

/** Filters that a click on a value makes. `literal` is the value as JSON, which JavaScript takes as it is. */

/** A condition for records with this value at this path; in an array, at any index. */
export function valueCondition(path: readonly (string | number)[], literal: string): string {
  let [code, end, depth] = ['value', '', 0];
  for (const [index, part] of path.entries()) {
    if (typeof part === 'number') {
      const element = 'abcdefgh'[depth++ % 8];
      code += `${index === 0 ? '' : '?'}.some((${element}) => ${element}`;
      end += ')';
    } else {
      const isName = /^[A-Za-z_$][\w$]*$/.test(part);
      // A nested field may be missing in other records.
      const isBelow = index > 0 && typeof path[index - 1] === 'string';
      code += isName ? `${isBelow ? '?.' : '.'}${part}` : `${isBelow ? '?.' : ''}[${JSON.stringify(part)}]`;
    }
  }
  // With ==, JavaScript takes "007" for 7.
  return `${code} ${isPaddedText(literal) ? '===' : '=='} ${literal}${end}`;
}

export function headerCondition(name: string, value: string | null): string {
  const field = /^[A-Za-z_$][\w$]*$/.test(name) ? `.${name}` : `[${JSON.stringify(name)}]`;
  return `headers${field} == ${JSON.stringify(value)}`;
}

/** Like `valueCondition`, as a query. Without `value.`, `_id` would mean the record's id, and `NOT` an operator. */
export function queryCondition(field: string, literal: string, operator = '=='): string {
  const isPlain = /^(?!(?:AND|OR|NOT)\b)\p{L}/u.test(field);
  return `${isPlain ? '' : 'value.'}${escapeName(field)} ${operator} ${literal}`;
}

interface Filter {
  readonly text: string;
  readonly kind: FindKind;
}

/**
 * Adds a condition to a text, a query or simple JavaScript, and replaces any other filter with it. `script` and `query` are the
 * same condition in both syntaxes.
 */
export function narrowed({ text, kind }: Filter, script: string, query: string): Filter {
  if (kind === 'search' && text !== '') {
    // A text is also found within a word.
    const asQuery = /^[\p{L}\p{N}]+$/u.test(text) ? `*${text}*` : JSON.stringify(text);
    return { text: `${asQuery} ${query}`, kind: 'q' };
  }
  const code = withoutStrings(text);
  if (kind === 'q') {
    const hasAlternatives = /\bOR\b|\|\|/.test(code);
    if (` ${text} `.includes(` ${query} `) && !/\bNOT\b/.test(code) && !hasAlternatives) return { text, kind };
    return { text: `${hasAlternatives ? `(${text})` : text} ${query}`, kind };
  }
  if (kind === 'search' || /;|\/\/|\breturn\b/.test(code)) return { text: script, kind: 'filter' };
  if (/\||\?(?!\.)/.test(code)) return { text: `(${text}) && ${script}`, kind };
  return { text: text.split(' && ').includes(script) ? text : `${text} && ${script}`, kind };
}
