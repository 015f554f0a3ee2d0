import { type ClusterParts, makeBalancedPlan } from '../../../sim/cluster/index.ts';
import type { Invariant } from '../../../sim/run/violation.ts';
import { MetadataState, PrivateResource } from '../../../src/metadata/index.ts';
import { startServer } from '../../../src/server/server.ts';
import { type ClusterMutant, patch } from './cluster-mutant.ts';

function withSetting(name: string, value: string): ClusterParts {
  return {
    startServer: (options, dependencies) =>
      startServer({ ...options, settings: new Map([...options.settings, [name, value]]) }, dependencies),
  };
}

// A failure to settle shows only at the time limit.
const common = { seedsMax: 5, makePlan: (seed: number) => ({ ...makeBalancedPlan(seed), settleMs: 30_000 }) };

export const balanceMutants: readonly (ClusterMutant & { readonly breaks: Invariant })[] = [
  {
    ...common,
    name: 'replace a node at once',
    bug: 'every restart copies all data of a node',
    breaks: 'a short absence moves nothing',
    parts: withSetting('balancer.node.away.ms', '0'),
  },
  {
    ...common,
    name: 'never replace a node',
    bug: 'partitions stay under-replicated until the next failure stops them',
    breaks: 'lost replicas are rebuilt',
    parts: withSetting('balancer.node.away.ms', '1000000000'),
  },
  {
    ...common,
    name: 'repair, but never balance',
    bug: 'a node that has returned stays empty',
    breaks: 'every node gets its share',
    parts: withSetting('balancer.delay.ms', '1000000000'),
  },
  {
    ...common,
    name: 'forget what was placed by hand',
    bug: 'the balancer undoes the reassignments of an operator',
    breaks: 'replicas placed by hand stay',
    sabotage: () =>
      patch(MetadataState.prototype, 'dynamicConfigs', ({ value: dynamicConfigs }) => ({
        value(this: MetadataState, resourceType: number, resourceName: string) {
          return resourceType === PrivateResource.PlacedByHand
            ? new Map()
            : dynamicConfigs.call(this, resourceType, resourceName);
        },
      })),
  },
];
