import { readFileSync, writeFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { flagName, variableName } from '../src/config/names.ts';
import {
  brokerSchema,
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
    const working = settings.filter((each) => each.works && !isShownWithTopics(each) && !isShownWithGroups(each));
    if (working.length > 0) parts.push(`## ${title}\n\n${brokerTable(working)}`);
  }
  parts.push(`## Topics\n\nSet these when you create a topic, or later (\`chronik topic alter\`, \`kafka-configs --alter\`). The server's setting
in the last column gives the default. Unless a table above has that setting, it takes the same values and is live.\n\n${topicTable()}`);
  parts.push(groupsSection());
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

## Ways to start a cluster

The guides use [a file](cluster.md#start-a-cluster). These three ways start the same member:

| from | example |
| --- | --- |
| a file | \`chronik-server start --config cluster.toml --node-id 1\` |
| variables | \`CHRONIK_CLUSTER_ENABLED=true CHRONIK_NODE_ID=1 CHRONIK_CLUSTER_PEERS=a:9092:9093,b:9092:9093,c:9092:9093 chronik-server\`, also with the command \`standalone\` |
| flags | \`chronik-server raft-cluster --node-id 1 --advertised-addr a --raft-addr 0.0.0.0:9093 --peers 2@b:9093,3@c:9093\`, which names only the other members |

Node ids are the positions in \`cluster.peers\`, from 1, unless the peers have ids, as in \`0@a:9092:9093\`. In a file, peers can also be tables,
\`[[peers]]\`, with \`id\`, \`host\`, \`kafka_port\` and \`raft_port\`.

\`--bootstrap\` without peers creates a cluster of one node that others join later. Then replace the flag by the peer list, or the node creates a second cluster if it loses its disk.

## Variables for the object store

\`OBJECT_STORE_BACKEND=s3\`, \`gcs\`, \`azure\` or \`local\` also configures a store, together with variables such as \`S3_BUCKET\`, \`S3_PREFIX\`, \`GCS_BUCKET\`,
\`AZURE_ACCOUNT_NAME\`, \`AZURE_CONTAINER\` and \`LOCAL_STORAGE_PATH\`.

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
| \`CHRONIK_ACL_ALLOW_IF_NO_ACL\` | \`allow.everyone.if.no.acl.found\`; the default is false here |

Its routes \`/_vector/topics\` and \`/_vector/TOPIC/search\`, \`search_by_vector\`, \`hybrid\` and \`stats\` [search by meaning](search-by-meaning.md), without \`rerank\`.
Except in \`hybrid\`, \`score\` is a distance. \`text_topics\` lists the topics that can be searched with a text.`;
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

/** Whether the row of a topic's setting says everything about this setting of the server. */
function isShownWithTopics(setting: Setting): boolean {
  const [name = ''] = [...topicSynonyms].find(([, synonym]) => synonym === setting.name) ?? [];
  const twin = topicSchema.get(name);
  return (
    twin?.works === true &&
    [twin.documentation, `Default of the topic setting ${name}.`].includes(setting.documentation) &&
    setting.update !== 'read-only' &&
    nameOf(setting) === `\`${setting.name}\`` &&
    allowedOf(setting) === allowedOf(twin) &&
    defaultOf(setting) === defaultOf(twin)
  );
}

const GROUP_SETTINGS = [...groupSchema.values()].filter((setting) => setting.works);

/** The server's setting with the default, or with a bound, of a group's setting. */
function ofServer({ name }: Setting, bound: '' | 'min.' | 'max.' = ''): Setting | undefined {
  const setting = brokerSchema.get(`group.${name.replace('.', `.${bound}`)}`);
  return setting?.works ? setting : undefined;
}

/** Whether the tables of groups say everything about this setting of the server. */
function isShownWithGroups(setting: Setting): boolean {
  const isRepeated = (twin: Setting): boolean =>
    ofServer(twin) === setting && allowedOf(setting) === allowedOf(twin) && defaultOf(setting) === defaultOf(twin);
  const isBound = (of: Setting): boolean => ofServer(of, 'min.') === setting || ofServer(of, 'max.') === setting;
  return setting.update === 'read-only' && GROUP_SETTINGS.some((each) => isRepeated(each) || isBound(each));
}

function groupsSection(): string {
  const bounds = GROUP_SETTINGS.flatMap((setting) => {
    const cells = [ofServer(setting, 'min.'), ofServer(setting, 'max.')].map((bound) =>
      bound === undefined ? '' : `${nameOf(bound)}: ${defaultOf(bound)} (${allowedOf(bound)})`,
    );
    return cells.join('') === '' ? [] : [`| ${nameOf(setting)} | ${cells.join(' | ')} |`];
  });
  return `## Groups

Set these for one group (\`chronik config set group:NAME\`, \`kafka-configs --entity-type groups\`). The server's setting in the last column gives the default.

${tableWithSources(GROUP_SETTINGS, (setting) => ofServer(setting)?.name)}

These settings of the server limit what a group can set. Each has its default, and in brackets the allowed values.

${['| group\u2019s setting | minimum | maximum |', '| --- | --- | --- |', ...bounds].join('\n')}`;
}

function nameOf(setting: Setting): string {
  const aliases = (setting.aliases ?? []).map((alias) => `\`${alias}\``).join(', ');
  return aliases === '' ? `\`${setting.name}\`` : `\`${setting.name}\` (also ${aliases})`;
}

function brokerTable(settings: readonly Setting[]): string {
  const rows = settings.map((setting) => {
    const live = setting.update === 'read-only' ? '' : 'live';
    return `| ${nameOf(setting)} | ${cell(setting.documentation)} | ${cell(allowedOf(setting))} | ${defaultOf(setting)} | ${live} |`;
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
  const settings = [...topicSchema.values()].filter((setting) => setting.works);
  return tableWithSources(settings, ({ name }) => topicSynonyms.get(name));
}

/** `sourceOf` names the server's setting that gives the default. */
function tableWithSources(settings: readonly Setting[], sourceOf: (setting: Setting) => string | undefined): string {
  const rows = settings.map((setting) => {
    const name = sourceOf(setting);
    const source = name === undefined ? '' : `\`${name}\``;
    return `| ${nameOf(setting)} | ${cell(setting.documentation)} | ${cell(allowedOf(setting))} | ${defaultOf(setting)} | ${source} |`;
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
