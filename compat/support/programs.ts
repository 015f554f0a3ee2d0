import { existsSync } from 'node:fs';
import { join } from 'node:path';

export interface Program {
  readonly shows: string;
  /** The arguments of a program that does not use `readFlags`, and so has no help of its own. */
  readonly takes?: string;
}

const TABLE: readonly (readonly [name: string, shows: string, takes?: string])[] = [
  ['basics/manual', 'the sh blocks of the README and the guides print what the pages claim'],

  ['storage/crash', 'a server is killed under load, and keeps every acknowledged record'],
  ['storage/object-store', 'the client of S3 works with a real server, also while its requests fail', ''],
  ['storage/azure', 'the client of Azure works with Azurite, with each kind of credentials and through a server', ''],
  ['storage/tiered', 'three clients read a topic in an object store under faults, and after the loss of all nodes'],
  ['storage/stored-index', 'searches in an object store stay exact while leaders and the store are killed in uploads'],
  ['storage/stored-search', 'searches in an object store with two event loops, and after a restore'],
  ['storage/backup', 'a backup of a topic of Apache Kafka is restored on Chronik'],
  ['storage/object-store-costs', 'counts the requests to the object store', '[MEGABYTES] [SEGMENT_MEBIBYTES]'],

  ['cluster/scenarios', 'three nodes form, fail over, restart, change their members and are upgraded'],
  ['cluster/leader-kills', 'a million records reach every replica while two leaders are killed'],
  ['cluster/chaos', 'faults of every kind, on hosts (network namespaces) and disks of their own, lose nothing'],
  ['cluster/soak', 'the memory and file handles of three nodes do not grow at an even load'],
  ['cluster/links', 'topics move from a running Apache Kafka while leaders are killed'],

  ['releases/interface-and-data', 'the interface of earlier releases still holds, and their data still opens'],

  ['protocol/clients', 'real clients produce, consume and administer'],
  ['protocol/raw-requests', 'raw requests, valid and not, get the answers that were recorded from Apache Kafka'],
  ['protocol/differential', 'generated requests get the same answers from Apache Kafka 4.4 and Chronik'],
  ['protocol/hostile', 'damaged requests and floods do not disturb an ordinary client'],
  ['protocol/client-pipeline', 'a dictionary passes through Java, librdkafka and Go, with restarts and kills'],
  ['protocol/access', 'generated security settings let in the same clients as Apache Kafka, as the same users'],
  ['protocol/ports', 'with each kind of configuration, a stranger reaches what --check says, and nothing else'],
  ['protocol/logins', 'nine clients encrypt and log in, with every protocol and mechanism'],
  ['protocol/delegation-tokens', "Kafka's tool manages delegation tokens, and a Java client logs in with them"],
  ['protocol/record-acls', "records the decisions of Kafka's authorizer for test/security/acls.test.ts"],
  ['protocol/record-compression', 'records which compressed forms Kafka accepts, and its consumer reads'],

  ['web/console', 'Chromium uses every page of the console on three nodes'],
  ['web/diagnosis', 'kafkajs, librdkafka and Java in nine states, such as slow or crashing, each get their finding'],
  ['web/alerts', 'schedules and alerts take effect once on three nodes, through an upgrade and kills'],
  ['web/keycloak', 'single sign-on works with a real Keycloak', ''],
  ['web/shippers', 'real log shippers and SDKs send to three nodes, also while a leader is killed'],
  ['web/iceberg', 'PyIceberg and Java read the same rows as a consumer, after kills'],
  ['web/engines', "Spark, Polars, ClickHouse and Daft read tables, and Debezium's view equals PostgreSQL"],
  ['web/postgres', 'psql and the drivers of PostgreSQL get the same answers as from a real PostgreSQL'],
  ['web/search-programs', 'elasticdump, ElastAlert and eland read a topic with their defaults'],
  ['web/memory-limit', 'queries, searches and tables stay within a cgroup; needs root', 'MEBIBYTES [SERVER_FLAG...]'],
  ['web/record-opensearch', 'records the answers of OpenSearch for test/web/search/', '[SEED]'],
  ['web/with-opensearch', 'runs a command with OpenSearch at $OPENSEARCH_URL', 'COMMAND...'],

  ['deployment/image', 'the Dockerfile builds, and the image runs; needs root', '[BUILD_FOLDER]'],
  ['deployment/chart-values', 'unusual values of the Helm chart have their effect or are refused', ''],
  ['deployment/chart', 'the chart installs on a real API server, and its pods run; needs root', '[BUILD_FOLDER]'],
  ['deployment/kubernetes', 'the chart upgrades, grows and shrinks on a real Kubernetes under load; needs root'],
  ['deployment/platforms', 'the packages run under Wine, QEMU or without glibc; needs root', 'windows|arm64|musl'],
  ['deployment/installations', 'npm, pnpm and Yarn install the package without its lock file', '[NAME_PATTERN]'],
  [
    'deployment/test-mode',
    'the release artifacts run examples/ in four languages, each action of the test mode, and generated tests',
    '[typescript] [python] [java] [go] [sequences]',
  ],
  ['deployment/dashboards', 'every query of deploy/grafana/ has data in a real Prometheus', ''],
  ['deployment/troubles', 'doctor, the console and an alert name each trouble of a table', '[TROUBLE...]'],
];

/** The programs of compat/run.ts by name. A name is the path of its file below compat/, without the extension. */
export const PROGRAMS: ReadonlyMap<string, Program> = new Map(
  TABLE.map(([name, shows, takes]) => [name, takes === undefined ? { shows } : { shows, takes }]),
);

export function fileOf(name: string): string {
  const path = join(import.meta.dirname, '..', name);
  return existsSync(`${path}.sh`) ? `${path}.sh` : `${path}.ts`;
}
