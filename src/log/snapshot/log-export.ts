import { assert } from '../../base/index.ts';
import type { Index, MembershipConfig, Term } from '../../raft/index.ts';
import { READ_BYTES_MAX } from '../disk/read-buffers.ts';
import type { LogSnapshot, SnapshotSegment } from '../raft-log-storage.ts';
import type { Pin } from '../segment/pins.ts';
import type { Segment } from '../segment/segment.ts';
import type { SegmentAccess } from '../segment-access.ts';
import type { SnapshotManifest } from './snapshot-manifest.ts';

/** A snapshot of a log for another node. Its files are kept until it is released. */
export class LogExport implements LogSnapshot {
  readonly index: Index;
  readonly term: Term;
  readonly membership: MembershipConfig;
  readonly manifest: Buffer;
  readonly segments: readonly SnapshotSegment[];
  readonly #access: SegmentAccess;
  readonly #pin: Pin;
  readonly #files: readonly Segment[];
  readonly #verifiers = new Map<number, (position: number) => Promise<unknown>>();
  #isReleased = false;

  /** `files`: the segments of the manifest, in its order, which `pin` keeps. `encoded`: the manifest. */
  constructor(access: SegmentAccess, pin: Pin, manifest: SnapshotManifest, files: readonly Segment[], encoded: Buffer) {
    this.#access = access;
    this.#pin = pin;
    this.#files = files;
    this.index = manifest.index;
    this.term = manifest.term;
    this.membership = manifest.membership;
    this.manifest = encoded;
    this.segments = manifest.segments.map(({ baseOffset, sizeBytes }) => ({ baseOffset, sizeBytes }));
  }

  async read(segment: number, position: number, length: number): Promise<Buffer> {
    assert(!this.#isReleased, 'a released snapshot is not read');
    const { sizeBytes } = this.segments[segment]!;
    assert(position >= 0 && length >= 0 && position + length <= sizeBytes, 'a snapshot is read within its bounds');
    // Check here: the receiver would find damage too, but not know on which node it is.
    const verifyTo = this.#verifiers.get(segment) ?? this.#access.verifier(this.#files[segment]!, 0, sizeBytes);
    this.#verifiers.set(segment, verifyTo);
    await verifyTo(position + length);
    const bytes = Buffer.allocUnsafeSlow(length);
    for (let at = 0; at < length; at += READ_BYTES_MAX) {
      const piece = await this.#access.readPiece(
        this.#files[segment]!,
        position + at,
        Math.min(READ_BYTES_MAX, length - at),
      );
      piece.bytes.copy(bytes, at);
      piece.release();
    }
    this.#pin.progress();
    return bytes;
  }

  release(): void {
    assert(!this.#isReleased, 'a snapshot is released once');
    this.#isReleased = true;
    this.#pin.release();
  }
}
