import stripJsonComments, { type Options } from 'strip-json-comments';

/** Replaces Java-style comments in JSON with spaces, so that the positions in error messages stay right. */
export function withoutComments(json: string, options?: Options): string {
  // For Java, a carriage return alone ends a comment too.
  return stripJsonComments(json.replaceAll(/\r(?!\n)/g, '\n'), options);
}
