/** The server's delimiters around matched words: characters that do not occur in text. */
export const MARK = { before: '\u0001', after: '\u0002' };
/** In a longer text, a match may be beyond the lines that are shown. */
const WHOLE_LENGTH_MAX = 200;

/** Returns a text with its highlights marked; for a long text, only the highlighted fragments. */
export function withMarks(text: string, fragments: readonly string[]): string {
  if (fragments.length > 0 && text.length > WHOLE_LENGTH_MAX) return fragments.join(' … ');
  return fragments.reduce(
    (marked, fragment) =>
      marked.replace(fragment.replaceAll(MARK.before, '').replaceAll(MARK.after, ''), () => fragment),
    text,
  );
}
