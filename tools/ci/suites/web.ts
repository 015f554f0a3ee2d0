import { suite } from '../check.ts';
import { CLIENTS, tests } from './shared.ts';

export const web = suite('web', 'the console, SQL and Iceberg', [
  {
    name: 'sql',
    shows: 'generated queries',
    lane: 'background',
    commands: [`TEST_SEED=2 TEST_SEEDS=4 ${tests('test/web/sql/generated.long.ts test/web/store/generated.long.ts')}`],
  },
  {
    name: 'postgres',
    shows: "PostgreSQL's clients, compared with a real PostgreSQL",
    needs: ['postgres'],
    commands: ['node compat/run.ts web/postgres'],
  },
  {
    name: 'iceberg',
    shows: 'tables, read by PyIceberg and Java',
    needs: ['iceberg', 's3'],
    commands: [tests("'test/web/iceberg/*.long.ts'"), 'node compat/run.ts web/iceberg --seed $SEED'],
  },
  {
    name: 'console',
    shows: 'every page in Chromium',
    lane: 'alone',
    needs: CLIENTS,
    commands: ['node node_modules/typescript-native/bin/tsc -p compat/tsconfig.json', 'node compat/run.ts web/console'],
  },
  {
    name: 'diagnosis',
    shows: 'findings about real consumers',
    needs: CLIENTS,
    commands: ['node compat/run.ts web/diagnosis'],
  },
  {
    name: 'alerts',
    shows: 'schedules and alerts on three nodes with Alertmanager, through an upgrade and kills',
    needs: CLIENTS,
    commands: ['node compat/run.ts web/alerts'],
  },
  {
    name: 'keycloak',
    shows: 'single sign-on',
    needs: ['keycloak'],
    commands: ['node compat/run.ts web/keycloak'],
  },
  {
    name: 'shippers',
    shows:
      "rsyslog, syslog-ng, winston, Elasticsearch's clients, OpenTelemetry's SDKs and Collector, and a leader that is killed",
    needs: ['javascript', 'shippers'],
    commands: ['node compat/run.ts web/shippers'],
  },
  {
    name: 'search-programs',
    shows: 'elasticdump, ElastAlert and eland',
    when: 'all',
    needs: ['search-programs'],
    commands: ['node compat/run.ts web/search-programs'],
  },
  {
    name: 'engines',
    shows: 'Spark, Polars, ClickHouse, Daft and Debezium',
    when: 'all',
    needs: ['engines'],
    commands: ['node compat/run.ts web/engines'],
  },
]);
