import { gunzipSync, gzipSync } from 'node:zlib';
import { type Clock, Steps } from '../../base/index.ts';

/** Characters compressed in one step, which takes one to three milliseconds. */
const PIECE_LENGTH = 131_072;
/** Limit of the uncompressed size; far more than the offsets of a million consumers need. */
const UNPACKED_BYTES_MAX = 1_073_741_824;

/** A snapshot cannot be read. The message says why. */
export class SnapshotError extends Error {
  override readonly name = 'SnapshotError';
}

/** The kind of a snapshot, and the version of its line format. */
export interface SnapshotFormat {
  readonly name: string;
  readonly version: number;
}

/**
 * Compresses lines of text with gzip, so that `zcat` shows them. The first line names the format, the last one counts
 * the others. Pauses between pieces for other work; `lines` must not depend on anything that changes meanwhile.
 */
export async function packLines(format: SnapshotFormat, lines: Iterable<string>, clock: Clock): Promise<Buffer> {
  const steps = new Steps(clock);
  const pieces: Buffer[] = [];
  let text = `${format.name} ${format.version}\n`;
  let count = 0;
  for (const line of lines) {
    text += `${line}\n`;
    count++;
    if (text.length >= PIECE_LENGTH) {
      pieces.push(gzipSync(text, { level: 1 }));
      text = '';
    }
    if (steps.isOver) await steps.next();
  }
  pieces.push(gzipSync(`${text}end ${count}\n`, { level: 1 }));
  return Buffer.concat(pieces);
}

/** Returns the lines that {@link packLines} was given. Throws SnapshotError. */
export function unpackLines({ name, version }: SnapshotFormat, body: Buffer): readonly string[] {
  const lines = textOf(body).split('\n');
  const [head = '', end] = [lines[0], lines.at(-2)];
  const found = /^(\S+) (\d+)$/.exec(head);
  if (found?.[1] !== name) throw new SnapshotError(`it is no ${name}`);
  if (Number(found[2]) > version) {
    throw new SnapshotError(
      `it has version ${found[2]} and this release reads version ${version}: use a newer release`,
    );
  }
  if (lines.at(-1) !== '' || end !== `end ${lines.length - 3}`) throw new SnapshotError('it is not complete');
  return lines.slice(1, -2);
}

function textOf(body: Buffer): string {
  try {
    return gunzipSync(body, { maxOutputLength: UNPACKED_BYTES_MAX }).toString();
  } catch (error) {
    throw new SnapshotError(`it is damaged (${error instanceof Error ? error.message : String(error)})`);
  }
}

/** Parses one line. Throws SnapshotError. */
export function parseLine<Value>(line: string): Value {
  try {
    return JSON.parse(line) as Value;
  } catch {
    throw new SnapshotError('it has a line that is no JSON');
  }
}
