import type { LayerName } from '../sim-layers.ts';
import { V8_FLAGS } from '../v8-flags.ts';
import { SEED_BUDGETS } from './seed-budgets.ts';

/** One check of `.ci/run`. */
export interface Stage {
  readonly name: string;
  /**
   * `quick`: in every run. `always`: in every run except --quick. `all`: only with --all, or by name. A list of paths:
   * when a file below one of them has changed and the stage fits into the run.
   */
  readonly when: 'quick' | 'always' | 'all' | readonly string[];
  /** With a list of paths: the stage is never deferred. All such stages together must fit into a run. */
  readonly isRequired?: true;
  /** Usual duration on two cores. The runner prints the actual one. */
  readonly seconds: number;
  /** Bash commands, run until one fails. `$SEED` is the seed of the run. */
  readonly commands: readonly string[];
  /** Steps of compat/setup.sh. A `quick` stage has none, so that it needs neither Java, Go nor root. */
  readonly needs?: readonly string[];
  /**
   * `background`: uses one core at low priority, beside stages that mostly wait. `alone`: has time limits, so it runs
   * before the background starts.
   */
  readonly lane?: 'background' | 'alone';
}

const src = (...modules: string[]): string[] => modules.map((module) => `src/${module}/`);

const STORAGE = src('raft', 'log', 'replication', 'transport', 'base');
const CLUSTER = src('cluster', 'metadata', 'server', 'admin');
const KAFKA = src('broker', 'coordinator', 'protocol', 'api', 'codecs');
const SECURITY = src('security', 'config', 'broker/security');
const STORE = src('tiering', 'object-store', 'recovery-points', 'disaster-recovery');
const LINKS = src('links', 'client', 'cli/commands/link');

const CLIENTS = ['debian', 'python', 'javascript', 'go', 'java', 'native'];
const S3 = [...CLIENTS, 's3'];

const tests = (files: string): string => `npm run --silent test:unit -- ${files}`;

/** Runs the seeds of a simulator layer from the `from`-th to before the `to`-th. */
function seeds(layer: LayerName, from: number, to: number): string {
  return `node ${V8_FLAGS.join(' ')} tools/sim.ts --layer ${layer} --seeds $((SEED + ${from}))..$((SEED + ${to - 1}))`;
}

const LAYERS = Object.keys(SEED_BUDGETS) as LayerName[];
const firstSeeds = (layer: LayerName): string => seeds(layer, 0, SEED_BUDGETS[layer].always);
const furtherSeeds = (layer: LayerName): string =>
  seeds(layer, SEED_BUDGETS[layer].always, SEED_BUDGETS[layer].changed);
const allSeeds = (layer: LayerName): string =>
  `${seeds(layer, SEED_BUDGETS[layer].changed, SEED_BUDGETS[layer].changed + SEED_BUDGETS[layer].all)} --require-states`;
const withCoverage = (command: string): string => `NODE_V8_COVERAGE=$COVERAGE ${command}`;

const scenarios = (names: string): string => `node compat/cluster.ts --seed $SEED --only ${names}`;
const LOSSES = 'all-addresses-changed,only-replica-lost,majority-lost';
const WAY_BACK =
  'held-upgrade,held-upgrade-standalone,mixed-releases,mixed-releases-with-0.4,rolling-upgrade-from-0.4,upgrade-during-move';

