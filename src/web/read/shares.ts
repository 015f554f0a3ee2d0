import type { NodeFacts, UserName } from '../api/index.ts';
import { heldIn, offsetCount, type ScanRange } from '../scan/index.ts';
import type { Collected } from './collector.ts';
import type { PoolRead, ReadPool } from './pool.ts';
import { divided } from './ranges.ts';

/** With fewer offsets, another thread costs more than it saves. */
export const SHARE_OFFSETS_MIN = 1_000_000;

/** The offsets that one thread has read, on this node or another. */
export interface Share<Result> {
  readonly ranges: readonly ScanRange[];
  /** Undefined if the ranges have to be scanned. */
  readonly collected: Collected<Result> | undefined;
}

export type SharedRead = Omit<PoolRead, 'source' | 'user' | 'thread'>;

/** Reads in this node's pool: in one thread, or if it `isDivided` in the idle ones. `facts` has the user's credentials. */
export function inPool<Result>(
  pool: ReadPool,
  { facts, user }: { readonly facts: NodeFacts; readonly user: UserName },
  { topic, topicId, analyzer, partitions, ranges: all, program, task, isRelayed }: SharedRead,
  isDivided: boolean,
  signal: AbortSignal,
): Promise<Share<Result>[]> {
  const source = { address: facts.kafka, dataDir: facts.dataDir, nodeId: facts.nodeId, held: heldIn(all) };
  const run = async (ranges: readonly ScanRange[]): Promise<Share<Result>> => {
    const read = { topic, topicId, analyzer, partitions, ranges, source, program, task, user, isRelayed };
    return { ranges, collected: await pool.attempt<Result>(read, signal) };
  };
  const count = isDivided ? Math.min(pool.idleThreads, Math.floor(offsetCount(all) / SHARE_OFFSETS_MIN)) : 1;
  return Promise.all((count < 2 ? [all] : divided(all, count)).map(run));
}
