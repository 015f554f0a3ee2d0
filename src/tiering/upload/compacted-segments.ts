import type { Offset, SegmentToUpload, TimestampMs } from '../../log/index.ts';
import { indexBytesFor, type RemoteSegment } from '../format/index.ts';
import { from, nextCopyMs, type Round } from './appended-segments.ts';
import { type ExpiryLimits, expiryOf, ofLocal, ofRemote } from './retention-plan.ts';
import { awaitsFirstUpload, mayCopy, type RemoteContents, type UploadedPartition } from './types.ts';
import { mergeStart } from './upload-plan.ts';
import type { Uploads } from './uploads.ts';

/** Average rate limit per partition for uploading segments again that compaction has rewritten. */
const REWRITTEN_BYTES_PER_SECOND = 4 << 20;

/** A segment of which the store has nothing, or only the beginning. */
interface Missing {
  readonly copy: SegmentToUpload;
  readonly stored: readonly RemoteSegment[];
}

/**
 * Uploads a compacted log. The segments that the store has must be those that the log had at one moment: a mixture
 * could lack the newest value of a key, or have an old value whose deletion is gone. So they are committed together,
 * when the last one is stored.
 */
export class CompactedSegments {
  readonly #partition: UploadedPartition;
  /** Uploaded segments by base offset, committed or not. */
  readonly #stored = new Map<Offset, RemoteSegment>();
  /** Keys of objects that have the size of their segment, but other records. */
  readonly #outdated = new Set<string>();
  #restUntilMs: TimestampMs = 0;
  #restFromMs: TimestampMs = 0;

  constructor(partition: UploadedPartition) {
    this.#partition = partition;
  }

