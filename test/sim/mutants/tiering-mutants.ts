import { type ClusterPlan, makeTieredPlan } from '../../../sim/cluster/index.ts';
import { GOOD_STORE } from '../../../sim/object-store/store-quality.ts';
import { Retention } from '../../../src/log/maintenance/retention.ts';
import type { UnifiedLog } from '../../../src/log/unified-log.ts';
import type { ObjectStore } from '../../../src/object-store/index.ts';
import { RaftOnlyEntries } from '../../../src/replication/raft-only-entries.ts';
import { startServer } from '../../../src/server/server.ts';
import { Catalog } from '../../../src/tiering/read/catalog.ts';
import { ObjectRemovals } from '../../../src/tiering/upload/object-removals.ts';
import { type ClusterMutant, patch } from './cluster-mutant.ts';

/** A store that works, so that leaders copy and delete as often as they can. */
function withBusyLeaders(plan: ClusterPlan): ClusterPlan {
  return { ...plan, tiering: { ...plan.tiering!, quality: GOOD_STORE, taskMs: 20, deleteDelayMs: 0 } };
}

/** Whether a leader is cut off from its followers, but not from the store. */
function hasPartitions({ faults, nodes }: ClusterPlan): boolean {
  return nodes.replicationFactor >= 3 && faults.some(({ kind }) => kind === 'partition' || kind === 'one-way');
}

/** Takes away what makes the names of a leader's objects its own. */
function withoutWriter(key: string): string {
  return key.replace(/(\/segments\/\d+)-\d+-\d+$/, '$1-1-1');
}

function withSharedNames(store: ObjectStore): ObjectStore {
  return {
    description: store.description,
    put: (key, body, signal) => store.put(withoutWriter(key), body, signal),
    upload: (key, sizeBytes, parts, signal) => store.upload(withoutWriter(key), sizeBytes, parts, signal),
    get: (key, range, signal) => store.get(withoutWriter(key), range, signal),
    list: (prefix, after) => store.list(prefix, after),
    remove: (keys) => store.remove(keys),
    copy: (from, to) => store.copy(from, to),
    close: () => store.close(),
  };
}

/** The same log, but with an object store that seems to have all of its records. */
function withFullStore(log: UnifiedLog): UnifiedLog {
  return new Proxy(log, {
    get(target, name) {
      const value: unknown = Reflect.get(target, name, target);
      if (name === 'remoteHead' && target.remoteHead !== undefined) {
        return { ...target.remoteHead, endOffset: Number.POSITIVE_INFINITY };
      }
      return typeof value === 'function' ? value.bind(target) : value;
    },
  });
}

/** Bugs between the logs of partitions and the object store. */
export const tieringMutants: readonly ClusterMutant[] = [
  {
    name: 'delete objects before the head without them is committed',
    bug: 'after a failover, records are missing that only the object store had',
    seedsMax: 20,
    makePlan: makeTieredPlan,
    needs: hasPartitions,
    adapt: withBusyLeaders,
    sabotage: () =>
      patch(RaftOnlyEntries.prototype, 'proposeHead', ({ value: propose }) => ({
        value(this: RaftOnlyEntries, ...head: Parameters<RaftOnlyEntries['proposeHead']>) {
          void propose.apply(this, head);
          return Promise.resolve(true);
        },
      })),
  },
  {
    name: 'remove local segments before the store has them',
    bug: 'records are lost for ever',
    seedsMax: 10,
    makePlan: makeTieredPlan,
    sabotage: () =>
      patch(Retention.prototype, 'apply', ({ value: apply }) => ({
        value(this: Retention, log: UnifiedLog, baseline: Parameters<Retention['apply']>[1]) {
          return apply.call(this, withFullStore(log), baseline);
        },
      })),
  },
  {
    // It shows only when a read begins at exactly that record.
    name: 'skip the last record of a manifest',
    bug: 'consumers miss records where the store ends and the node begins',
    seedsMax: 40,
    makePlan: makeTieredPlan,
    sabotage: () =>
      patch(Catalog.prototype, 'endOffset', ({ get: endOffset }) => ({
        get(this: Catalog) {
          return endOffset!.call(this) - 1;
        },
      })),
  },
  {
    name: 'leave objects that nobody needs in the store',
    bug: 'the store grows without end, at somebody’s cost',
    seedsMax: 20,
    makePlan: makeTieredPlan,
    sabotage: () => patch(ObjectRemovals.prototype, 'run', () => ({ value: async () => {} })),
  },
  {
    name: 'use the names of objects again',
    bug: 'a late request of a former leader replaces records by others',
    seedsMax: 10,
    makePlan: makeTieredPlan,
    parts: {
      startServer: (options, { objectStore, ...dependencies }) =>
        startServer(options, {
          ...dependencies,
          ...(objectStore === undefined ? {} : { objectStore: withSharedNames(objectStore) }),
        }),
    },
  },
];
