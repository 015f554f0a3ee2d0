import { translateJavaPattern } from '../../base/index.ts';

/** Flags at the beginning, as Java and Python write them. */
const LEADING_FLAGS = /^\(\?([ims]+)\)(.*)$/s;
const EQUIVALENTS: Readonly<Record<string, string>> = {
  '(?P<': '(?<',
  '\\A': '(?<![^])',
  '\\z': '(?![^])',
  '\\Z': '(?=\\n?(?![^]))',
};
/** Class intersections and POSIX classes of Java that are valid in JavaScript, but with another meaning. */
const JAVA_MEANING = /&&|\\[pP]\{(?:Alpha|Lower|Upper)\}/;
/** Escapes of Java that JavaScript's older syntax would read as letters. */
const JAVA_ESCAPE = /(?<!\\)(?:\\\\)*\\(?:[aehpGHNPQRVX]|[bx]\{)/;

/**
 * Compiles the `pattern` of a JSON Schema, in the first syntax that fits: JavaScript's, which the drafts prescribe;
 * Java's, which Confluent's serializers use; JavaScript's older one, which allows stray brackets. Throws SyntaxError.
 */
export function compilePattern(text: string): RegExp {
  const source = text.replace(LEADING_FLAGS, '(?$1:$2)').replace(/\\.|\(\?P</gs, (part) => EQUIVALENTS[part] ?? part);
  const standard = compiled(source, 'u');
  if (standard !== undefined && !JAVA_MEANING.test(text)) return standard;
  try {
    const java = text.replace(/\\.|\(\?P</gs, (part) => (part === '(?P<' ? '(?<' : part));
    return new RegExp(translateJavaPattern(java).source, 'v');
  } catch (error) {
    const lenient = standard ?? (JAVA_ESCAPE.test(source) ? undefined : compiled(source, ''));
    if (lenient !== undefined) return lenient;
    // JavaScript's own messages begin with the translated pattern, which the user has never seen.
    const reason = (error as Error).message.split(': ').at(-1);
    throw new SyntaxError(`${JSON.stringify(text.slice(0, 100))} is no regular expression that can be used: ${reason}`);
  }
}

function compiled(source: string, flags: string): RegExp | undefined {
  try {
    return new RegExp(source, flags);
  } catch {
    return undefined;
  }
}
