import { suite } from '../check.ts';
import { CLIENTS, LOSSES, scenarios, WAY_BACK } from './shared.ts';

export const cluster = suite('cluster', 'several real nodes under faults', [
  {
    name: 'short-chaos',
    shows: 'a minute of random faults',
    when: 'always',
    needs: CLIENTS,
    commands: ['bash .ci/checks/chaos.sh --minutes 1 --seed $SEED'],
  },
  {
    name: 'losses',
    shows: 'the loss of addresses, of the only replica, of a majority',
    needs: CLIENTS,
    commands: [scenarios(LOSSES)],
  },
  {
    name: 'leader-kills',
    shows: 'a million records while leaders are killed',
    needs: CLIENTS,
    commands: ['node compat/run.ts cluster/leader-kills --seed $SEED'],
  },
  // All scenarios together would never fit into a default run.
  ...[1, 2, 3].map((part) => ({
    name: `scenarios-${part}`,
    shows: `failover, restarts, membership and tools, part ${part} of 3`,
    needs: CLIENTS,
    commands: [
      `node compat/run.ts cluster/scenarios --seed $SEED --except rolling-upgrade,${WAY_BACK},${LOSSES} --part ${part}/3`,
    ],
  })),
  {
    name: 'chaos',
    shows: 'five minutes of random faults',
    needs: CLIENTS,
    commands: ['bash .ci/checks/chaos.sh --minutes 5 --seed $((SEED + 1))'],
  },
  {
    name: 'links',
    shows: 'a move from Apache Kafka',
    needs: CLIENTS,
    commands: ['node compat/run.ts cluster/links --seed $SEED'],
  },
  {
    name: 'other-links',
    shows: 'the remaining scenarios of links',
    when: 'all',
    needs: CLIENTS,
    commands: ['node compat/run.ts cluster/links --seed $SEED --extra'],
  },
  {
    name: 'secure-chaos',
    shows: 'random faults with TLS, SCRAM and ACLs',
    when: 'all',
    needs: CLIENTS,
    commands: ['bash .ci/checks/chaos.sh --secure --minutes 2 --seed $SEED'],
  },
  {
    name: 'soak',
    shows: 'memory and file handles at an even load',
    when: 'all',
    needs: CLIENTS,
    commands: ['node compat/run.ts cluster/soak --hours 0 --round-minutes 0.4 --seed $SEED'],
  },
]);
