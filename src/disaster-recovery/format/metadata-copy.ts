import type { Clock } from '../../base/index.ts';
import { decodeEvent, encodeEvent, type MetadataEvent, MetadataState } from '../../metadata/index.ts';
import { CopyError, type CopyFormat, packLines, unpackLines } from './packed-lines.ts';

/** Each line is an event of a snapshot of `__meta`: its kind, a space, and its fields as JSON. */
const FORMAT: CopyFormat = { name: 'chronik-metadata', version: 1 };

export function encodeMetadataCopy(events: readonly MetadataEvent[], clock: Clock): Promise<Buffer> {
  return packLines(FORMAT, linesOf(events), clock);
}

function* linesOf(events: readonly MetadataEvent[]): Iterable<string> {
  for (const event of events) {
    const { key, value } = encodeEvent(event, false);
    yield `${key} ${value}`;
  }
}

/** Decodes a metadata snapshot. Throws CopyError. */
export function decodeMetadataCopy(body: Buffer): MetadataState {
  const state = new MetadataState();
  for (const line of unpackLines(FORMAT, body)) {
    const space = line.indexOf(' ');
    try {
      state.apply(decodeEvent(Buffer.from(line.slice(0, space)), Buffer.from(line.slice(space + 1))).event);
    } catch (error) {
      throw new CopyError(error instanceof Error ? error.message : String(error));
    }
  }
  return state;
}
