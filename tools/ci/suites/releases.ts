import { suite } from '../check.ts';
import { CLIENTS, CLUSTER, STORAGE, scenarios, src, WAY_BACK } from './shared.ts';

export const releases = suite('releases', 'compatibility with earlier releases', [
  {
    name: 'interface-and-data',
    shows: 'their recorded interface and data',
    when: 'always',
    seconds: 200,
    needs: ['debian'],
    commands: ['node compat/run.ts releases/interface-and-data'],
  },
  {
    name: 'upgrade',
    shows: 'a rolling upgrade under load',
    when: 'always',
    seconds: 45,
    needs: CLIENTS,
    commands: [scenarios('rolling-upgrade')],
  },
  {
    name: 'way-back',
    shows: 'held upgrades, mixed releases and the way back',
    when: [...STORAGE, ...CLUSTER, ...src('config'), 'compat/cluster/scenarios/upgrade.ts'],
    seconds: 110,
    needs: CLIENTS,
    commands: [scenarios(WAY_BACK)],
  },
  {
    name: 'older-upgrades',
    shows: 'upgrades from older releases',
    when: 'all',
    seconds: 200,
    lane: 'alone',
    needs: CLIENTS,
    commands: ['node compat/run.ts cluster/scenarios --seed $SEED --extra'],
  },
]);
