// topics/<topic>/<topicId>/<partition>/left-out-<term>-<counter>-<last term>
//
// Marks the objects that a restore has not taken: those written after <term>-<counter>, up to the end of <last term>.
// Such objects may have the only copy of records, so they are no orphans until the operator deletes the mark.
import type { LeaderEpoch, LogId } from '../../log/index.ts';
import { type ObjectWriter, parseObjectKey, partitionPrefix } from './object-keys.ts';

const MARK = /\/left-out-(\d+)-(\d+)-(\d+)$/;

export function leftOutKey(id: LogId, after: ObjectWriter, lastTerm: LeaderEpoch): string {
  return `${partitionPrefix(id)}left-out-${after.term}-${after.counter}-${lastTerm}`;
}

export function isLeftOutKey(key: string): boolean {
  return MARK.test(key);
}

/** Whether the mark with the key `mark` covers an object of its partition. */
export function isLeftOutBy(mark: string, key: string): boolean {
  const [, afterTerm = 0, afterCounter = 0, lastTerm = 0] = MARK.exec(mark)!.map(Number);
  const { term, counter } = parseObjectKey(key)!;
  return term <= lastTerm && (term - afterTerm || counter - afterCounter) > 0;
}

/** Returns the mark of the latest restore of a partition. It covers the objects after the restored manifest. */
export function latestMark(marks: readonly string[]): string | undefined {
  const numbers = (mark: string): number[] => MARK.exec(mark)!.map(Number);
  return marks.toSorted((a, b) => numbers(a)[3]! - numbers(b)[3]! || numbers(a)[2]! - numbers(b)[2]!).at(-1);
}
