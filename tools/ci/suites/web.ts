import { suite } from '../check.ts';
import { CLIENTS, src, tests } from './shared.ts';

export const web = suite('web', 'the console, SQL and Iceberg', [
  {
    name: 'sql',
    shows: 'generated queries',
    when: src('web/sql', 'web/scan', 'web/store', 'web/values', 'web/search', 'decoding', 'schemas'),
    reads: ['test/web/', 'sim/'],
    lane: 'background',
    commands: [`TEST_SEED=2 TEST_SEEDS=4 ${tests('test/web/sql/generated.long.ts test/web/store/generated.long.ts')}`],
  },
  {
    name: 'duckdb-1',
    shows: 'SQL and Iceberg with DuckDB 1.5',
    when: [
      ...src('web/sql', 'web/duckdb', 'web/iceberg', 'web/store', 'web/values'),
      'test/web/sql/',
      'test/web/iceberg/',
      'compat/web/duckdb',
    ],
    reads: ['test/', 'sim/', 'docs/iceberg.md'],
    commands: ['node compat/run.ts web/duckdb'],
  },
  {
    name: 'postgres',
    shows: "PostgreSQL's clients, compared with a real PostgreSQL",
    when: [...src('web/postgres', 'web/sql'), 'src/web/host/login/', 'compat/web/postgres'],
    reads: ['test/web/postgres/'],
    needs: ['postgres'],
    commands: ['node compat/run.ts web/postgres'],
  },
  {
    name: 'iceberg',
    shows: 'tables, read by PyIceberg and Java',
    when: [...src('web/iceberg', 'web/duckdb'), 'src/server/node/iceberg-', 'compat/web/iceberg'],
    reads: ['test/web/iceberg/', 'sim/'],
    needs: ['iceberg', 's3'],
    commands: [tests("'test/web/iceberg/*.long.ts'"), 'node compat/run.ts web/iceberg --seed $SEED'],
  },
  {
    name: 'console',
    shows: 'every page in Chromium',
    when: [...src('web', 'diagnosis'), 'ui/', 'compat/web/console'],
    lane: 'alone',
    needs: CLIENTS,
    commands: ['node node_modules/typescript-native/bin/tsc -p compat/tsconfig.json', 'node compat/run.ts web/console'],
  },
  {
    name: 'diagnosis',
    shows: 'findings about real consumers',
    when: [...src('diagnosis'), 'compat/web/diagnosis'],
    reads: ['ui/'],
    needs: CLIENTS,
    commands: ['node compat/run.ts web/diagnosis'],
  },
  {
    name: 'keycloak',
    shows: 'single sign-on',
    when: ['src/web/host/login/', 'compat/web/keycloak.ts'],
    reads: ['ui/'],
    needs: ['keycloak'],
    commands: ['node compat/run.ts web/keycloak'],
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
