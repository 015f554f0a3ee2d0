import type { EntryLog } from './entries/entry-log.ts';
import type { LogManagerOptions } from './options.ts';
import type { RemoteSegments } from './remote-segments.ts';
import type { SegmentSet } from './segment/segment-set.ts';
import { LogError, type Offset } from './types.ts';

/** The part of a log that only the object store has. */
export class StoredRecords {
  readonly #opener: LogManagerOptions['openRemote'];
  readonly #entryLog: EntryLog;
  readonly #segments: SegmentSet;
  #remote: RemoteSegments | undefined;
  /** The local start when `#remote` was opened. */
  #remoteTo: Offset = 0;
  /** The manifest at that time, if the next one may replace its records. */
  #manifest: string | undefined;
  /** The end of the uploads that were found in this node's store. */
  #foundTo: Offset = 0;
  #areMissing = false;

  constructor(opener: LogManagerOptions['openRemote'], entryLog: EntryLog, segments: SegmentSet) {
    this.#opener = opener;
    this.#entryLog = entryLog;
    this.#segments = segments;
  }

  /**
   * First offset that can be read. The same on all replicas of a tiered partition, even if they keep different
   * segments.
   */
  get logStartOffset(): Offset {
    const { startOffset, deletedOffset } = this.#segments;
    const { head, beginAt } = this.#entryLog.state.remote;
    if (head === undefined) return startOffset;
    // Records between the copies and the local ones are missing, and not because the log never had them.
    if (startOffset > head.endOffset && startOffset > beginAt) return startOffset;
    return Math.max(head.startOffset, deletedOffset);
  }

  /**
   * Whether this node's object store lacks the uploads before `offset`, as with a folder that the nodes do not share.
   * While the store does not answer, its last answer holds, so that a full disk can still be freed.
   */
  async areMissing(offset: Offset): Promise<boolean> {
    const { head } = this.#entryLog.state.remote;
    if (head === undefined || head.manifest === '' || offset <= this.#foundTo) return false;
    const remote = this.open();
    if (remote === undefined) return true;
    const isPresent = await remote.isPresent?.(head.manifest);
    if (isPresent === true) this.#foundTo = head.endOffset;
    if (isPresent !== undefined) this.#areMissing = !isPresent;
    return this.#areMissing;
  }

  /** Whether there are records that only the object store has. */
  get hasOlder(): boolean {
    return this.logStartOffset < this.endOffset;
  }

  /** End of the records that must be read from the object store. */
  get endOffset(): Offset {
    return Math.min(this.#entryLog.state.remote.head?.endOffset ?? 0, this.#segments.startOffset);
  }

  /** Undefined if the node has no object store. */
  open(): RemoteSegments | undefined {
    const { remote } = this.#entryLog.state;
    // Otherwise the remote reader would combine the manifest that it knows with a newer one, which may lack the
    // tombstones for its values.
    const { startOffset, settings } = this.#segments;
    // Another replica, or the source of an attached topic, compacts the stored records without a new local start.
    const isRewritten = settings.cleanupCompact || remote.head?.endOffset === remote.head?.beginAt;
    const manifest = isRewritten ? remote.head?.manifest : undefined;
    if (this.#remoteTo !== startOffset || this.#manifest !== manifest) this.#remote = undefined;
    this.#remoteTo = startOffset;
    this.#manifest = manifest;
    this.#remote ??= this.#opener?.(this.#entryLog.id, () => remote.head!);
    return this.#remote;
  }

  /** Errors: LogError. */
  get segments(): RemoteSegments {
    const opened = this.open();
    if (opened !== undefined) return opened;
    const what = `records before offset ${this.#segments.startOffset} are in an object store`;
    throw new LogError('busy', `${this.#entryLog.name}: ${what}, and this node has none in its settings`);
  }
}
