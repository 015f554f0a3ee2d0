import type { LinkPlan } from '../../../sim/links/index.ts';
import { MirrorLog } from '../../../src/links/mirror/mirror-log.ts';
import { PartitionMirror } from '../../../src/links/mirror/partition-mirror.ts';
import { Move } from '../../../src/links/sync/move.ts';
import type { LinkNote } from '../../../src/log/index.ts';
import { batchHeader, buildEmptyBatch } from '../../../src/protocol/index.ts';
import { TransactionTracker } from '../../../src/recovery-points/index.ts';
import { patch } from './cluster-mutant.ts';

/** A deliberate bug of links. */
interface LinkMutant {
  readonly name: string;
  /** The invariant that it breaks. */
  readonly invariant: string;
  /** The operator's only step, which comes in the middle of the load. */
  readonly action: LinkPlan['steps'][number]['action'];
  readonly groupActions?: readonly LinkPlan['groupSteps'][number]['action'][];
  /** Breaks the code until the returned function is called. */
  readonly sabotage: () => () => void;
}

const method =
  (prototype: object, name: string, replace: (original: (...values: never[]) => unknown) => unknown) => () =>
    patch(prototype, name, ({ value }) => ({ value: replace(value) }));

/** Leaves out the markers, so that every transaction of the copy is open at a failover. */
const withoutMarkers = method(MirrorLog.prototype, 'append', (original) => {
  return function (this: MirrorLog, batch: Buffer, copiedTo: number) {
    const offset = batchHeader.baseOffset(batch, 0);
    return Reflect.apply(original, this, [
      batchHeader.isControl(batch, 0) ? buildEmptyBatch(offset, offset + 1) : batch,
      copiedTo,
    ]);
  };
});

function all(...sabotages: (() => () => void)[]): () => () => void {
  return () => {
    const repairs = sabotages.map((sabotage) => sabotage());
    return () => {
      for (const repair of repairs) repair();
    };
  };
}

/** Counts as fenced as soon as the fence is committed. */
const ignoringTransactions = () =>
  patch(MirrorLog.prototype, 'isFenced', () => ({
    get(this: MirrorLog) {
      return this.partition.log.committedLinkNote?.fence !== undefined;
    },
  }));

export const linkMutants: readonly LinkMutant[] = [
  {
    name: 'skip a batch after a pause',
    invariant: 'a copy is a prefix of its source',
    action: 'pause',
    sabotage: method(PartitionMirror.prototype, 'take', (original) => {
      const known = new WeakSet<object>();
      return function (
        this: PartitionMirror,
        route: object,
        answer: { records?: Buffer | null } | undefined,
        ...rest: unknown[]
      ) {
        const records = answer?.records;
        const drops = !known.has(route) && this.position > 0 && records?.length;
        known.add(route);
        return Reflect.apply(original, this, [
          route,
          drops ? { ...answer, records: records.subarray(batchHeader.sizeBytes(records, 0)) } : answer,
          ...rest,
        ]);
      };
    }),
  },
  {
    name: 'let a group continue at the offset of a trial',
    invariant: 'no group skips a record after a promotion',
    action: 'resume',
    groupActions: ['trial', 'move'],
    sabotage: method(Move.prototype, 'isDiverged', () => () => false),
  },
  {
    name: 'abort every open transaction at a failover',
    invariant: 'a copied transaction keeps its outcome',
    action: 'failover',
    sabotage: method(TransactionTracker.prototype, 'isAborting', () => () => true),
  },
  {
    name: 'commit every open transaction at a failover',
    invariant: 'a copied transaction keeps its outcome',
    action: 'failover',
    sabotage: method(TransactionTracker.prototype, 'isAborting', () => () => false),
  },
  {
    name: 'leave transactions open at a failover',
    invariant: 'no copied transaction stays open',
    action: 'failover',
    sabotage: all(
      withoutMarkers,
      ignoringTransactions,
      method(MirrorLog.prototype, 'fence', () => {
        return function (this: MirrorLog, note: LinkNote) {
          this.write({ ...note, fence: { endOffset: this.endOffset, sourceEndOffset: -1, splitOffsets: [] } });
        };
      }),
    ),
  },
  {
    name: 'report the fence without writing it',
    invariant: 'nothing is copied after a promotion',
    action: 'failover',
    sabotage: all(
      method(PartitionMirror.prototype, 'follow', (original) => {
        return function (this: PartitionMirror, state: string) {
          Reflect.apply(original, this, [state === 'stopping' || state === 'promoted' ? 'promoting' : state]);
        };
      }),
      method(PartitionMirror.prototype, 'report', (original) => {
        return function (this: PartitionMirror) {
          return { ...(Reflect.apply(original, this, []) as object), state: 'fenced' };
        };
      }),
    ),
  },
];
