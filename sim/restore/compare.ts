import type { AffectedTransaction } from '../../src/recovery-points/index.ts';
import { check } from '../run/violation.ts';
import { isCommitted, type ModelPartition, type ModelRecord, type ModelTransaction } from './model.ts';
import type { SeenRecord } from './sim-consumer.ts';

/** A restored partition: what the command has reported, and what a consumer got. */
export interface Restored {
  readonly model: ModelPartition;
  readonly topic: string;
  readonly startOffset: number;
  readonly endOffset: number;
  readonly missing?: readonly (readonly [from: number, to: number])[];
  readonly seen: readonly SeenRecord[];
  /** It ends before the copy does, so compaction may have used records that it does not have. */
  readonly isCut?: boolean;
  /** The topic had deleted what comes before. Compaction may have removed those records, and their tombstones. */
  readonly deletedTo?: number;
}

/** Compares partitions that were restored together with the model. `named`: undefined if the command has no report. */
export function compare(partitions: readonly Restored[], named: readonly AffectedTransaction[] | undefined): void {
  for (const restored of partitions) compareRecords(restored, named ?? []);
  if (named === undefined) return;
  for (const { model, seen } of partitions) {
    const offsets = new Set(seen.map(({ offset }) => offset));
    const visible = new Set(model.records.filter(({ offset }) => offsets.has(offset)).map((each) => each.transaction));
    for (const transaction of visible) if (transaction !== undefined) checkNamed(transaction, partitions, named);
  }
}

function checkNamed(
  transaction: ModelTransaction,
  partitions: readonly Restored[],
  named: readonly AffectedTransaction[],
): void {
  const lacking = partitions.find(({ model, startOffset, endOffset }) =>
    transaction.parts.get(model)?.offsets.some((offset) => offset >= Math.max(startOffset, endOffset)),
  );
  if (lacking === undefined) return;
  check(
    partitions.some((each) => namesOf(transaction, each, named).length > 0),
    'the report names split transactions',
    () =>
      `a transaction of producer ${transaction.producerId} is visible, but ${nameOf(lacking)} lacks some of its records`,
  );
}

function namesOf(transaction: ModelTransaction, { model, topic }: Restored, named: readonly AffectedTransaction[]) {
  const offsets = transaction.parts.get(model)?.offsets ?? [];
  // The first batches may have been deleted or compacted.
  const isWithin = (offset: number): boolean => offset >= offsets[0]! && offset <= offsets.at(-1)!;
  return named.filter(
    (each) =>
      each.topic === topic &&
      each.partition === model.partition &&
      each.producerId === transaction.producerId &&
      isWithin(each.firstOffset),
  );
}

function compareRecords(restored: Restored, named: readonly AffectedTransaction[]): void {
  const { model, startOffset, endOffset, missing = [], seen } = restored;
  const name = nameOf(restored);
  const isInCopy = ({ offset }: ModelRecord): boolean =>
    offset >= startOffset && offset < endOffset && !missing.some(([from, to]) => offset >= from && offset <= to);
  const expected = model.records.filter(
    (each) => isInCopy(each) && isCommitted(each) && !isHidden(each, restored, named),
  );
  const byOffset = new Map(model.records.map((each) => [each.offset, each]));
  const shown = new Set<ModelRecord>();
  for (const { offset, key, value } of seen) {
    const record = byOffset.get(offset);
    check(
      record?.key === key && record.value === value,
      'no phantom record',
      () => `${name} has another record at ${offset}`,
    );
    check(
      isCommitted(record),
      'a restored transaction keeps its outcome',
      () => `${name} shows the aborted record ${offset}`,
    );
    const last = record.transaction?.parts.get(model)?.offsets.at(-1) ?? offset;
    check(last < endOffset || !isInCopy(record), 'transactions are visible whole or not at all', () => {
      return `${name} shows offset ${offset}, and not offset ${last} of the same transaction`;
    });
    check(expected.includes(record), 'the report says what is missing', () => `${name} shows offset ${offset}`);
    shown.add(record);
  }
  for (const record of expected.filter((each) => !shown.has(each))) {
    check(mayBeCompacted(record, restored, expected, named), 'the report says what is missing', () => {
      return `${name} lacks offset ${record.offset}; it is said to have [${startOffset}, ${endOffset})`;
    });
  }
  for (const [key, records] of Map.groupBy(expected, (each) => each.key)) {
    const stale = shown.has(records.at(-1)!)
      ? undefined
      : records.find((each) => shown.has(each) && each.value !== null);
    const isExcused = (other: ModelRecord): boolean =>
      other.key === key &&
      other.offset > records.at(-1)!.offset &&
      (restored.isCut === true || isHidden(other, restored, named));
    check(
      stale === undefined || stale.offset < (restored.deletedTo ?? 0) || model.records.some(isExcused),
      'deleted keys stay deleted',
      () => {
        return `${name} has ${key} of offset ${stale!.offset}, which offset ${records.at(-1)!.offset} has replaced`;
      },
    );
  }
}

/** Whether the report says so. It may only say that of a transaction that the copy cannot show completely. */
function isHidden(
  { transaction, offset }: ModelRecord,
  restored: Restored,
  named: readonly AffectedTransaction[],
): boolean {
  if (transaction === undefined) return false;
  const { model, endOffset, missing = [], isCut } = restored;
  const { offsets, markerOffset } = transaction.parts.get(model)!;
  return namesOf(transaction, restored, named).some(({ state, firstOffset }) => {
    const breaksAt =
      missing.find(([from]) => from > firstOffset && offsets.some((each) => each >= from))?.[0] ?? endOffset;
    if (state !== 'hidden' || offset < firstOffset || offset >= breaksAt) return false;
    check(
      (isCut === true ? markerOffset : offsets.at(-1)!) >= breaksAt,
      'a restored transaction keeps its outcome',
      () => {
        return `${nameOf(restored)} hides the complete transaction at offset ${firstOffset}`;
      },
    );
    return true;
  });
}

function mayBeCompacted(
  record: ModelRecord,
  restored: Restored,
  expected: readonly ModelRecord[],
  named: readonly AffectedTransaction[],
): boolean {
  const { model, isCut, endOffset } = restored;
  if (!model.topic.wasCompacted) return false;
  const replaces = (other: ModelRecord): boolean =>
    other.key === record.key &&
    other.offset > record.offset &&
    isCommitted(other) &&
    (isCut === true ||
      record.offset < (restored.deletedTo ?? 0) ||
      expected.includes(other) ||
      (other.offset < endOffset && isHidden(other, restored, named)));
  return record.value === null || model.records.some(replaces);
}

function nameOf({ topic, model }: Restored): string {
  return `${topic}-${model.partition}`;
}
