import { suite } from '../check.ts';
import { CLIENTS, scenarios, WAY_BACK } from './shared.ts';

export const releases = suite('releases', 'compatibility with earlier releases', [
  {
    name: 'newest-data',
    shows: 'their recorded interface, and data of the newest format',
    when: 'always',
    needs: ['debian'],
    lane: 'background',
    commands: ['node compat/run.ts releases/interface-and-data --newest'],
  },
  {
    name: 'interface-and-data',
    shows: 'their recorded interface, and data of all formats',
    needs: ['debian'],
    commands: ['node compat/run.ts releases/interface-and-data'],
  },
  {
    name: 'previous-manual',
    shows: "the examples of the previous release's manual",
    needs: ['debian'],
    commands: ['node compat/run.ts basics/manual --previous'],
  },
  {
    name: 'upgrade',
    shows: 'a rolling upgrade under load',
    when: 'always',
    needs: CLIENTS,
    commands: [scenarios('rolling-upgrade')],
  },
  {
    name: 'way-back',
    shows: 'mixed releases, logins, search indexes, and a release that is too old',
    needs: CLIENTS,
    commands: [scenarios(WAY_BACK)],
  },
  {
    name: 'older-upgrades',
    shows: 'upgrades from older releases',
    when: 'all',
    lane: 'alone',
    needs: CLIENTS,
    commands: ['node compat/run.ts cluster/scenarios --seed $SEED --extra'],
  },
]);
