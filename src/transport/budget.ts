import type { Entry, NodeId } from '../raft/index.ts';
import { FRAME_HEADER_BYTES, WireError } from './wire.ts';

/** About what a log needs for an entry besides its payload. Part of the wire format: both sides must count alike. */
const ENTRY_CHARGE_BYTES = 300;
const GRANT_BYTES = 16;

/** What entries take of a budget. */
export function chargeOf(entries: readonly Entry[]): number {
  let bytes = 0;
  for (const { data } of entries) bytes += data.length + ENTRY_CHARGE_BYTES;
  return bytes;
}

/** The entries that a peer accepts from this node, for all groups together. */
export interface SendBudget {
  readonly sizeBytes: number;
  /** A message of any size may be sent while this is positive. */
  readonly freeBytes: number;
}

/** The memory in which this node keeps the entries of its peers. */
export interface ReceiveMemory {
  /** The sum of the budgets. */
  readonly budgetBytes: number;
  /** Undefined if budgets may be renewed now. */
  waitForRoom(): Promise<void> | undefined;
}

/** Flow control. Senders keep to their budgets themselves: `Transport.send` only counts. */
export interface Budgets {
  /** Undefined while messages to the peer are dropped. */
  to(peer: NodeId): SendBudget | undefined;
  /** Sets the handler that is called when `to` may allow more than before. */
  onChange(handler: (peer: NodeId) => void): void;
  grantFrom(memory: ReceiveMemory): void;
  /** For a message handler: the received entries take up their sender's budget until the result is called, once. */
  keep(peer: NodeId, entries: readonly Entry[]): () => void;
}

/** Replaces the earlier grants of its connection. */
export interface Grant {
  /** Limit for the charges of all entries since the connection was opened. */
  readonly totalBytesMax: number;
  readonly sizeBytes: number;
}

export function encodeGrant({ totalBytesMax, sizeBytes }: Grant): Buffer {
  const head = Buffer.allocUnsafe(GRANT_BYTES);
  head.writeDoubleLE(totalBytesMax, 0);
  head.writeDoubleLE(sizeBytes, 8);
  return head;
}

/** Decodes a checked frame. Throws {@link WireError} if it is invalid. */
export function decodeGrant(frame: Buffer, headEnd: number): Grant {
  if (headEnd < FRAME_HEADER_BYTES + GRANT_BYTES) throw new WireError('protocol', 'a grant is too short');
  const totalBytesMax = frame.readDoubleLE(FRAME_HEADER_BYTES);
  const sizeBytes = frame.readDoubleLE(FRAME_HEADER_BYTES + 8);
  if (!Number.isInteger(totalBytesMax) || !Number.isInteger(sizeBytes) || sizeBytes < 1)
    throw new WireError('protocol', 'a grant has an invalid size');
  return { totalBytesMax, sizeBytes };
}