  /**
   * Uploads the segments that `contents` lacks. Returns it unchanged until nothing is missing. `hiddenFrom`: see
   * firstHiddenOffset.
   */
  async copy(
    contents: RemoteContents,
    uploads: Uploads,
    nowMs: TimestampMs,
    expiryLimits: ExpiryLimits | undefined,
    hiddenFrom: Offset,
  ): Promise<Round> {
    const { log, settings } = this.#partition;
    // The clock was set back, which would prolong the rest by as much.
    if (nowMs < this.#restFromMs) this.#restUntilMs = 0;
    for (const segment of contents.segments) {
      if (!this.#stored.has(segment.baseOffset)) this.#stored.set(segment.baseOffset, segment);
    }
    // A restore would hide that transaction, although compaction may have removed the values that it has replaced.
    const needsRest = hiddenFrom < this.#closedTo && log.lastStableOffset > contents.endOffset;
    let isOverdue =
      needsRest || awaitsFirstUpload(this.#partition) || nextCopyMs(this.#partition, contents, nowMs) <= nowMs;
    let copiedTo = contents.endOffset;
    for (;;) {
      const { localStartOffset } = log;
      const older = this.#olderOf(contents);
      const copyFrom = older.at(-1)?.nextOffset ?? log.logStartOffset;
      const copies = await log.copySegments(copyFrom, isOverdue || copiedTo > this.#closedTo);
      try {
        if (log.localStartOffset !== localStartOffset) continue;
        const { segments } = copies;
        const { present, missing } = await this.#compare(segments, isOverdue ? Number.POSITIVE_INFINITY : copiedTo);
        // Compaction may have removed the last records. The end stays, because other nodes continue from there.
        const endOffset = Math.max(present.at(-1)?.nextOffset ?? copiedTo, contents.endOffset);
        const retained = [...older.map(ofRemote), ...segments.map(ofLocal)];
        const behind = log.extentFrom(retained.at(-1)?.nextOffset ?? endOffset);
        const expiry = expiryOf(retained, behind.sizeBytesMin, settings, expiryLimits);
        const expiryMs = expiry.nextMs;
        const startOffset = Math.max(log.logStartOffset, expiry.startOffset);
        if (missing === undefined) {
          const next = from({ ...contents, segments: [...older, ...present], endOffset }, startOffset);
          const mayBeMixed = differBefore(log.compactedTo, from(contents, startOffset), next);
          if (mayBeMixed && (await this.#findOutdated(segments, uploads))) continue;
          const nextMs = Math.min(expiryMs, nextCopyMs(this.#partition, next, nowMs));
          return { contents: next, hasMore: false, nextMs, expiryMs };
        }
        const isRewritten = missing.stored.length === 0 && missing.copy.baseOffset < contents.endOffset;
        const mayContinue = mayCopy(settings);
        if (!mayContinue || (isRewritten && this.#restUntilMs > nowMs)) {
          const nextMs = mayContinue ? Math.min(expiryMs, this.#restUntilMs) : expiryMs;
          return { contents: from(contents, startOffset), hasMore: false, nextMs, expiryMs };
        }
        if (uploads.isEnough) return { contents, hasMore: true, nextMs: nowMs, expiryMs };
        const added = await this.#upload(missing, uploads);
        copiedTo = Math.max(copiedTo, added.nextOffset);
        // Records written meanwhile can wait for the next interval.
        if (missing.copy === segments.at(-1)) isOverdue = false;
      } finally {
        copies.release();
      }
    }
  }

  /** Call this when `next` has been committed and replaces `previous`. */
  agreed(previous: RemoteContents, next: RemoteContents, nowMs: TimestampMs): void {
    this.#stored.clear();
    this.#outdated.clear();
    const known = new Set(previous.segments.map(({ key }) => key));
    const rewritten = next.segments.filter(({ key, baseOffset }) => !known.has(key) && baseOffset < previous.endOffset);
    const rewrittenBytes = rewritten.reduce((sum, { recordsBytes }) => sum + recordsBytes, 0);
    this.#restFromMs = nowMs;
    this.#restUntilMs = nowMs + (rewrittenBytes * 1_000) / REWRITTEN_BYTES_PER_SECOND;
  }

  /**
   * The objects with records that this node does not have, from a time when the log was not compacted. They stay as
   * they are, including one that ends within the node's segments.
   */
  #olderOf({ segments }: RemoteContents): readonly RemoteSegment[] {
    const { logStartOffset, localStartOffset } = this.#partition.log;
    return logStartOffset < localStartOffset ? segments.filter(({ baseOffset }) => baseOffset < localStartOffset) : [];
  }

  /** End of the closed segments without open transactions. */
  get #closedTo(): Offset {
    const { log } = this.#partition;
    return log.extentFrom(0).closed.findLast(({ nextOffset }) => nextOffset <= log.lastStableOffset)?.nextOffset ?? 0;
  }

  /**
   * Finds the segments that the store has, and the first one that it lacks. In the open segment, records from
   * `neededTo` on may be missing.
   */
  async #compare(
    segments: readonly SegmentToUpload[],
    neededTo: Offset,
  ): Promise<{ readonly present: readonly RemoteSegment[]; readonly missing?: Missing }> {
    const present: RemoteSegment[] = [];
    for (const copy of segments) {
      const stored = await this.#storedOf(copy);
      const end = stored.at(-1)?.nextOffset ?? copy.baseOffset;
      const isOpen = copy === segments.at(-1) && copy.nextOffset > this.#closedTo;
      if (end < copy.nextOffset && (!isOpen || end < neededTo)) return { present, missing: { copy, stored } };
      present.push(...stored);
    }
    return { present };
  }

  /**
   * A rebuilt batch can grow by its new compression or delete horizon, so a segment can lose records and keep its size.
   * Reads the compacted segments, and returns whether there is such a one.
   */
  async #findOutdated(segments: readonly SegmentToUpload[], uploads: Uploads): Promise<boolean> {
    const { compactedTo } = this.#partition.log;
    const before = this.#outdated.size;
    for (const copy of segments.filter(({ nextOffset }) => nextOffset <= compactedTo)) {
      const stored = await this.#storedOf(copy);
      const storedCount = stored.reduce((sum, { recordsCount }) => sum + recordsCount, 0);
      if (storedCount !== (await uploads.countRecords(copy))) for (const { key } of stored) this.#outdated.add(key);
    }
    return this.#outdated.size > before;
  }

  /** The objects with the beginning of a segment. None if compaction is known to have changed it. */
  async #storedOf(copy: SegmentToUpload): Promise<readonly RemoteSegment[]> {
    const found: RemoteSegment[] = [];
    let sizeBytes = 0;
    for (let end = copy.baseOffset; end < copy.nextOffset;) {
      // After a gap, the next object begins with the next batch.
      const rest = found.length === 0 ? copy : await copy.from(end);
      const next = this.#stored.get(Math.max(end, rest.baseOffset)) ?? this.#stored.get(end);
      if (next === undefined || next.nextOffset > copy.nextOffset) {
        sizeBytes += rest.sizeBytes;
        break;
      }
      found.push(next);
      end = next.nextOffset;
      sizeBytes += next.recordsBytes;
    }
    const isChanged = found.some((each) => this.#outdated.has(each.key) || hasForgottenAborts(each, copy));
    return sizeBytes === copy.sizeBytes && !isChanged ? found : [];
  }

  /** Uploads the rest of a segment, together with small objects before it. */
  async #upload({ copy, stored }: Missing, uploads: Uploads): Promise<RemoteSegment> {
    const rest = stored.length === 0 ? copy : await copy.from(stored.at(-1)!.nextOffset);
    const mergedFrom = mergeStart(stored, rest.sizeBytes, copy.baseOffset, this.#partition.settings, uploads.limits);
    const added = await uploads.add([mergedFrom === undefined ? rest : await copy.from(mergedFrom)]);
    this.#stored.set(added.baseOffset, added);
    return added;
  }
}

/** Whether two versions of the uploaded log have different objects before an offset. */
function differBefore(offset: Offset, one: RemoteContents, other: RemoteContents): boolean {
  const keysOf = ({ segments }: RemoteContents): string =>
    segments.flatMap(({ key, baseOffset }) => (baseOffset < offset ? [key] : [])).join();
  return keysOf(one) !== keysOf(other);
}

/**
 * Whether the index of an object names aborted transactions that the log has forgotten. Compaction may remove their
 * markers then, and readers would skip the next transaction of the same producer.
 */
function hasForgottenAborts(
  { baseOffset, nextOffset, recordsBytes, indexBytes }: RemoteSegment,
  copy: SegmentToUpload,
): boolean {
  const known = copy.abortedTransactions.filter(
    ({ firstOffset, lastOffset }) => firstOffset < nextOffset && lastOffset >= baseOffset,
  );
  return indexBytes > indexBytesFor(recordsBytes, known);
}
