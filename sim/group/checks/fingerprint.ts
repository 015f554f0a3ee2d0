import type { Entry } from '../../../src/raft/index.ts';

/** Number of payload bytes that are hashed; client payloads are unique within them. */
const BYTES_MAX = 48;

/** Returns a 32-bit hash of an entry's contents, without its index and term. */
export function fingerprint(entry: Entry): number {
  const { data } = entry;
  let hash = Math.imul(0x811c9dc5 ^ entry.kind, 0x01000193) ^ data.length;
  const end = Math.min(data.length, BYTES_MAX);
  for (let position = 0; position < end; position++) hash = Math.imul(hash ^ data[position]!, 0x01000193);
  return hash >>> 0;
}

/** Returns the state of the simulated state machine after one more entry: a hash over everything applied. */
export function nextStateHash(stateHash: number, entryFingerprint: number): number {
  const mixed = Math.imul(stateHash ^ entryFingerprint, 0x9e3779b1);
  return (mixed ^ (mixed >>> 15)) >>> 0;
}
