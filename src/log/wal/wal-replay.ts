import { crc32c } from '@node-rs/crc32';
import { batchHeader } from '../../protocol/index.ts';
import { EntryKind } from '../../raft/index.ts';
import type { Disk } from '../disk/disk.ts';
import { otherVersion } from '../errors.ts';
import { LogError } from '../types.ts';
import {
  alignCommit,
  COMMIT_ALIGNMENT_BYTES,
  COMMIT_HEADER_BYTES,
  COMMIT_MAGIC,
  type CommitHeader,
  decodeCommitHeader,
  decodeFrame,
  FRAME_BYTES,
  type Frame,
  FrameType,
  peekHeader,
  WAL_VERSION,
} from './wal-format.ts';
import { WAL_FOLDER, type WalSlot, type WalSlots } from './wal-slots.ts';

/** The position at which replay begins, as the checkpoint states it. */
export interface ReplayStart {
  readonly salt: Buffer;
  readonly generation: number;
  readonly firstSequence: number;
  /** All commits before this one were synced before the checkpoint; null if that is unknown. */
  readonly closedAtSequence: number | null;
}

export interface ReplayTarget {
  /**
   * Receives an intact frame, in the order of writing. Its payload is a view, valid until the call returns or its
   * promise resolves.
   */
  onFrame(frame: Frame, generation: number): Promise<void> | undefined;
  /** Receives a frame whose payload is damaged on disk; `frame.payload` must not be used. */
  onDamagedFrame(frame: Frame, where: string): void;
}

/** The position at which the write-ahead log continues. */
export interface ReplayEnd {
  readonly nextGeneration: number;
  readonly nextSequence: number;
}

interface FoundSlot {
  readonly slot: WalSlot;
  /** The generation in the header of the first commit, which may be incomplete. */
  readonly generation: number;
  readonly sequence: number;
  readonly isSynced: boolean;
}

/**
 * Replays the write-ahead log from `start` to its end.
 *
 * An incomplete commit ends the log if no valid one follows: the node died while writing it, and it was never
 * acknowledged. If one follows, or the checkpoint did, the commit had been synced, so it is damaged. That concerns
 * single logs if its frames can be read, else the node: then it throws LogError('damaged'). Without sync, a power loss
 * can take any commit since the checkpoint: the first incomplete one ends the log, and those behind it are erased.
 */
export async function replayWal(
  disk: Disk,
  slots: WalSlots,
  start: ReplayStart,
  target: ReplayTarget,
): Promise<ReplayEnd> {
  const found: FoundSlot[] = [];
  for (const name of await disk.list(WAL_FOLDER)) {
    if (!name.endsWith('.wal')) continue;
    const slot = await slots.adopt(name);
    const head = await readStart(disk, slot, Buffer.alloc(COMMIT_HEADER_BYTES));
    if (head.length < COMMIT_HEADER_BYTES) continue;
    found.push({ slot, ...(peekHeader(head, start.salt) ?? { generation: 0, sequence: 0, isSynced: true }) });
  }
  // Youngest first: a torn slot of an earlier start can have the same sequence number as its successor.
  found.sort((left, right) => right.generation - left.generation);
  return await new Replay(disk, found, slots, start, target).run();
}

class Replay {
  readonly #disk: Disk;
  readonly #found: readonly FoundSlot[];
  readonly #slots: WalSlots;
  readonly #start: ReplayStart;
  readonly #target: ReplayTarget;
  #sequence: number;
  #content = Buffer.alloc(0);
  /** Copy and position of the newest commit. */
  #last: { readonly slot: WalSlot; readonly position: number; readonly bytes: Buffer } | undefined;

  constructor(disk: Disk, found: readonly FoundSlot[], slots: WalSlots, start: ReplayStart, target: ReplayTarget) {
    this.#disk = disk;
    this.#found = found;
    this.#slots = slots;
    this.#start = start;
    this.#target = target;
    this.#sequence = start.firstSequence;
  }

