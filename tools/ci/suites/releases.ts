import { suite } from '../check.ts';
import { CLIENTS, CLUSTER, STORAGE, STORE, scenarios, src, WAY_BACK } from './shared.ts';

const INTERFACE_PAGES = ['docs/command-reference.md', 'docs/metrics.md', 'deploy/helm/chronik/values.schema.json'];

export const releases = suite('releases', 'compatibility with earlier releases', [
  {
    name: 'newest-data',
    shows: 'their recorded interface, and data of the newest format',
    when: 'always',
    reads: INTERFACE_PAGES,
    needs: ['debian'],
    commands: ['node compat/run.ts releases/interface-and-data --newest'],
  },
  {
    name: 'interface-and-data',
    shows: 'their recorded interface, and data of all formats',
    when: [...STORAGE, ...CLUSTER, ...STORE, ...src('backup', 'coordinator'), 'compat/promise/', 'compat/releases/'],
    reads: INTERFACE_PAGES,
    needs: ['debian'],
    commands: ['node compat/run.ts releases/interface-and-data'],
  },
  {
    name: 'previous-manual',
    shows: "the examples of the previous release's manual",
    when: [...src('cli', 'config', 'server', 'web'), 'compat/promise/manual'],
    reads: ['CHANGELOG.md'],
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
    when: [
      ...STORAGE,
      ...CLUSTER,
      ...src('config', 'web/search/index'),
      'compat/cluster/scenarios/upgrade.ts',
      'compat/cluster/scenarios/search-upgrade.ts',
    ],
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
