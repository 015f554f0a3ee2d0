/** A terminal's control sequence, such as a colour, which may be cut off at the end of a text. */
// biome-ignore lint/suspicious/noControlCharactersInRegex: it is what begins one
const SEQUENCE = /\x1b(?:\[[0-?]*(?:[@-~]|$)|\(B)/g;

/** The text as a terminal shows it. */
export function withoutColours(text: string): string {
  return text.includes('\x1b') ? text.replace(SEQUENCE, '') : text;
}

/** Maps ascending positions of characters in `withoutColours(text)` to those in the text. */
export function colouredPositions(text: string): (at: number) => number {
  const sequences = text.includes('\x1b') ? [...text.matchAll(SEQUENCE)] : [];
  let [next, shift] = [0, 0];
  return (at) => {
    for (; next < sequences.length && sequences[next]!.index <= at + shift; next++) shift += sequences[next]![0].length;
    return at + shift;
  };
}
