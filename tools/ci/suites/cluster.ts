import { suite } from '../check.ts';
import { CLIENTS, CLUSTER, LINKS, LOSSES, STORAGE, scenarios, src, WAY_BACK } from './shared.ts';

export const cluster = suite('cluster', 'several real nodes under faults', [
  {
    name: 'losses',
    shows: 'the loss of addresses, of the only replica, of a majority',
    when: [
      ...STORAGE,
      ...CLUSTER,
      'src/coordinator/stored-',
      'src/coordinator/transaction/stored-',
      'compat/cluster/scenarios/losses',
    ],
    seconds: 45,
    needs: CLIENTS,
    commands: [scenarios(LOSSES)],
  },
  // All scenarios together would never fit into a default run.
  ...[1, 2, 3].map((part) => ({
    name: `scenarios-${part}`,
    shows: `failover, restarts, membership and tools, part ${part} of 3`,
    when: [...STORAGE, ...CLUSTER, ...src('coordinator'), 'compat/cluster/scenarios', 'test/support/system/'],
    seconds: 300,
    needs: CLIENTS,
    commands: [
      `node compat/run.ts cluster/scenarios --seed $SEED --except rolling-upgrade,${WAY_BACK},${LOSSES} --part ${part}/3`,
    ],
  })),
  {
    name: 'leader-kills',
    shows: 'a million records while leaders are killed',
    when: [...STORAGE, ...CLUSTER, 'compat/cluster/leader-kills.ts'],
    seconds: 120,
    needs: CLIENTS,
    commands: ['node compat/run.ts cluster/leader-kills --seed $SEED'],
  },
  {
    name: 'chaos',
    shows: 'five minutes of random faults',
    when: [...STORAGE, ...CLUSTER, 'compat/cluster/chaos'],
    seconds: 380,
    needs: CLIENTS,
    commands: ['bash .ci/checks/chaos.sh'],
  },
  {
    name: 'links',
    shows: 'a move from Apache Kafka',
    when: [...LINKS, 'compat/cluster/links'],
    seconds: 200,
    needs: CLIENTS,
    commands: ['node compat/run.ts cluster/links --seed $SEED'],
  },
  {
    name: 'other-links',
    shows: 'the remaining scenarios of links',
    when: 'all',
    seconds: 400,
    needs: CLIENTS,
    commands: ['node compat/run.ts cluster/links --seed $SEED --extra'],
  },
  {
    name: 'secure-chaos',
    shows: 'random faults with TLS, SCRAM and ACLs',
    when: 'all',
    seconds: 150,
    needs: CLIENTS,
    commands: ['bash .ci/checks/chaos.sh --secure --minutes 2'],
  },
  {
    name: 'soak',
    shows: 'memory and file handles at an even load',
    when: 'all',
    seconds: 150,
    needs: CLIENTS,
    commands: ['node compat/run.ts cluster/soak --hours 0 --round-minutes 0.4 --seed $SEED'],
  },
]);
