import { CommandError } from '../failure.ts';
import type { Line } from './text-input.ts';

const [QUOTE, BACKSLASH, COMMA, OPEN_ARRAY, CLOSE_ARRAY, OPEN_OBJECT, CLOSE_OBJECT, SPACE] = Buffer.from('"\\,[]{} ');

/**
 * If `isArray` holds for the first line with content, yields each item of that JSON array as one line, with the number of
 * the line in which it begins. Other input passes unchanged. The items keep their bytes, except for line ends and indentation.
 */
export async function* arrayItems(
  source: AsyncIterable<readonly Line[]>,
  isArray: (start: string) => boolean,
): AsyncGenerator<readonly Line[]> {
  let splitter: Splitter | null | undefined;
  for await (const lines of source) {
    const first = splitter === undefined ? lines.find(({ bytes }) => trimmed(bytes).length > 0) : undefined;
    if (first !== undefined) splitter = isArray(trimmed(first.bytes).toString('latin1', 0, 2)) ? new Splitter() : null;
    yield splitter ? lines.flatMap((line) => splitter!.itemsEndingIn(line)) : lines;
  }
  if (splitter?.isOpen === true) throw new CommandError('the input begins with [ and ends without ]: is it complete?');
}

/** Finds where items begin and end. It leaves the rest of their syntax to their reader. */
class Splitter {
  #depth = 0;
  #pieces: Buffer[] = [];
  #number = 0;

  get isOpen(): boolean {
    return this.#depth > 0;
  }

  itemsEndingIn({ number, bytes }: Line): Line[] {
    const items: Line[] = [];
    let from = 0;
    const keep = (to: number): void => {
      const piece = trimmed(bytes.subarray(from, to));
      if (this.#pieces.length === 0) this.#number = number;
      if (piece.length > 0) this.#pieces.push(piece);
      from = to + 1;
    };
    for (let at = 0; at < bytes.length; at++) {
      const byte = bytes[at]!;
      if (this.#depth === 0) {
        if (byte === OPEN_ARRAY) this.#depth++;
        else if (byte > SPACE!) throw new CommandError(`line ${number} has text after the end of the array`);
        from = at + 1;
      } else if (byte === QUOTE) {
        for (at++; at < bytes.length && bytes[at] !== QUOTE; at++) if (bytes[at] === BACKSLASH) at++;
        if (at >= bytes.length) throw new CommandError(`line ${number} ends within a text`);
      } else if (byte === OPEN_ARRAY || byte === OPEN_OBJECT) this.#depth++;
      else if (this.#depth > 1) this.#depth -= Number(byte === CLOSE_ARRAY || byte === CLOSE_OBJECT);
      else if (byte === COMMA || byte === CLOSE_ARRAY) {
        keep(at);
        if (byte === CLOSE_ARRAY) this.#depth--;
        if (this.#pieces.length > 0) items.push({ number: this.#number, bytes: joined(this.#pieces.splice(0)) });
      }
    }
    keep(bytes.length);
    return items;
  }
}

/** A space between two digits keeps a missing comma from making one number of two. */
function joined(pieces: readonly Buffer[]): Buffer {
  const isDigit = (byte: number | undefined): boolean => byte !== undefined && byte >= 0x30 && byte <= 0x39;
  return Buffer.concat(
    pieces.flatMap((piece, at) =>
      at > 0 && isDigit(pieces[at - 1]!.at(-1)) && isDigit(piece[0]) ? [Buffer.from(' '), piece] : piece,
    ),
  );
}

function trimmed(bytes: Buffer): Buffer {
  let [from, to] = [0, bytes.length];
  while (from < to && bytes[from]! <= SPACE!) from++;
  while (from < to && bytes[to - 1]! <= SPACE!) to--;
  return bytes.subarray(from, to);
}