export const STAGES: readonly Stage[] = [
  { name: 'test', when: 'quick', seconds: 220, commands: ['npm test'] },
  {
    name: 'long-tests',
    when: 'always',
    seconds: 340,
    lane: 'alone',
    // The runner has just made the bundle.
    commands: [
      `TEST_BUNDLED_WORKERS=true ${tests("--slow 'test/!(sim|package|web)/**/*.long.ts' 'test/web/!(iceberg)/**/*.long.ts' test/sim/clusters.long.ts")}`,
    ],
  },
  { name: 'package', when: 'quick', seconds: 60, commands: ['bash .ci/stages/package.sh'] },
  {
    name: 'structure',
    when: 'quick',
    seconds: 20,
    lane: 'background',
    commands: ['npm run --silent check -- layers unused'],
  },
  {
    name: 'seeds',
    when: 'quick',
    seconds: 200,
    lane: 'background',
    commands: LAYERS.filter((layer) => SEED_BUDGETS[layer].always > 0).map(firstSeeds),
  },

  {
    name: 'model',
    when: 'always',
    seconds: 45,
    needs: ['debian'],
    commands: ['npm run --silent model'],
  },
  { name: 'manual', when: 'always', seconds: 60, needs: ['debian'], commands: ['node compat/manual.ts'] },
  { name: 'promise', when: 'always', seconds: 200, needs: ['debian'], commands: ['node compat/promise.ts'] },
  {
    name: 'clients',
    when: 'always',
    seconds: 400,
    needs: CLIENTS,
    commands: ['node compat/run.ts --jobs 3', 'node compat/answers.ts'],
  },
  { name: 'upgrade', when: 'always', seconds: 45, needs: CLIENTS, commands: [scenarios('rolling-upgrade')] },

  {
    name: 'sim-raft',
    when: [...STORAGE, 'sim/', 'test/sim/'],
    isRequired: true,
    seconds: 200,
    lane: 'background',
    commands: [
      furtherSeeds('core'),
      furtherSeeds('log'),
      `TEST_SEED=$SEED TEST_SEEDS=10 ${tests('test/replication/faults.test.ts')}`,
      `TEST_SEED=$SEED TEST_SEEDS=100 CHRONIK_LOG_KILLS=20 ${tests('test/log/crash.test.ts test/log/kill.test.ts')}`,
    ],
  },
  {
    name: 'sim-cluster',
    when: [...STORAGE, ...CLUSTER, ...KAFKA, 'sim/', 'test/sim/'],
    isRequired: true,
    seconds: 250,
    lane: 'background',
    commands: [
      tests('test/sim/cluster-plans.long.ts'),
      furtherSeeds('cluster'),
      furtherSeeds('balanced'),
      furtherSeeds('recovery'),
    ],
  },
  {
    name: 'sim-store',
    when: [...STORAGE, ...STORE, ...src('backup'), 'sim/restore/', 'sim/object-store/'],
    isRequired: true,
    seconds: 170,
    lane: 'background',
    commands: [furtherSeeds('tiered'), furtherSeeds('restore'), tests('test/sim/store-procedures.long.ts')],
  },
  // Deliberate bugs and former defects check the simulator, not the server, so these two stages may be deferred.
  {
    name: 'sim-mutants',
    when: [...STORAGE, ...CLUSTER, ...KAFKA, ...STORE, ...src('backup'), 'sim/', 'test/sim/'],
    seconds: 500,
    lane: 'background',
    commands: [tests("test/sim/mutants.long.ts 'test/sim/!(link)-mutants.long.ts'")],
  },
  {
    name: 'sim-findings',
    when: [...STORAGE, ...CLUSTER, ...STORE, 'sim/', 'test/sim/findings'],
    seconds: 300,
    lane: 'background',
    commands: [tests('test/sim/findings.long.ts')],
  },
  {
    name: 'sim-links',
    when: [...LINKS, 'sim/links/'],
    seconds: 170,
    lane: 'background',
    commands: [tests('test/sim/link-mutants.long.ts'), furtherSeeds('links')],
  },
  {
    name: 'sql',
    when: src('web/sql', 'web/scan', 'decoding', 'schemas'),
    seconds: 60,
    lane: 'background',
    commands: [`TEST_SEED=2 TEST_SEEDS=6 ${tests('test/web/sql/generated.long.ts')}`],
  },
  {
    name: 'duckdb-2',
    when: [...src('web/sql', 'web/duckdb', 'web/iceberg'), 'test/web/sql/', 'test/web/iceberg/', 'compat/duckdb'],
    seconds: 150,
    commands: ['node compat/duckdb.ts'],
  },

  {
    name: 'hostile',
    when: [...KAFKA, 'compat/hostile.ts'],
    seconds: 60,
    needs: ['go'],
    commands: ['node compat/hostile.ts --seed $SEED', 'node tools/fuzz-protocol.ts --seed $SEED --mutations 200000'],
  },
  {
    name: 'differential',
    when: [...KAFKA, ...SECURITY, ...src('metadata', 'replication/append', 'log/state'), 'compat/differential'],
    seconds: 120,
    needs: ['java', 'newest-kafka'],
    // The seeds are fixed, because new ones also find rare differences that no change has caused.
    commands: ['node compat/differential.ts'],
  },
  {
    name: 'crash',
    when: [...STORAGE, 'compat/crash.ts'],
    isRequired: true,
    seconds: 300,
    needs: ['go'],
    commands: ['node compat/crash.ts --kills 50 --seed $SEED'],
  },
  {
    name: 'main-job',
    when: [...KAFKA, ...src('log'), 'compat/main-job.ts'],
    seconds: 60,
    needs: [...CLIENTS, 'corpus'],
    commands: ['node compat/main-job.ts'],
  },
  {
    name: 'security',
    when: [...SECURITY, 'compat/access', 'compat/logins.ts', 'compat/delegation-tokens.ts'],
    seconds: 150,
    needs: CLIENTS,
    commands: ['node compat/access.ts', 'node compat/logins.ts', 'node compat/delegation-tokens.ts'],
  },
  {
    name: 'keycloak',
    when: ['src/web/host/login/', 'compat/keycloak.ts'],
    seconds: 50,
    needs: ['keycloak'],
    commands: ['node compat/keycloak.ts'],
  },
  // All scenarios together would never fit into a default run.
  ...[1, 2, 3].map((part) => ({
    name: `cluster-${part}`,
    when: [...STORAGE, ...CLUSTER, ...src('coordinator'), 'compat/cluster', 'test/support/system/'],
    seconds: 300,
    needs: CLIENTS,
    commands: [`node compat/cluster.ts --seed $SEED --except rolling-upgrade,${WAY_BACK},${LOSSES} --part ${part}/3`],
  })),
  {
    name: 'way-back',
    when: [...STORAGE, ...CLUSTER, ...src('config'), 'compat/cluster/upgrade.ts'],
    seconds: 110,
    needs: CLIENTS,
    commands: [scenarios(WAY_BACK)],
  },
  {
    name: 'losses',
    when: [
      ...STORAGE,
      ...CLUSTER,
      'src/coordinator/stored-',
      'src/coordinator/transaction/stored-',
      'compat/cluster/losses',
    ],
    seconds: 45,
    needs: CLIENTS,
    commands: [scenarios(LOSSES)],
  },
  {
    name: 'million',
    when: [...STORAGE, ...CLUSTER, 'compat/million.ts'],
    seconds: 120,
    needs: CLIENTS,
    commands: ['node compat/million.ts --seed $SEED'],
  },
  {
    name: 'chaos',
    when: [...STORAGE, ...CLUSTER, 'compat/chaos'],
    seconds: 380,
    needs: CLIENTS,
    commands: ['bash .ci/stages/chaos.sh'],
  },
  {
    name: 'links',
    when: [...LINKS, 'compat/links'],
    seconds: 200,
    needs: CLIENTS,
    commands: ['node compat/links.ts --seed $SEED'],
  },
  {
    name: 'object-store',
    when: [...STORE, ...src('backup'), 'compat/tiered', 'compat/object-store', 'compat/backup.ts'],
    seconds: 200,
    needs: S3,
    commands: [
      'node compat/object-store.ts',
      'node compat/tiered.ts --megabytes 200 --seed $SEED',
      'node compat/backup.ts',
      'node compat/object-store-costs.ts 64 8',
    ],
  },
  {
    name: 'iceberg',
    when: [...src('web/iceberg', 'web/duckdb'), 'src/server/node/iceberg-', 'compat/iceberg'],
    seconds: 150,
    needs: ['iceberg', 's3'],
    commands: [tests("'test/web/iceberg/*.long.ts'"), 'node compat/iceberg.ts --seed $SEED'],
  },
  {
    name: 'console',
    when: [...src('web', 'diagnosis'), 'ui/', 'compat/console'],
    seconds: 330,
    lane: 'alone',
    needs: CLIENTS,
    commands: ['node node_modules/typescript-native/bin/tsc -p compat/tsconfig.json', 'node compat/console.ts'],
  },
  {
    name: 'diagnosis',
    when: [...src('diagnosis'), 'compat/diagnosis'],
    seconds: 200,
    needs: CLIENTS,
    commands: ['node compat/diagnosis.ts'],
  },
  {
    name: 'test-mode',
    when: [
      ...src('server/test-mode', 'server/seeding', 'seed'),
      'wrappers/',
      'examples/',
      'tools/release',
      'tools/maven-bundle.ts',
      'compat/test-mode',
      'compat/clients/go/cmd/kitclient',
    ],
    seconds: 450,
    needs: CLIENTS,
    commands: ['bash compat/test-mode.sh'],
  },
  {
    name: 'dashboards',
    when: ['deploy/grafana/', 'docs/metrics.md', 'compat/dashboards.ts'],
    seconds: 60,
    needs: S3,
    commands: ['node compat/dashboards.ts'],
  },
  {
    name: 'troubles',
    when: [
      ...src('diagnosis', 'server/health', 'server/metrics', 'cluster/admin'),
      'deploy/alerts.yaml',
      'compat/troubles',
    ],
    seconds: 720,
    lane: 'alone',
    needs: S3,
    commands: ['node compat/troubles.ts'],
  },
  {
    name: 'image',
    when: [
      'deploy/',
      'bin/',
      'package.json',
      'src/config/image-',
      'src/cli/stand-ins/',
      'compat/image',
      'compat/chart',
    ],
    seconds: 250,
    needs: [...CLIENTS, 'kubernetes'],
    commands: ['bash .ci/stages/image.sh'],
  },
  {
    name: 'kubernetes',
    when: ['deploy/helm/', 'compat/kubernetes'],
    seconds: 450,
    needs: ['debian', 'python', 'kubernetes', 'kubelet'],
    commands: ['node compat/kubernetes.ts'],
  },
  ...Object.entries({ windows: 200, arm64: 400, musl: 100 }).map(([name, seconds]) => ({
    name,
    when: ['bin/', 'package', 'wrappers/', 'tools/release', 'src/base/file-', 'compat/platforms'],
    seconds,
    needs: ['debian', name],
    commands: [`bash compat/platforms.sh ${name}`],
  })),
  {
    name: 'installations',
    when: ['bin/', 'package.json', 'tools/bundle.mjs', 'compat/installations/'],
    seconds: 240,
    commands: ['node compat/installations/main.ts'],
  },
  {
    name: 'workflows',
    when: ['.github/'],
    seconds: 5,
    needs: ['actionlint'],
    commands: ['bash .ci/stages/workflows.sh'],
  },
  {
    name: 'sizes',
    when: [...KAFKA, ...src('metadata', 'cluster'), 'bench/sizes', 'bench/partitions'],
    seconds: 75,
    lane: 'alone',
    needs: CLIENTS,
    commands: [
      // A server that has just started, on a shared machine, needs several times the CPU time.
      "echo 'WIDENED: pauses may take 150 ms here; only `npm run sizes` checks the limit of 20 ms'",
      'node bench/sizes.ts --factors 0.1,1 --pause-ms 150 --quick',
      'node bench/partitions.ts --partitions 100 --kilobytes 250 --idle-seconds 1',
      'node bench/partitions-simulated.ts 100',
    ],
  },
  { name: 'sizes-counted', when: 'all', seconds: 150, commands: ['node bench/sizes.ts stored age backlog'] },
  // The benchmarks run with a small load, to show that they work; their figures are not judged.
  {
    name: 'bench',
    when: ['bench/'],
    seconds: 210,
    needs: CLIENTS,
    commands: [
      'node bench/main.ts --quick start single produce-1 produce-16 lz4 tls consume zstd-latency drain sustained transactions share-group',
    ],
  },

  {
    name: 'other-benchmarks',
    when: 'all',
    seconds: 400,
    needs: [...S3, 'embedded-kafka'],
    commands: [
      'node bench/first-record.ts 1',
      'node bench/protocol.ts',
      'node bench/counts.ts --seconds 1',
      'node bench/search.ts 20000 10',
      'node bench/schemas.ts 0.2',
      'node bench/indexing.ts 1',
      'node bench/scan.ts --mb 32 --rounds 1 --seconds 1',
      'node bench/iceberg.ts --mb 20 --seconds 1',
      'node bench/cold-reads.ts --mb 300 --rounds 1',
      'node bench/uploads.ts --quick',
      'node bench/loops.ts --rounds 1 --seconds 1',
      'node bench/link.ts --quick',
      'node bench/quotas.ts',
      'node bench/moves.ts',
      'node bench/main.ts --quick --sides chronik,caching steady moves distant-latency cluster-1 failover',
    ],
  },
  {
    name: 'large-node',
    when: 'all',
    seconds: 240,
    lane: 'alone',
    needs: CLIENTS,
    commands: [
      `[ -w /sys/fs/cgroup/memory ] || [ -n "\${PARENT_CGROUP:-}" ] || { echo 'WIDENED: not run without cgroup v1 or PARENT_CGROUP'; exit 0; }`,
      'node bench/large-node.ts --small',
      'node compat/memory-limit.ts 512',
      'node compat/memory-limit.ts 1024 --cores 2',
    ],
  },
  {
    name: 'sim-reach',
    when: 'all',
    seconds: 1_500,
    lane: 'background',
    commands: [
      'COVERAGE=$(mktemp -d)',
      // Coverage makes the core layer about nine times as slow, so it is measured on a sample.
      allSeeds('core'),
      withCoverage(seeds('core', 0, 200)),
      ...LAYERS.filter((layer) => layer !== 'core').map((layer) => withCoverage(allSeeds(layer))),
      'node tools/sim-coverage.ts $COVERAGE',
      'rm -r $COVERAGE',
    ],
  },
  { name: 'engines', when: 'all', seconds: 150, needs: ['engines'], commands: ['node compat/engines.ts'] },
  {
    name: 'older-upgrades',
    when: 'all',
    seconds: 200,
    lane: 'alone',
    needs: CLIENTS,
    commands: ['node compat/cluster.ts --seed $SEED --extra'],
  },
  {
    name: 'other-links',
    when: 'all',
    seconds: 400,
    needs: CLIENTS,
    commands: ['node compat/links.ts --seed $SEED --extra'],
  },
  {
    name: 'secure-chaos',
    when: 'all',
    seconds: 150,
    needs: CLIENTS,
    commands: ['bash .ci/stages/chaos.sh --secure --minutes 2'],
  },
  {
    name: 'soak',
    when: 'all',
    seconds: 150,
    needs: CLIENTS,
    commands: ['node compat/soak.ts --hours 0 --round-minutes 0.4 --seed $SEED'],
  },
];
