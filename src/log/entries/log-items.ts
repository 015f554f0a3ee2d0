import { crc32c } from '@node-rs/crc32';
import { EntryKind, type HardState, type Index, type MembershipConfig } from '../../raft/index.ts';
import type { LogError, LogId, Offset } from '../types.ts';
import { FLAG_CACHING, FrameType } from '../wal/wal-format.ts';
import type { WalItem, WalOwner } from '../wal/wal-item.ts';

/** A hard state as a frame of the write-ahead log. */
export class HardStateItem implements WalItem {
  readonly type: FrameType = FrameType.HardState;
  readonly kind: EntryKind = EntryKind.NoOp;
  readonly flags: number;
  readonly payload = undefined;
  readonly payloadCrc = 0;
  readonly owner: WalOwner;
  readonly logNumber: number;
  readonly hardState: HardState;
  readonly index: number;
  readonly term: number;
  readonly extra: number;
  generation = 0;
  /** Number of the append that ends with this item; 0 if entries follow. */
  append = 0;

  constructor(owner: WalOwner, logNumber: number, hardState: HardState) {
    this.owner = owner;
    this.logNumber = logNumber;
    this.hardState = hardState;
    this.flags = hardState.isCaching === true ? FLAG_CACHING : 0;
    this.index = hardState.commit;
    this.term = hardState.term;
    this.extra = hardState.vote;
  }
}

export interface NoteCallbacks {
  onDurable(): void;
  onFailed(error: LogError): void;
}

/** A rare change of a log that is made durable through the write-ahead log. */
export class NoteItem implements WalItem {
  readonly type: FrameType;
  readonly kind: EntryKind = EntryKind.NoOp;
  readonly flags: number;
  readonly payload: Buffer | undefined;
  readonly payloadCrc: number;
  readonly owner: WalOwner;
  readonly logNumber: number;
  readonly index: number;
  readonly term = 0;
  readonly extra: number;
  readonly callbacks: NoteCallbacks;
  generation = 0;

  private constructor(
    owner: WalOwner,
    logNumber: number,
    type: FrameType,
    content: {
      readonly json?: unknown;
      readonly payload?: Buffer;
      readonly extra?: number;
      readonly index?: Index;
      readonly flags?: number;
    },
    callbacks: NoteCallbacks,
  ) {
    this.owner = owner;
    this.logNumber = logNumber;
    this.type = type;
    this.payload = content.json === undefined ? content.payload : Buffer.from(JSON.stringify(content.json));
    this.payloadCrc = this.payload === undefined ? 0 : crc32c(this.payload);
    this.index = content.index ?? 0;
    this.flags = content.flags ?? 0;
    this.extra = content.extra ?? 0;
    this.callbacks = callbacks;
  }

  static create(owner: WalOwner, logNumber: number, id: LogId, callbacks: NoteCallbacks): NoteItem {
    return new NoteItem(owner, logNumber, FrameType.Create, { json: id }, callbacks);
  }

  /** `flags`: FLAG_KEPT or none. */
  static delete(owner: WalOwner, logNumber: number, flags: number, callbacks: NoteCallbacks): NoteItem {
    return new NoteItem(owner, logNumber, FrameType.Delete, { flags }, callbacks);
  }

  static swap(owner: WalOwner, logNumber: number, swap: unknown, callbacks: NoteCallbacks): NoteItem {
    return new NoteItem(owner, logNumber, FrameType.Swap, { json: swap }, callbacks);
  }

  /** `flags`: FLAG_REQUESTED or none. `index`: of a committed entry that allows this start, or 0. */
  static logStart(
    owner: WalOwner,
    logNumber: number,
    offset: Offset,
    flags: number,
    index: Index,
    callbacks: NoteCallbacks,
  ): NoteItem {
    return new NoteItem(owner, logNumber, FrameType.LogStart, { extra: offset, flags, index }, callbacks);
  }

  /** `payload`: the encoded image that replaces the log. */
  static install(owner: WalOwner, logNumber: number, payload: Buffer, callbacks: NoteCallbacks): NoteItem {
    return new NoteItem(owner, logNumber, FrameType.Install, { payload }, callbacks);
  }

  static membership(
    owner: WalOwner,
    logNumber: number,
    index: Index,
    config: MembershipConfig,
    callbacks: NoteCallbacks,
  ): NoteItem {
    return new NoteItem(owner, logNumber, FrameType.Membership, { json: config, index }, callbacks);
  }
}
