import type { Lane } from '../../base/index.ts';
import type { Disk, DiskFile } from '../disk/disk.ts';
import { COMMIT_HEADER_BYTES } from './wal-format.ts';

export const WAL_FOLDER = 'wal';
/**
 * Zeros are written in pieces of these sizes: small ones while no commit waits for the slot, so that they delay a
 * commit written at the same time by less than a millisecond.
 */
const URGENT_FILL_BYTES = 1 << 18;
const BACKGROUND_FILL_BYTES = 1 << 16;
/**
 * The size of a piece once the filling lags by half as much. Each write takes a turn of the event loop, so on a busy
 * node, small pieces would not be done in time, and all commits would then wait for the rest.
 */
const CATCH_UP_FILL_BYTES = 2 << 20;
/** The next slot is filled this many times faster than the current one is used. */
const FILL_PACE = 2;
/** File sizes are multiples of this. */
const SLOT_ROUNDING_BYTES = 1 << 16;
/** Size of a new log's first slot, as a share of the usual size, so that a new node starts sooner. */
const FIRST_SLOT_SHARE = 1 / 16;
/** Generation of a slot whose contents are not needed. */
const FREE = 0;

/** A preallocated file of the write-ahead log; overwritten from its start each time it is reused. */
export interface WalSlot {
  readonly path: string;
  readonly sizeBytes: number;
  readonly file: DiskFile;
  /** Increases with each slot taken; 0 while the slot is free. */
  generation: number;
  /** Sequence number of the first commit in it. */
  firstSequence: number;
  /** 'blank': it has no frames. 'stale': it may have copies of deleted records, which reuse need not overwrite. */
  content: 'blank' | 'written' | 'stale';
}

export interface WalSlotsOptions {
  readonly disk: Disk;
  readonly slotBytes: number;
  readonly totalBytesMax: number;
  /** False: writes resolve when the operating system has the data. */
  readonly sync: boolean;
  /** Whether the disk can spare this much for a slot that is not strictly needed. */
  readonly hasRoomFor: (bytes: number) => boolean;
}

/**
 * The files of the write-ahead log. They are filled with zeros once, so that later writes change no file
 * system metadata, and then reused. A commit that is larger than a slot gets a slot of its own size, which is
 * removed after use.
 */
export class WalSlots {
  readonly #options: WalSlotsOptions;
  readonly #slots: WalSlot[] = [];
  #nextName = 1;
  #creatingBytes = 0;
  #preparing: Promise<void> | undefined;
  /** Position up to which the next slot may be filled by now. */
  #fillLimit = 0;
  #onFillLimit: (() => void) | undefined;
  /** The free slot that is being overwritten. It is neither taken nor removed meanwhile. `ended` never rejects. */
  #erasing: { readonly slot: WalSlot; readonly hurry: AbortController; readonly ended: Promise<unknown> } | undefined;
  #closed = false;
  #zeros: Buffer | undefined;
  #catchUpZeros: Buffer | undefined;
  #erasingPiece: Buffer | undefined;

  constructor(options: WalSlotsOptions) {
    const slotBytes = Math.ceil(options.slotBytes / SLOT_ROUNDING_BYTES) * SLOT_ROUNDING_BYTES;
    this.#options = { ...options, slotBytes };
  }

  get disk(): Disk {
    return this.#options.disk;
  }

  /** Whether a write is on disk when it resolves. */
  get syncsWrites(): boolean {
    return this.#options.sync;
  }

  /** Bytes of all slots on disk. */
  get sizeBytes(): number {
    return this.#slots.reduce((sum, slot) => sum + slot.sizeBytes, 0);
  }

  /** As `sizeBytes`, once the slots that are being created are complete. */
  get plannedBytes(): number {
    return this.sizeBytes + this.#creatingBytes;
  }

  /** Bytes of the slots in use. */
  usedBytes(): number {
    return this.#slots.reduce((sum, slot) => sum + (slot.generation === FREE ? 0 : slot.sizeBytes), 0);
  }

