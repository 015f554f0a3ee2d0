/** Strings are matched to skip them. Unclosed strings and comments match too, so that the time stays linear. */
const STRING_OR_COMMENT = /"[^"\\]*(?:\\.[^"\\]*)*"?|(\/\/[^\n\r]*)|\/\*.*?(?:(\*\/)|$)/gs;

/** Replaces Java-style comments in JSON with spaces, so that the positions in error messages stay right. */
export function withoutComments(json: string): string {
  return json.replace(STRING_OR_COMMENT, (part, line?: string, blockEnd?: string) =>
    (line ?? blockEnd) === undefined ? part : part.replace(/[^\n\r]/g, ' '),
  );
}
