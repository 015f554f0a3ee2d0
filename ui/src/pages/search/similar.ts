/** A word without operators, optionally with a field name and parentheses. */
const WORD = /^([+(]*(?:[\w.]+:)?\p{L}[\p{L}\p{N}]{2,})(\)*)$/u;

/** Makes a query fuzzy: `status:faild "new york"` becomes `status:faild~ "new york"`. */
export function withSimilar(query: string): string {
  return query.replace(/"[^"]*"|[^\s"]+/g, (token) =>
    /^(?:AND|OR|NOT)$/.test(token) ? token : token.replace(WORD, '$1~$2'),
  );
}
