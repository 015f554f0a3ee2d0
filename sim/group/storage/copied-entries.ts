import type { PartitionLog } from '../../../src/log/index.ts';
import type { Entry, Index } from '../../../src/raft/index.ts';

/** Copies of what `PartitionLog.entries` returns, for callers that keep the entries. */
export async function copiedEntries(log: PartitionLog, from: Index, to: Index, bytesMax: number): Promise<Entry[]> {
  const read = await log.entries(from, to, bytesMax);
  const entries = read.entries.map(({ index, term, kind, data }) => ({ index, term, kind, data: Buffer.from(data) }));
  read.release();
  return entries;
}
