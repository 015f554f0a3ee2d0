import type { Clock } from '../../base/index.ts';
import { decodeEvent, encodeEvent, type MetadataEvent, MetadataState } from '../../metadata/index.ts';
import type { RetentionDefaults } from '../../recovery-points/index.ts';
import { packLines, SnapshotError, type SnapshotFormat, unpackLines } from './packed-lines.ts';

/**
 * Each line is an event of a snapshot of `__meta`: its kind, a space, and its fields as JSON. `cluster-created` has the
 * additional field `retentionDefaults`, which releases up to 0.4.0 neither write nor read.
 */
const FORMAT: SnapshotFormat = { name: 'chronik-metadata', version: 1 };

type SnapshotEvent = MetadataEvent & { readonly retentionDefaults?: RetentionDefaults | undefined };

export interface MetadataSnapshot {
  readonly state: MetadataState;
  /** The defaults of the nodes, which include static settings that the metadata does not have. */
  readonly retentionDefaults: RetentionDefaults | undefined;
}

export function encodeMetadataSnapshot(
  events: readonly MetadataEvent[],
  clock: Clock,
  retentionDefaults?: RetentionDefaults,
): Promise<Buffer> {
  return packLines(FORMAT, linesOf(events, retentionDefaults), clock);
}

function* linesOf(events: readonly MetadataEvent[], retentionDefaults?: RetentionDefaults): Iterable<string> {
  for (const event of events) {
    const copied: SnapshotEvent = event.kind === 'cluster-created' ? { ...event, retentionDefaults } : event;
    const { key, value } = encodeEvent(copied, false);
    yield `${key} ${value}`;
  }
}

/** Decodes a metadata snapshot. Throws SnapshotError. */
export function decodeMetadataSnapshot(body: Buffer): MetadataSnapshot {
  const state = new MetadataState();
  let retentionDefaults: RetentionDefaults | undefined;
  for (const line of unpackLines(FORMAT, body)) {
    const space = line.indexOf(' ');
    try {
      const event: SnapshotEvent = decodeEvent(
        Buffer.from(line.slice(0, space)),
        Buffer.from(line.slice(space + 1)),
      ).event;
      state.apply(event);
      retentionDefaults ??= event.retentionDefaults;
    } catch (error) {
      throw new SnapshotError(error instanceof Error ? error.message : String(error));
    }
  }
  return { state, retentionDefaults };
}
