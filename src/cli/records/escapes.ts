import { InvalidArgumentError } from 'commander';

const NAMED: Readonly<Record<string, string>> = { n: '\n', r: '\r', t: '\t', '0': '\0', '\\': '\\' };

/**
 * Text with the escapes that kcat knows: \n, \r, \t, \0, \\ and \xNN. A backslash before anything else stands for
 * itself.
 */
export function unescapeText(text: string): string {
  return text.replace(/\\(?:x([0-9a-f]{2})|([nrt0\\]))/gi, (whole, hex?: string, name?: string) =>
    hex !== undefined ? String.fromCharCode(Number.parseInt(hex, 16)) : (NAMED[name!] ?? whole),
  );
}

/** Parses an option that separates fields. */
export function separator(text: string): string {
  if (text === '') throw new InvalidArgumentError('must not be empty.');
  return unescapeText(text);
}

/** Parses an option that ends records; it must be one byte. */
export function delimiter(text: string): string {
  const given = unescapeText(text);
  if (given.length !== 1 || given > '\x7f') {
    throw new InvalidArgumentError(String.raw`must be one character, such as \n, \0 or ';'.`);
  }
  return given;
}
