import { parseReceivers, RECEIVER_KINDS } from '../receivers.ts';
import { consoleLoginSettings, consoleUrlSetting } from './console-login.ts';
import { boolean, int, list, long, password, type Setting, string } from './setting.ts';
import { embeddingSettings } from './vectors.ts';

const RECEIVERS = `a list of NAME=KIND:URL with different names, where KIND is one of ${RECEIVER_KINDS.join(', ')}`;

/** Settings of the web process: console, search, SQL, schema registry. */
export const webSettings: readonly Setting[] = [
  string(
    'console.changes',
    'local',
    'Which browsers may make changes in the console: local (on the machine of the server), all, or none. With none, the schema registry’s API is read-only too.',
    { choices: ['local', 'all', 'none'] },
  ),
  list(
    'console.host.names',
    '',
    'More names by which browsers open the console, such as that of a proxy. IP addresses, localhost, the name of the machine and the advertised host are known.',
  ),
  consoleUrlSetting,
  ...consoleLoginSettings,
  ...embeddingSettings,
  // Kafka's API cannot change it, so that no client can make the node call another address.
  password(
    'alert.receivers',
    null,
    'Where alerts may send notifications, as NAME=KIND:URL separated by commas. KIND is slack, alertmanager or webhook. A URL may contain user:password@ for HTTP Basic. Set it alike on all nodes.',
    { placeholder: 'LIST', check: (value) => (parseReceivers(value) === undefined ? RECEIVERS : undefined) },
  ),
  boolean(
    'default.searchable',
    false,
    'Default of the topic setting searchable, which gives a topic an index for search and SQL.',
    {
      update: 'cluster-wide',
    },
  ),
  boolean('schema.registry.enabled', true, 'Whether there is a schema registry.'),
  int('schema.registry.port', null, 'A second port for the schema registry, such as 8081. It is also on search.port.', {
    min: 0,
    max: 65_535,
    placeholder: 'PORT',
  }),
  string(
    'schema.compatibility.level',
    'BACKWARD',
    'Default compatibility level. A global level or a subject’s level that is set over HTTP overrides it.',
    {
      choices: ['NONE', 'BACKWARD', 'BACKWARD_TRANSITIVE', 'FORWARD', 'FORWARD_TRANSITIVE', 'FULL', 'FULL_TRANSITIVE'],
      aliases: ['schema.registry.compatibility'],
    },
  ),
  string(
    'kafkastore.topic',
    '_schemas',
    'Topic with all schemas, in the format of Confluent’s registry. The same on all nodes.',
  ),
  boolean(
    'schema.registry.auth.enabled',
    false,
    'Whether the schema registry asks for a user and password (HTTP Basic). Without TLS, they are sent unencrypted.',
  ),
  password('schema.registry.users', null, 'Users of the schema registry as name:password, separated by commas.'),
  int('query.timeout.secs', 30, 'Default time limit of a SQL query.', { min: 1, max: 86_400 }),
  int(
    'query.timeout.max.secs',
    3_600,
    'The longest time limit that a client may set with `timeout_secs` or `statement_timeout`, unless the default is longer.',
    { min: 1, max: 86_400 },
  ),
  int('sql.queries.max', 2, 'SQL queries that run at the same time, each in a process of its own. Others wait.', {
    min: 1,
    max: 64,
  }),
  int(
    'sql.niceness',
    15,
    'How far SQL queries give way to other programs, as with nice. Lower it if they starve on a busy machine.',
    {
      min: 0,
      max: 19,
    },
  ),
  long(
    'sql.memory.bytes',
    512 * 1024 * 1024,
    'Memory for the data of one SQL query. Beyond it, the query spills to disk.',
    {
      min: 64 * 1024 * 1024,
    },
  ),
  long('sql.spill.bytes', 4 * 1024 ** 3, 'Disk space for one SQL query, in the folder for temporary files.', {
    min: 0,
  }),
];
