/** A line without its end; `number` counts from 1. */
export interface TextLine {
  readonly number: number;
  readonly text: string;
}

const [LF, CR] = Buffer.from('\n\r');

/** The lines with content of a text with any line ends. */
export function* textLines(text: string): Generator<TextLine, void> {
  const lines = /\S[^\r\n]*/g;
  for (let at = 0, number = 1, line = lines.exec(text); line !== null; line = lines.exec(text)) {
    for (; at < line.index; at++) {
      const code = text.charCodeAt(at);
      if (code === LF || (code === CR && text.charCodeAt(at + 1) !== LF)) number++;
    }
    at = lines.lastIndex;
    yield { number, text: line[0] };
  }
}
