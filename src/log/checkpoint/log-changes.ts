import type { Limits } from '../../base/index.ts';
import { type AbortedRanges, type CheckpointedRanges, PackedRanges } from '../state/aborted-transactions.ts';
import type { LogFacts } from '../state/log-image.ts';
import { readLogFacts, writeLogFacts } from './checkpoint-codec.ts';
import type { NumberReader, NumberWriter } from './packed-numbers.ts';

// Terms, segments and aborted transactions grow with a log's size and age, but change mostly at their ends. For each of
// these lists, a `LogChanges` record has the range of the previous list that stays; for aborted transactions, only
// its start. The log's facts follow, with only the items behind that range.
//
// Example: the segments were A B C. Retention removes A, C grows, and D begins. The record says [1, 2), and lists C and D.

export interface LogLists extends Pick<LogFacts, 'terms' | 'segments'> {
  readonly aborted: AbortedRanges;
}

/** The lists of `facts`, if the next record should continue them. */
export function longLists(
  { terms, segments, transactions: { aborted } }: LogFacts,
  limits: Limits,
): LogLists | undefined {
  const isLong = segments.length > 1 || terms.length + aborted.length >= limits.checkpointLongItemsMin;
  return isLong ? { terms, segments, aborted } : undefined;
}

export function writeLogChanges(writer: NumberWriter, before: LogLists, facts: LogFacts): void {
  const terms = writeKept(writer, before.terms, facts.terms);
  const segments = writeKept(writer, before.segments, facts.segments);
  const { open, aborted: all } = facts.transactions;
  const aborted = all instanceof PackedRanges ? all.since(before.aborted) : all;
  writer.uint(before.aborted.length - (all.length - aborted.length));
  writeLogFacts(writer, { ...facts, terms, segments, transactions: { open, aborted } });
}

/** Writes the range of `before` with which `now` begins, and returns the rest of `now`. */
function writeKept<Item extends object>(
  writer: NumberWriter,
  before: readonly Item[],
  now: readonly Item[],
): readonly Item[] {
  let from = 0;
  while (from < before.length && !isSame(before[from], now[0])) from++;
  let count = 0;
  while (isSame(before[from + count], now[count])) count++;
  writer.uint(from);
  writer.uint(from + count);
  return now.slice(count);
}

/** A shallow comparison suffices: both items have the same keys, and nested values never change. */
function isSame<Item extends object>(left: Item | undefined, right: Item | undefined): boolean {
  if (left === undefined || right === undefined) return false;
  if (left !== right) for (const key in left) if (left[key] !== right[key]) return false;
  return true;
}

/** Reuses the lists of `before`, the log's previous record in this file, so that the cost follows the changes. */
export function readLogChanges(reader: NumberReader, before: LogFacts): LogFacts {
  const terms = readKept(reader, before.terms);
  const segments = readKept(reader, before.segments);
  const droppedAborts = reader.uint();
  const facts = readLogFacts(reader, before, before.number);
  for (const term of facts.terms) terms.push(term);
  for (const segment of facts.segments) segments.push(segment);
  const aborted = before.transactions.aborted as CheckpointedRanges;
  aborted.change(droppedAborts, facts.transactions.aborted as CheckpointedRanges);
  return { ...facts, terms, segments, transactions: { open: facts.transactions.open, aborted } };
}

function readKept<Item>(reader: NumberReader, before: readonly Item[]): Item[] {
  const [from, to] = [reader.uint(), reader.uint()];
  // Empty lists are shared.
  if (from === to) return [];
  const kept = before as Item[];
  kept.length = to;
  kept.splice(0, from);
  return kept;
}