  /** Adds a file found at the start, as free; `claim` marks it as used. */
  async adopt(name: string): Promise<WalSlot> {
    const file = await this.#open(name, false);
    const slot: WalSlot = {
      path: `${WAL_FOLDER}/${name}`,
      sizeBytes: await file.sizeBytes(),
      file,
      generation: FREE,
      firstSequence: 0,
      content: 'written',
    };
    this.#slots.push(slot);
    this.#nextName = Math.max(this.#nextName, Number.parseInt(name, 10) + 1);
    return slot;
  }

  /** Marks an adopted slot as used. */
  markUsed(slot: WalSlot, generation: number, firstSequence: number): void {
    slot.generation = generation;
    slot.firstSequence = firstSequence;
    if (slot.content === 'blank') slot.content = 'written';
  }

  /**
   * After the replay: syncs the used slots, since the process that wrote them may have died before its sync, and removes
   * free slots of another size (incomplete, or created with another setting). Errors: DiskError.
   */
  async finishReplay(): Promise<void> {
    for (const slot of [...this.#slots]) {
      if (slot.generation !== FREE) await slot.file.sync();
      else if (slot.sizeBytes !== this.#options.slotBytes) await this.#remove(slot);
    }
  }

  /** Resolves when everything written so far is on disk. Errors: DiskError. */
  async sync(): Promise<void> {
    if (this.syncsWrites) return;
    for (const slot of [...this.#slots]) if (slot.generation !== FREE) await slot.file.sync();
  }

  /**
   * Takes a free slot of at least `sizeBytes` for `generation`, or creates one. Undefined if that would exceed the
   * total size: recycle slots first. With `beyondTotal` it is created anyway, and removed after use. Errors: DiskError.
   */
  async take(
    sizeBytes: number,
    generation: number,
    firstSequence: number,
    beyondTotal: boolean,
  ): Promise<WalSlot | undefined> {
    await this.finishPreparing();
    while (this.#erasing !== undefined && this.#findFree(sizeBytes) === undefined) {
      this.#erasing.hurry.abort();
      await this.#erasing.ended;
    }
    let slot = this.#findFree(sizeBytes);
    if (slot === undefined) {
      const oversize = sizeBytes > this.#options.slotBytes;
      const isReached = this.sizeBytes + this.#options.slotBytes > this.#options.totalBytesMax;
      if (!oversize && !beyondTotal && (isReached || !this.#mayGrow())) return undefined;
      slot = await this.#create(Math.max(sizeBytes, this.#options.slotBytes));
    }
    this.markUsed(slot, generation, firstSequence);
    return slot;
  }

  /** Prefers a slot that is not stale, so that the others can be erased. */
  #findFree(sizeBytes: number): WalSlot | undefined {
    const free = this.#slots.filter((slot) => this.#isFree(slot) && slot.sizeBytes >= sizeBytes);
    return free.find(({ content }) => content !== 'stale') ?? free[0];
  }

  #isFree(slot: WalSlot): boolean {
    return slot.generation === FREE && slot !== this.#erasing?.slot;
  }

  /** Fills the next slot without a pace. Resolves when it is complete, or has failed. */
  async finishPreparing(): Promise<void> {
    this.#allowFillTo(Number.POSITIVE_INFINITY);
    await this.#preparing;
  }

  /**
   * Creates the slot for the first commit after the start, unless one is free: a small one, because others wait for it.
   */
  prepareFirst(): void {
    this.#prepare(this.#options.slotBytes * FIRST_SLOT_SHARE);
    this.#allowFillTo(Number.POSITIVE_INFINITY);
  }

  /**
   * Starts to create a slot for the next `take`. It is filled at the pace at which the current one is used: `keepPace`.
   */
  prepare(): void {
    this.#prepare(this.#options.slotBytes);
  }

  /** Lets the next slot be filled further, since `position` bytes of the current one are used. */
  noteUsed(slot: WalSlot, position: number): void {
    if (this.#preparing !== undefined)
      this.#allowFillTo((position / slot.sizeBytes) * FILL_PACE * this.#options.slotBytes);
  }

  /** Ignores errors: the next `take` tries again and reports them. */
  #prepare(sizeBytes: number): void {
    const { slotBytes, totalBytesMax } = this.#options;
    const isReady = this.#slots.some((slot) => slot.generation === FREE && slot.sizeBytes >= slotBytes);
    if (this.#preparing !== undefined || isReady) return;
    // Small slots do not count: they are removed as soon as there is another.
    const usual = this.#slots.reduce((sum, slot) => sum + (slot.sizeBytes < slotBytes ? 0 : slot.sizeBytes), 0);
    if (usual + slotBytes > totalBytesMax || !this.#mayGrow()) return;
    this.#fillLimit = 0;
    this.#preparing = this.#create(sizeBytes)
      .then(
        () => undefined,
        () => undefined,
      )
      .finally(() => {
        this.#preparing = undefined;
      });
  }

  /** Two slots can take turns; more only save checkpoints. */
  #mayGrow(): boolean {
    const { slotBytes, hasRoomFor } = this.#options;
    return this.#slots.filter(({ sizeBytes }) => sizeBytes >= slotBytes).length < 2 || hasRoomFor(slotBytes);
  }

  #allowFillTo(upTo: number): void {
    if (upTo <= this.#fillLimit) return;
    this.#fillLimit = upTo;
    this.#onFillLimit?.();
  }

  /** Sequence number of the first commit in the slot with `generation`; undefined if there is no such slot. */
  firstSequenceOf(generation: number): number | undefined {
    // Before the first commit, the generation is that of free slots.
    if (generation === FREE) return undefined;
    return this.#slots.find((slot) => slot.generation === generation)?.firstSequence;
  }

  /** Frees the slots below `generation`, which a durable checkpoint covers. */
  async recycleBelow(generation: number): Promise<void> {
    for (const slot of this.#slots) if (slot.generation < generation) slot.generation = FREE;
    for (const slot of [...this.#slots]) if (this.#isFree(slot) && this.#isDispensable(slot)) await this.#remove(slot);
  }

  get areBlank(): boolean {
    return this.#slots.every(({ content }) => content === 'blank');
  }

  get hasStale(): boolean {
    return this.#slots.some(({ content }) => content === 'stale');
  }

  markStale(): void {
    for (const slot of this.#slots) if (slot.content === 'written') slot.content = 'stale';
  }

  /** Overwrites the stale slots that are free, until `signal` aborts. Errors: DiskError. */
  async eraseStale(lane: Lane, signal: AbortSignal): Promise<void> {
    while (!signal.aborted) {
      const slot = this.#slots.find(({ generation, content }) => generation === FREE && content === 'stale');
      if (slot === undefined) return;
      const hurry = new AbortController();
      const erasing = this.#erase(slot, lane, AbortSignal.any([signal, hurry.signal])).finally(() => {
        this.#erasing = undefined;
      });
      this.#erasing = { slot, hurry, ended: erasing.catch(() => {}) };
      await erasing;
    }
  }

  /** Keeps the first commit's header, which has no record. Without its generation, each start would search the file. */
  async #erase(slot: WalSlot, lane: Lane, hurry: AbortSignal): Promise<void> {
    const { disk, sync } = this.#options;
    this.#erasingPiece ??= disk.allocate(URGENT_FILL_BYTES);
    const piece = this.#erasingPiece.fill(0);
    const file = await disk.open(slot.path, { write: true, direct: sync });
    try {
      await file.read(piece, 0, Math.max(disk.blockBytes, COMMIT_HEADER_BYTES), 0);
      piece.fill(0, COMMIT_HEADER_BYTES);
      for (let at = 0; at < slot.sizeBytes; at += piece.length) {
        await lane.take(piece.length, hurry);
        await file.write(piece, 0, Math.min(piece.length, slot.sizeBytes - at), at);
        piece.fill(0, 0, COMMIT_HEADER_BYTES);
      }
      await file.sync();
    } finally {
      await file.close();
    }
    slot.content = 'blank';
  }

  /**
   * Whether a free slot can be removed. A small one is kept until there is another: on a full disk none can be created.
   */
  #isDispensable(slot: WalSlot): boolean {
    const { slotBytes, totalBytesMax } = this.#options;
    if (slot.sizeBytes > slotBytes || this.sizeBytes > totalBytesMax) return true;
    const isUsual = ({ generation, sizeBytes }: WalSlot): boolean => generation === FREE && sizeBytes === slotBytes;
    return slot.sizeBytes < slotBytes && this.#slots.some(isUsual);
  }

  async close(): Promise<void> {
    this.#closed = true;
    this.#onFillLimit?.();
    await this.#preparing;
    for (const slot of this.#slots.splice(0)) await slot.file.close();
  }

  async #remove(slot: WalSlot): Promise<void> {
    this.#slots.splice(this.#slots.indexOf(slot), 1);
    await slot.file.close();
    await this.#options.disk.remove(slot.path);
  }

  async #create(sizeBytes: number): Promise<WalSlot> {
    this.#creatingBytes += sizeBytes;
    try {
      return await this.#createFile(sizeBytes);
    } finally {
      this.#creatingBytes -= sizeBytes;
    }
  }

  async #createFile(sizeBytes: number): Promise<WalSlot> {
    const { disk } = this.#options;
    const name = `${String(this.#nextName++).padStart(4, '0')}.wal`;
    const rounded = Math.ceil(sizeBytes / SLOT_ROUNDING_BYTES) * SLOT_ROUNDING_BYTES;
    const path = `${WAL_FOLDER}/${name}`;
    // Past the page cache: writing it back at once would delay acknowledgements.
    const filling = await disk.open(path, { create: true, direct: true });
    try {
      await this.#fill(filling, rounded);
      await filling.sync();
    } catch (error) {
      await disk.remove(path);
      throw error;
    } finally {
      await filling.close();
    }
    await disk.syncFolder(WAL_FOLDER);
    const slot: WalSlot = {
      path,
      sizeBytes: rounded,
      file: await this.#open(name, true),
      generation: FREE,
      firstSequence: 0,
      content: 'blank',
    };
    this.#slots.push(slot);
    return slot;
  }

  async #fill(file: DiskFile, sizeBytes: number): Promise<void> {
    for (let at = 0; at < sizeBytes;) {
      if (this.#closed) throw new Error('the log was closed while a slot was made');
      if (at > this.#fillLimit) {
        await this.#waitForFill();
        continue;
      }
      const zeros = this.#nextZeros(at, sizeBytes);
      await file.write(zeros, 0, Math.min(zeros.length, sizeBytes - at), at);
      at += zeros.length;
    }
  }

  #nextZeros(at: number, sizeBytes: number): Buffer {
    const { disk } = this.#options;
    if (Math.min(this.#fillLimit, sizeBytes) - at > CATCH_UP_FILL_BYTES / 2) {
      this.#catchUpZeros ??= disk.allocate(CATCH_UP_FILL_BYTES).fill(0);
      return this.#catchUpZeros;
    }
    this.#zeros ??= disk.allocate(URGENT_FILL_BYTES).fill(0);
    return this.#fillLimit < sizeBytes ? this.#zeros.subarray(0, BACKGROUND_FILL_BYTES) : this.#zeros;
  }

  /** Resolves when more may be filled. */
  #waitForFill(): Promise<void> {
    return new Promise((resolve) => {
      this.#onFillLimit = resolve;
    });
  }

  #open(name: string, create: boolean): Promise<DiskFile> {
    const { disk, sync } = this.#options;
    return disk.open(`${WAL_FOLDER}/${name}`, { create, write: true, direct: sync, dataSync: sync });
  }
}
