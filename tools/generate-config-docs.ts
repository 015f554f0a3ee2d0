import { readFileSync, writeFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { flagName, variableName } from '../src/config/names.ts';
import {
  brokerSections,
  clientMetricsSchema,
  groupSchema,
  type Setting,
  topicSchema,
  topicSynonyms,
} from '../src/config/schema/index.ts';
import { describeAllowed } from '../src/config/values.ts';

const PAGE = fileURLToPath(new URL('../docs/configuration.md', import.meta.url));

/** Renders the reference of all settings, docs/configuration.md. */
export function renderConfigReference(): string {
  const parts = [introduction()];
  for (const { title, settings } of brokerSections) {
    const working = settings.filter((setting) => setting.works);
    if (working.length > 0) parts.push(`## ${title}\n\n${brokerTable(working)}`);
  }
  parts.push(`## Topics\n\nSet these when you create a topic, or later (\`chronik topic alter\`, \`kafka-configs --alter\`). The server's setting
in the last column gives the default.\n\n${topicTable()}`);
  const groups = [...groupSchema.values()].filter((setting) => setting.works);
  parts.push(
    `## Groups\n\nSet for one group (\`kafka-configs --entity-type groups\`), within the server's bounds.\n\n${plainTable(groups)}`,
  );
  parts.push(`## Client metrics

Set for one subscription (\`kafka-client-metrics\`, \`chronik config set client-metrics:NAME\`), which asks clients for their
metrics. Without a subscription they send none.

${plainTable([...clientMetricsSchema.values()])}`);
  parts.push(withoutMeaning(), chronikStreamVariables());
  return `${parts.join('\n\n')}\n`;
}

function introduction(): string {
  return `# Configuration

<!-- Generated from the schema by \`node tools/generate-config-docs.ts\`. Do not edit. -->

There are four ways to set any setting:

| where | example |
| --- | --- |
| flag | \`chronik-server ${flagName('num.partitions')} 3\` |
| flag, by name | \`chronik-server --set num.partitions=3\` (or \`--override\`) |
| environment | \`${variableName('num.partitions')}=3\` |
| file (TOML, \`--config FILE\`) | \`num.partitions = 3\`, \`"num.partitions" = 3\`, \`num_partitions = 3\` or a table \`[num]\` |

Flags override environment variables, these override the file, and the file overrides the defaults. This is also true between
settings with the same meaning: \`--listeners\` overrides \`kafka_port\` in the file. Dots, dashes and underscores in names are
equivalent. With an unknown name or an invalid value the server does not start, and says what is allowed.

An empty environment variable counts as not set. Quotes around its value, which \`docker --env-file\` keeps, are removed; a \`#\` is
part of the value. With _FILE after its name, a variable names a file with the value, such as a secret of Kubernetes:
\`CHRONIK_SSL_KEY_PASSWORD_FILE=/run/secrets/key\`. IPv6 addresses can have brackets: \`::1\`, \`[::1]:9092\`. Numbers have no units, as in Kafka.
They are whole unless the table says otherwise, and the items of a list are separated by commas.

Settings that also exist in Apache Kafka have the same names. Those marked *live* can be changed while the server runs
(\`kafka-configs --entity-type brokers\`), for all nodes or for one. If a default differs from Kafka's, the table shows both and the
text says why.

A cluster in a file:

\`\`\`toml
node_id = 1

[cluster]
enabled = true
peers = ["a:9092:9093", "b:9092:9093", "c:9092:9093"]   # ids are 1, 2, 3; others: "0@a:9092:9093"
\`\`\`

Peers can also be tables, \`[[peers]]\`, with \`id\`, \`host\`, \`kafka_port\` and \`raft_port\`.

## Kafka's server.properties

\`chronik-server --config server.properties\` starts with the configuration file of Apache Kafka. A file is read as properties if
its name ends in \`.properties\`, or if it has no other extension and looks like one.

| in the file | what it means here |
| --- | --- |
| \`listeners\`, \`advertised.listeners\` | Clients can have several listeners, with \`PLAINTEXT\`, \`SSL\`, \`SASL_PLAINTEXT\` or \`SASL_SSL\` ([security](security.md)). A cluster member uses the listener for controllers as its Raft address; a standalone server does not open it. |
| \`port\`, \`host.name\`, \`advertised.host.name\` | Older names of \`kafka.port\`, \`bind.addr\` and \`advertised.addr\`. Listeners override them. |
| \`controller.quorum.voters\` with several nodes | The members of the cluster, as \`raft.peers\`. All must run Chronik. |
| \`process.roles\` | Must contain \`broker\`: every node serves clients and votes. Without \`controller\`, \`cluster.peers\` must name the members. |
| \`authorizer.class.name\` | Kafka's \`StandardAuthorizer\` switches ACLs on. |
| \`config.providers\` | Rejected, as are references to a provider in values. Write the value itself, or use a \`CHRONIK_\` variable. |
| names that Chronik does not know | Ignored with a warning, as by Kafka. |
| \`log.dirs\` | The data folder. Chronik cannot read the data of Apache Kafka and rejects its folder: use an empty one. |`;
}

function chronikStreamVariables(): string {
  return `## Variables of Chronik Stream

A separate broker, written in Rust, is also called Chronik Stream. Its variables work as aliases, also those for its [object store](object-store.md).
A setting's own variable takes precedence. Variables for features that this server does not have are refused by name.

| variable | effect |
| --- | --- |
| \`CHRONIK_ADVERTISE\` | \`advertised.addr\` |
| \`CHRONIK_UNIFIED_API_PORT\`, also with _NODE_ and the node's id | \`search.port\` |
| \`RUST_LOG\` | \`log.level\`; levels for single targets are ignored |
| \`CHRONIK_CLUSTER_PEERS\` as host:kafka:wal:raft | \`cluster.peers\` and \`cluster.enabled\`; the wal port is not used |
| \`CHRONIK_FETCH_FROM_FOLLOWERS\`, \`CHRONIK_FETCH_FOLLOWER_MAX_WAIT_MS\` | \`allow.follower.reads\`, \`follower.read.max.wait.ms\` |
| \`CHRONIK_WAL_ROTATION_SIZE\` | \`log.segment.bytes\`; KB, MB and GB are allowed |
| \`CHRONIK_TLS_CERT\`, \`CHRONIK_TLS_KEY\`, \`CHRONIK_TLS_CA_CERT\`, \`CHRONIK_TLS_REQUIRE_CLIENT_CERT\` | TLS on the Kafka port |
| \`CHRONIK_SASL_USERS\` | users for PLAIN. Unlike there, every client must then log in, and there are no default users |
| \`CHRONIK_ACL_ENABLED\`, \`CHRONIK_ACL_SUPER_USERS\` | \`authorizer.class.name\`, \`super.users\`. Unlike there, ACLs are enforced |
| \`CHRONIK_ACL_ALLOW_IF_NO_ACL\` | \`allow.everyone.if.no.acl.found\`; the default is false here |`;
}

function cell(text: string): string {
  return text.replaceAll('|', '\\|').replaceAll('*', '\\*');
}

function defaultOf(setting: Setting): string {
  const own =
    setting.defaultValue === null ? '' : setting.defaultValue === '' ? 'empty' : `\`${setting.defaultValue}\``;
  return setting.kafkaDefault === undefined ? own : `${own} (Kafka: \`${setting.kafkaDefault}\`)`;
}

function allowedOf(setting: Setting): string {
  if (setting.type === 'string' && setting.choices === undefined) return 'text';
  // The introduction says these once.
  return describeAllowed(setting)
    .replace(/^a whole number from /, '')
    .replace(/^a whole number of at least /, '≥ ')
    .replace('a comma-separated list', 'a list')
    .replace(/^a number/, 'a fraction');
}

/** A server's setting that only repeats a topic's refers to that. */
function meaningOf({ name, documentation }: Setting): string {
  const [twin] = [...topicSynonyms].find(([, synonym]) => synonym === name) ?? [];
  const isRepeated = twin !== undefined && topicSchema.get(twin)?.documentation === documentation;
  return isRepeated ? `Default of [${twin}](#topics).` : cell(documentation);
}

function nameOf(setting: Setting): string {
  const aliases = (setting.aliases ?? []).map((alias) => `\`${alias}\``).join(', ');
  return aliases === '' ? `\`${setting.name}\`` : `\`${setting.name}\` (also ${aliases})`;
}

function brokerTable(settings: readonly Setting[]): string {
  const rows = settings.map((setting) => {
    const live = setting.update === 'read-only' ? '' : 'live';
    return `| ${nameOf(setting)} | ${meaningOf(setting)} | ${cell(allowedOf(setting))} | ${defaultOf(setting)} | ${live} |`;
  });
  return ['| name | meaning | allowed | default | |', '| --- | --- | --- | --- | --- |', ...rows].join('\n');
}

function plainTable(settings: readonly Setting[]): string {
  const rows = settings.map(
    (setting) =>
      `| ${nameOf(setting)} | ${cell(setting.documentation)} | ${cell(allowedOf(setting))} | ${defaultOf(setting)} |`,
  );
  return ['| name | meaning | allowed | default |', '| --- | --- | --- | --- |', ...rows].join('\n');
}

function topicTable(): string {
  const rows = [...topicSchema.values()]
    .filter((setting) => setting.works)
    .map((setting) => {
      const synonym = topicSynonyms.get(setting.name);
      const source = synonym === undefined ? '' : `\`${synonym}\``;
      return `| \`${setting.name}\` | ${cell(setting.documentation)} | ${cell(allowedOf(setting))} | ${defaultOf(setting)} | ${source} |`;
    });
  return [
    '| name | meaning | allowed | default | server\u2019s setting |',
    '| --- | --- | --- | --- | --- |',
    ...rows,
  ].join('\n');
}

function withoutMeaning(): string {
  const settings = [
    ...brokerSections.flatMap((section) => section.settings),
    ...topicSchema.values(),
    ...groupSchema.values(),
  ];
  const byReason = new Map<string, Set<string>>();
  for (const setting of settings.filter(({ works }) => !works)) {
    const names = byReason.get(setting.documentation) ?? new Set();
    byReason.set(setting.documentation, names.add(setting.name));
  }
  const sections = [...byReason].map(
    ([reason, names]) => `**${reason}**\n${[...names].map((name) => `\`${name}\``).join(', ')}`,
  );
  return `## Accepted without a meaning

These settings have no effect, except as described under [server.properties](#kafkas-serverproperties). They are accepted so that files and tools for Kafka work unchanged, and the server logs
those that you have set.

${sections.join('\n\n')}`;
}

if (process.argv[1] === fileURLToPath(import.meta.url)) {
  const page = renderConfigReference();
  if (process.argv.includes('--check')) {
    const upToDate = readFileSync(PAGE, 'utf8') === page;
    console.log(upToDate ? `${PAGE} is up to date` : `${PAGE} is out of date: run node tools/generate-config-docs.ts`);
    process.exitCode = upToDate ? 0 : 1;
  } else {
    writeFileSync(PAGE, page);
    console.log(`wrote ${PAGE}`);
  }
}
