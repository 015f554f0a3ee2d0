/** A word without operators, optionally with a field name and parentheses. */
const WORD = /^([+(]*(?:[\w.]+:)?)(\p{L}[\p{L}\p{N}]{2,})(\*?)(\)*)$/u;

/** Makes a query fuzzy: `status:faild "new york"` becomes `status:faild~ "new york"`. */
export function withSimilar(query: string): string {
  return withWords(query, (word, star) => word + (star || '~'));
}

/** `level:error timeout` becomes `level:*error* *timeout*`. */
export function withinWords(query: string): string {
  return withWords(query, (word) => `*${word}*`);
}

function withWords(query: string, change: (word: string, star: string) => string): string {
  return query.replace(/"[^"]*"|[^\s"]+/g, (token) =>
    /^(?:AND|OR|NOT)$/.test(token)
      ? token
      : token.replace(WORD, (_, before, word, star, after) => before + change(word, star) + after),
  );
}