  async run(): Promise<ReplayEnd> {
    let generation = this.#start.generation - 1;
    for (;;) {
      const next = await this.#slotThatContinues(generation);
      if (next === undefined) break;
      generation = next.found.generation;
      this.#slots.markUsed(next.found.slot, generation, this.#sequence);
      await this.#replaySlot(next.found, next.content);
    }
    await this.#secureLast();
    const youngest = this.#found.reduce((most, slot) => Math.max(most, slot.generation), this.#start.generation - 1);
    return { nextGeneration: Math.max(youngest, generation) + 1, nextSequence: this.#sequence };
  }

  /** Finds the slot younger than `generation` that begins with the expected commit. */
  async #slotThatContinues(generation: number): Promise<{ found: FoundSlot; content: Buffer } | undefined> {
    for (const found of this.#found) {
      if (found.generation <= generation || found.sequence !== this.#sequence) continue;
      const content = await this.#read(found);
      const header = this.#headerAt(found, content, 0);
      if (header === undefined) continue;
      if (this.#isWhole(content, 0, header) || (await this.#wasSynced(found, content, 0, header))) {
        return { found, content };
      }
    }
    this.#assertCheckpointIsReached();
    await this.#assertNothingFollows(generation);
    return undefined;
  }

  async #replaySlot(found: FoundSlot, content: Buffer): Promise<void> {
    let last: { readonly position: number; readonly end: number } | undefined;
    // A commit that has failed can be whole. If the one with its number did not fit there, it begins a younger file.
    const younger = this.#found.filter(({ generation }) => generation > found.generation);
    const replaced = new Set(younger.map(({ sequence }) => sequence));
    for (let at = 0; at === 0 || !replaced.has(this.#sequence);) {
      const header = this.#headerAt(found, content, at);
      if (header === undefined || header.generation !== found.generation || header.sequence !== this.#sequence) break;
      const isWhole = this.#isWhole(content, at, header);
      if (!isWhole && !(await this.#wasSynced(found, content, at, header))) break;
      await this.#deliver(found, content, at, header, isWhole);
      this.#sequence++;
      last = { position: at, end: at + commitBytes(header) };
      at = last.end;
    }
    if (last === undefined) return;
    const { position, end } = last;
    this.#last = { slot: found.slot, position, bytes: Buffer.from(content.subarray(position, end)) };
  }

  /**
   * Writes the newest commit again, synced. Every other one was on disk before the next was started. But the last write
   * may have failed, or the node died during it: its bytes can be readable and still be lost with the power.
   */
  async #secureLast(): Promise<void> {
    if (this.#last === undefined) return;
    const { slot, position, bytes } = this.#last;
    const file = await this.#disk.open(slot.path, { write: true, dataSync: true });
    try {
      await file.write(bytes, 0, bytes.length, position);
      await file.sync();
    } finally {
      await file.close();
    }
  }

  async #deliver(found: FoundSlot, content: Buffer, at: number, header: CommitHeader, isWhole: boolean): Promise<void> {
    let payloadAt = at + COMMIT_HEADER_BYTES + header.frameCount * FRAME_BYTES;
    for (let number = 0; number < header.frameCount; number++) {
      const frame = decodeFrame(content, at + COMMIT_HEADER_BYTES + number * FRAME_BYTES, payloadAt);
      if (isWhole || isPayloadWhole(frame)) {
        const reading = this.#target.onFrame(frame, found.generation);
        if (reading !== undefined) await reading;
      } else this.#target.onDamagedFrame(frame, `${found.slot.path} at position ${payloadAt}`);
      payloadAt += frame.payload!.length;
    }
  }

  #isWhole(content: Buffer, at: number, header: CommitHeader): boolean {
    if (at + commitBytes(header) > content.length) return false;
    let payloadAt = at + COMMIT_HEADER_BYTES + header.frameCount * FRAME_BYTES;
    for (let number = 0; number < header.frameCount; number++) {
      const frame = decodeFrame(content, at + COMMIT_HEADER_BYTES + number * FRAME_BYTES, payloadAt);
      if (!isPayloadWhole(frame)) return false;
      payloadAt += frame.payload!.length;
    }
    return true;
  }

  /**
   * Throws LogError('damaged') for a commit of an unknown version: taking it for the end of the log would lose
   * acknowledged records.
   */
  #headerAt({ slot }: FoundSlot, content: Buffer, at: number): CommitHeader | undefined {
    const header = decodeCommitHeader(content, at, this.#start.salt);
    if (header !== undefined && (header.version < 1 || header.version > WAL_VERSION)) {
      throw otherVersion(
        `${this.#disk.description}/${slot.path} has a commit of version ${header.version} at position ${at}`,
        `versions up to ${WAL_VERSION}`,
      );
    }
    return header;
  }

  /** Reads the slot; the bytes are valid until the next call. */
  #read(found: FoundSlot): Promise<Buffer> {
    if (this.#content.length < found.slot.sizeBytes) this.#content = Buffer.allocUnsafeSlow(found.slot.sizeBytes);
    return readStart(this.#disk, found.slot, this.#content.subarray(0, found.slot.sizeBytes));
  }

  /** Whether the checkpoint, or the next commit, proves that this one had been synced. */
  async #wasSynced(found: FoundSlot, content: Buffer, at: number, header: CommitHeader): Promise<boolean> {
    const end = at + commitBytes(header);
    const next = this.#slots.syncsWrites ? this.#headerAt(found, content, end) : undefined;
    const isFollowed = next?.generation === found.generation && next.sequence === header.sequence + 1;
    if (isFollowed && next.isSynced) return true;
    const younger = this.#found.filter(({ generation }) => generation > found.generation);
    // A later start wrote another commit with this number: so this one was incomplete, and has no successor.
    if (younger.some(({ sequence }) => sequence === header.sequence)) return false;
    if (header.sequence < (this.#start.closedAtSequence ?? 0)) return end <= content.length;
    if (!this.#slots.syncsWrites || isFollowed) return false;
    for (const other of younger) {
      if (other.sequence !== header.sequence + 1) continue;
      const start = await readStart(this.#disk, other.slot, Buffer.allocUnsafeSlow(other.slot.sizeBytes));
      if (this.#headerAt(other, start, 0)?.isSynced === true) return true;
    }
    return false;
  }

  #assertCheckpointIsReached(): void {
    const last = (this.#start.closedAtSequence ?? 0) - 1;
    // Releases up to 0.4.0 begin replay at 0 after a stop without any commit.
    if (Math.max(1, this.#sequence) > last) return;
    throw new LogError(
      'damaged',
      `the write-ahead log is damaged: it had commits up to ${last} at the last checkpoint, but commit ` +
        `${this.#sequence} cannot be read in ${this.#disk.description}/${WAL_FOLDER}. ` +
        'Put back files that were removed there, or see "The write-ahead log is refused" in the runbook',
    );
  }

  /**
   * Checks that no valid commit follows the end of the log. A synced one proves that a synced commit before it was
   * lost: throws LogError('damaged'). Others are erased, so that a later start does not take them for successors.
   */
  async #assertNothingFollows(generation: number): Promise<void> {
    const magic = Buffer.alloc(4);
    magic.writeUInt32LE(COMMIT_MAGIC);
    // Without sync, a power loss can take only the first block of a file, which then looks older than its other blocks.
    const isAnyUnsynced = !this.#slots.syncsWrites || this.#found.some(({ isSynced }) => !isSynced);
    for (const found of this.#found) {
      if (found.generation < generation && found.generation !== 0 && !isAnyUnsynced) continue;
      const content = await this.#read(found);
      const leftOver: number[] = [];
      for (let at = content.indexOf(magic); at !== -1; at = content.indexOf(magic, at + 1)) {
        if (at % COMMIT_ALIGNMENT_BYTES !== 0) continue;
        const header = this.#headerAt(found, content, at);
        if (header === undefined || header.sequence <= this.#sequence || header.generation < generation) continue;
        if (!this.#slots.syncsWrites || !header.isSynced) {
          leftOver.push(at);
          continue;
        }
        throw new LogError(
          'damaged',
          `the write-ahead log is damaged: commit ${header.sequence} is in ${found.slot.path} at position ${at}, ` +
            `but commit ${this.#sequence}, which was synced before it, cannot be read; restore the folder from a copy`,
        );
      }
      if (leftOver.length > 0) await this.#erase(found.slot, leftOver);
    }
  }

  async #erase(slot: WalSlot, positions: readonly number[]): Promise<void> {
    const file = await this.#disk.open(slot.path, { write: true });
    try {
      for (const at of positions) await file.write(Buffer.alloc(COMMIT_HEADER_BYTES), 0, COMMIT_HEADER_BYTES, at);
      await file.sync();
    } finally {
      await file.close();
    }
  }
}

function commitBytes(header: CommitHeader): number {
  return alignCommit(COMMIT_HEADER_BYTES + header.frameCount * FRAME_BYTES + header.payloadBytes);
}

/** Opens the file again, because the slot's own handle is for direct writes. */
async function readStart(disk: Disk, slot: WalSlot, target: Buffer): Promise<Buffer> {
  const file = await disk.open(slot.path, {});
  try {
    return target.subarray(0, await file.read(target, 0, target.length, 0));
  } finally {
    await file.close();
  }
}

function isPayloadWhole(frame: Frame): boolean {
  const payload = frame.payload!;
  if (frame.type !== FrameType.Entry || frame.kind !== EntryKind.Data) {
    return payload.length === 0 || crc32c(payload) === frame.payloadCrc;
  }
  return (
    payload.length >= batchHeader.HEADER_BYTES &&
    batchHeader.baseOffset(payload, 0) === frame.extra &&
    batchHeader.sizeBytes(payload, 0) === payload.length &&
    batchHeader.partitionLeaderEpoch(payload, 0) === frame.term &&
    batchHeader.magic(payload, 0) === batchHeader.MAGIC &&
    batchHeader.crc(payload, 0) === frame.payloadCrc &&
    batchHeader.computeCrc(payload, 0) === frame.payloadCrc
  );
}
