import { crc32c } from '@node-rs/crc32';

// Wire format between nodes. Little-endian; numbers that may exceed 2^32 are f64, exact up to 2^53.
//
// Each side of a connection starts with a preamble of 8 bytes and a Hello frame:
//   0 magic "CHRN" | 4 oldest supported version u8 | 5 newest supported version u8 | 6 zeros
// Both then use the newest version that they share. New frame types, message types and layouts need a new version, a
// feature level, or a field in the Hello that announces them. Readers ignore unknown fields of a Hello or a call's JSON.
// Frames follow:
//   0 size of the whole frame u32 | 4 CRC-32C of [8, end of head) u32 | 8 type u32 | 12 size of the head u32
//   16 head | payloads
// The head contains the CRC of each payload, so that every byte is verified before it is used.

export const MAGIC = Buffer.from('CHRN', 'latin1');
export const PREAMBLE_BYTES = 8;
export const FRAME_HEADER_BYTES = 16;
/** The size field needs no checksum: if it is wrong, the next frame does not start at the expected position. */
const CHECKED_FROM = 8;
/** Frame size limit until the peer has identified itself. */
export const HELLO_BYTES_MAX = 64 * 1024;

export const WIRE_VERSION_MIN = 1;
export const WIRE_VERSION_MAX = 1;

/** These numbers are part of the wire format: never reuse one. */
export const FrameType = {
  /** Head: JSON. */
  Hello: 1,
  /** Head: the reason as text. The sender then closes the connection. */
  Refusal: 2,
  /** Head: see ping.ts. The response is a Pong with the same head. */
  Ping: 3,
  Pong: 4,
  /** Any number of Raft messages without payloads, such as the heartbeats of all groups. */
  Messages: 5,
  /** One Raft message with payloads; or any number of appends, if the receiver's Hello has `joinsAppends`. */
  Payload: 6,
  Call: 7,
  Answer: 8,
  /** Head: the fields of a `Grant` as f64. Returns on a data connection. */
  Grant: 9,
} as const;
export type FrameType = (typeof FrameType)[keyof typeof FrameType];

/** Invalid bytes from a peer; its connection is closed. */
export class WireError extends Error {
  override readonly name = 'WireError';
  /** `corrupt`: a checksum does not match. */
  readonly kind: 'corrupt' | 'protocol';

  constructor(kind: 'corrupt' | 'protocol', message: string) {
    super(message);
    this.kind = kind;
  }
}

export function encodePreamble(): Buffer {
  const preamble = Buffer.alloc(PREAMBLE_BYTES);
  MAGIC.copy(preamble);
  preamble[4] = WIRE_VERSION_MIN;
  preamble[5] = WIRE_VERSION_MAX;
  return preamble;
}

/**
 * Why a peer with this preamble cannot be understood; undefined: it can. Throws {@link WireError} if it is not a node.
 */
export function preambleProblem(preamble: Buffer): string | undefined {
  if (preamble.compare(MAGIC, 0, MAGIC.length, 0, MAGIC.length) !== 0) {
    throw new WireError('protocol', 'it does not use the protocol between nodes');
  }
  const oldest = preamble[4]!;
  const newest = preamble[5]!;
  if (newest < WIRE_VERSION_MIN || oldest > WIRE_VERSION_MAX) {
    return `it supports versions ${oldest} to ${newest} of the protocol between nodes, this node versions ${WIRE_VERSION_MIN} to ${WIRE_VERSION_MAX}`;
  }
  return undefined;
}

/** Writes the frame header at `at`. The head follows it and ends at `headEnd`. */
export function sealFrame(target: Buffer, at: number, type: FrameType, headEnd: number, payloadBytes: number): void {
  const headBytes = headEnd - at - FRAME_HEADER_BYTES;
  target.writeUInt32LE(FRAME_HEADER_BYTES + headBytes + payloadBytes, at);
  target.writeUInt32LE(type, at + 8);
  target.writeUInt32LE(headBytes, at + 12);
  target.writeUInt32LE(crc32c(target.subarray(at + CHECKED_FROM, headEnd)), at + 4);
}

/** Encodes a frame without payloads in a new buffer. */
export function encodeFrame(type: FrameType, head: Buffer): Buffer {
  const frame = Buffer.allocUnsafe(FRAME_HEADER_BYTES + head.length);
  head.copy(frame, FRAME_HEADER_BYTES);
  sealFrame(frame, 0, type, frame.length, 0);
  return frame;
}

/** Returns where the head ends. Throws {@link WireError} if the checksum of the head does not match. */
export function checkFrame(frame: Buffer): number {
  const headEnd = FRAME_HEADER_BYTES + frame.readUInt32LE(12);
  if (headEnd > frame.length) throw new WireError('protocol', 'the head of a frame is longer than the frame');
  if (crc32c(frame.subarray(CHECKED_FROM, headEnd)) !== frame.readUInt32LE(4)) {
    throw new WireError('corrupt', `the checksum of a frame of ${frame.length} bytes does not match`);
  }
  return headEnd;
}

/** The type of a checked frame. */
export function frameType(frame: Buffer): number {
  return frame.readUInt32LE(8);
}
