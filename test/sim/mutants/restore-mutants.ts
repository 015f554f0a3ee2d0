import type { RestorePlan } from '../../../sim/restore/index.ts';
import { PartitionWriter } from '../../../src/backup/partition-writer.ts';
import { SourceReader } from '../../../src/backup/source-reader.ts';
import { NodeCalls } from '../../../src/cluster/node-calls.ts';
import { Watermarks } from '../../../src/disaster-recovery/format/watermarks-snapshot.ts';
import { RestoredLog, TransactionTracker } from '../../../src/recovery-points/index.ts';
import { patch } from './cluster-mutant.ts';

/** A deliberate bug in copies or restores. */
interface RestoreMutant {
  readonly name: string;
  /** The invariant that it breaks. */
  readonly invariant: string;
  /** Changes each plan, so that a bug that needs rare events is found soon. */
  readonly adapt?: (plan: RestorePlan) => RestorePlan;
  /** Breaks the code until the returned function is called. */
  readonly sabotage: () => () => void;
}

type Method = (...values: unknown[]) => unknown;

const method = (prototype: object, name: string, replace: (original: Method) => unknown) => () =>
  patch(prototype, name, ({ value }) => ({ value: replace(value) }));

function withOutcome(from: string, to: string): () => () => void {
  return () =>
    patch(TransactionTracker.prototype, 'ledger', ({ get }) => ({
      get(this: TransactionTracker) {
        const ledger: TransactionTracker['ledger'] = get!.call(this);
        return {
          ...ledger,
          open: ledger.open.map((each) => (each.outcome === from ? { ...each, outcome: to } : each)),
        };
      },
    }));
}

export const restoreMutants: readonly RestoreMutant[] = [
  {
    name: 'commit a transaction whose last records are not in the copy',
    invariant: 'transactions are visible whole or not at all',
    sabotage: withOutcome('partial', 'whole'),
  },
  {
    name: 'commit an aborted transaction whose marker is not in the copy',
    invariant: 'a restored transaction keeps its outcome',
    sabotage: withOutcome('aborted', 'whole'),
  },
  {
    name: 'append no markers',
    invariant: 'no restored transaction stays open',
    sabotage: method(RestoredLog.prototype, 'end', () => () => Buffer.alloc(0)),
  },
  {
    name: 'continue where the copy ends',
    invariant: 'lost offsets are not used again',
    sabotage() {
      const undoEnd = method(
        RestoredLog.prototype,
        'end',
        (end) =>
          function (this: RestoredLog, endOffset: number) {
            return end.call(this, endOffset);
          },
      )();
      // The leader would skip the offsets too when it finishes the log.
      const undoCall = method(
        NodeCalls.prototype,
        'call',
        (call) =>
          function (this: NodeCalls, node: number, name: string, request: object, ...rest: unknown[]) {
            return call.call(
              this,
              node,
              name,
              name === 'recovery.finish' ? { ...request, continueAt: 0 } : request,
              ...rest,
            );
          },
      )();
      return () => {
        undoCall();
        undoEnd();
      };
    },
  },
  {
    name: 'forget the last commits',
    invariant: 'the report names split transactions',
    sabotage: () =>
      patch(TransactionTracker.prototype, 'ledger', ({ get }) => ({
        get(this: TransactionTracker) {
          return { ...get!.call(this), commits: [] };
        },
      })),
  },
  {
    name: 'ignore how far the lost partitions had got',
    invariant: 'the report says what is missing',
    sabotage: method(Watermarks.prototype, 'get', () => () => undefined),
  },
  {
    name: 'add to the backup of a topic that was compacted meanwhile',
    invariant: 'deleted keys stay deleted',
    adapt: (plan) => {
      const writes = plan.faults.filter(({ kind }) => kind === 'write').map((step) => ({ ...step, producer: -1 }));
      const backup = { atMs: 0, kind: 'backup', topics: ['a'], failsAt: 0 } as const;
      const churn = { atMs: 0, kind: 'churn', topic: 'a', partition: 0 } as const;
      const faults = [...writes.slice(0, 8), backup, ...writes.slice(8, 16), churn, churn, backup];
      return { ...plan, policies: { a: 'compact', b: 'delete' }, segmentBytes: 1_200, faults };
    },
    // A backup looks for missing records both among the saved ones and among the new ones.
    sabotage() {
      const mends = [
        patch(SourceReader.prototype, 'hasCompactedAway', () => ({ value: async () => false })),
        patch(PartitionWriter.prototype, 'needsEveryRecord', () => ({ get: () => false })),
      ];
      return () => {
        for (const mend of mends) mend();
      };
    },
  },
];
