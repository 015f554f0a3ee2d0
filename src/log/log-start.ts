import type { Index } from '../raft/index.ts';
import type { Offset } from './types.ts';

/** The content of an entry of kind `Remote` with which the leader deletes the records before an offset. */
export interface LogStartEntry {
  readonly logStart: Offset;
}

/** The highest such offset in a log, and its entry. */
export interface LogStart {
  readonly offset: Offset;
  readonly index: Index;
}

export function encodeLogStart(logStart: Offset): Buffer {
  return Buffer.from(JSON.stringify({ logStart } satisfies LogStartEntry));
}
