import { boolean, int, LONG_MAX, list, long, password, type Setting, string } from './setting.ts';

const port = { min: -1, max: 65535, placeholder: 'PORT', importance: 'high' } as const;

/** Chronik's own settings for addresses, storage, logging and memory. */
export const serverSettings: readonly Setting[] = [
  int(
    'kafka.port',
    9092,
    'Port for Kafka clients; 0: any free port. The default values of other ports are derived from it.',
    {
      ...port,
      min: 0,
    },
  ),
  string(
    'bind.addr',
    null,
    'Address to listen on: an IP address, a host name, or * for all IPv4 and IPv6 addresses. If not set: localhost, but * in the container image, with secure, or with an advertised address or peer on another machine.',
    {
      importance: 'high',
      placeholder: 'ADDRESS',
      aliases: ['bind', 'kafka.bind'],
    },
  ),
  string(
    'advertised.addr',
    null,
    'Host or host:port that clients connect to. If not set: the bind address, or localhost for *.',
    { importance: 'high', placeholder: 'HOST', aliases: ['advertised.host'] },
  ),
  int(
    'cores',
    1,
    'Processor cores that the node uses. Each runs an event loop with a share of the partitions, and is a broker for clients with ports of its own: kafka.port + 3000, + 3010 and so on.',
    { min: 1, max: 64, importance: 'medium', placeholder: 'N' },
  ),
  boolean(
    'container',
    false,
    'Set by the container image: the KAFKA_ variables of the images of Apache, Confluent and Bitnami are settings, and data is in their volume or in /data.',
  ),
  string(
    'seed.file',
    null,
    'A file with topics, schemas, users and more, which is applied at each start like chronik apply, before clients are served. In a cluster, the node with the lowest id applies it.',
    { placeholder: 'FILE', aliases: ['seed'] },
  ),
  string(
    'create.topics',
    null,
    'Topics that are added to the seed, as NAME[:PARTITIONS[:REPLICAS[:compact]]] with commas between them.',
    { placeholder: 'TOPICS' },
  ),
  int('advertised.port', null, 'Port that clients connect to, if it is not kafka.port.', {
    ...port,
    min: 1,
  }),
  string('data.dir', './data', 'Folder for all data of the server. Created if it is missing.', {
    importance: 'high',
    placeholder: 'FOLDER',
  }),
  int(
    'metrics.port',
    null,
    'Port of /metrics and /health; -1: neither is served. If not set: kafka.port + 1000.',
    port,
  ),
  password(
    'metrics.token',
    null,
    'Bearer token for /metrics (authorization.credentials in Prometheus). If set, /metrics needs a login even if Kafka clients do not.',
  ),
  int(
    'search.port',
    null,
    'Port of the console, search, SQL and the schema registry; -1: none. If not set: kafka.port + 2000.',
    port,
  ),
  long(
    'search.disk.bytes',
    -1,
    'Disk space for the search indexes and vectors of this node, which never take more than half of the disk; -1: no other limit. Beyond it, the oldest records leave the index, or stay only in the object store if their topic is tiered.',
    { min: -1 },
  ),
  int('postgres.port', -1, 'Port for SQL in PostgreSQL’s protocol, such as 5432; -1: none.', port),
  string('log.level', 'info', 'Lowest level that is logged.', {
    choices: ['trace', 'debug', 'info', 'warn', 'error', 'fatal', 'silent'],
    choiceAliases: { warning: 'warn', off: 'silent' },
    placeholder: 'LEVEL',
  }),
  string(
    'log.format',
    'auto',
    'Format of log lines: json, pretty (for people), or auto (pretty on a terminal, json otherwise).',
    {
      choices: ['auto', 'json', 'pretty'],
      placeholder: 'FORMAT',
    },
  ),
  string(
    'config',
    null,
    'Configuration file: TOML, or Kafka\u2019s server.properties. Flags and environment variables override it.',
    {
      placeholder: 'FILE',
      aliases: ['config.file'],
    },
  ),
  boolean(
    'wal.sync.enable',
    true,
    'Sync the write-ahead log before records are acknowledged. Without it, a power loss may lose records.',
    {
      importance: 'high',
    },
  ),
  long(
    'disk.reserve.bytes',
    -1,
    'Free disk space below which producers are refused, so that offsets, metadata, deletions and restarts keep working. -1: 256 MiB, or a tenth of the disk if that is less. 0: no reserve.',
    { min: -1, update: 'cluster-wide' },
  ),
  long(
    'log.scrub.interval.ms',
    86_400_000,
    'How often each segment is checked for damage in the background, at up to 16 MiB/s for each event loop.',
    { min: 1_000, update: 'cluster-wide' },
  ),
  string(
    'wal.dir',
    null,
    'Folder for the write-ahead log, on a disk of its own. It holds the newest records, so it is as important as the data folder. After a change, the next start moves the log. If not set: the data folder.',
    { placeholder: 'FOLDER' },
  ),
  long(
    'wal.bytes',
    268_435_456,
    'Maximum size of the write-ahead log. Segments are written before it is full, so that its files can be reused.',
    {
      min: 16_777_216,
    },
  ),
  int('wal.file.bytes', 16_777_216, 'Size of one file of the write-ahead log. Files are preallocated and reused.', {
    min: 1_048_576,
    max: 1_073_741_824,
  }),
  long(
    'memory.limit.bytes',
    -1,
    'Memory for all processes of the node. Below 4 GiB, the defaults of buffers, search, SQL and Iceberg tables shrink with it; -1: they do not. If not set, chronik-server takes the limit of its container, or the memory of a machine below 4 GiB.',
    { min: -1 },
  ),
  long(
    'memory.tail.bytes',
    67_108_864,
    'Memory for the newest records of all partitions, from which consumers and replicas are served. Producers wait while it is full of records that are not in segments yet, or not on a replica that keeps up. Each batch counts 200 bytes more.',
    {
      min: 1_048_576,
    },
  ),
  int(
    'connection.inflight.requests.max',
    128,
    'Unanswered requests of a connection, above which no more are read from it.',
    {
      min: 1,
      max: 10_000,
    },
  ),
  long(
    'connection.inflight.bytes.max',
    16_777_216,
    'Bytes of unanswered requests of a connection, above which no more are read from it. A single larger request is accepted.',
    {
      min: 65_536,
    },
  ),
];

/** Settings for the cluster and for Raft, Chronik's own and Kafka's. */
export const clusterSettings: readonly Setting[] = [
  boolean(
    'cluster.enabled',
    false,
    'Run as a member of the cluster in cluster.peers, also with the command standalone.',
    {
      importance: 'high',
    },
  ),
  list(
    'cluster.peers',
    '',
    'All members as id@host:kafkaPort:raftPort. Without ids, node ids are the positions, counted from 1.',
    { importance: 'high', placeholder: 'PEERS' },
  ),
  boolean(
    'raft',
    false,
    'Show the Raft metrics on a standalone server, whose partitions are Raft groups of one member.',
    {
      importance: 'low',
    },
  ),
  string(
    'raft.addr',
    null,
    'Address and port to listen on for the other nodes. Default: the port in the peers, or 5001.',
    {
      placeholder: 'HOST:PORT',
      aliases: ['cluster.raft.addr', 'raft.address'],
    },
  ),
  int('raft.port', null, 'Port to listen on for the other nodes, if it is neither in raft.addr nor in cluster.peers.', {
    min: 1,
    max: 65_535,
    placeholder: 'PORT',
    importance: 'low',
  }),
  list('raft.peers', '', 'The other members as id@host:raftPort, or id@host:raftPort:kafkaPort.', {
    placeholder: 'PEERS',
    aliases: ['peers'],
  }),
  boolean(
    'bootstrap',
    false,
    'Create a cluster of this node alone, which others can join later. Not needed if several members are configured.',
    {
      aliases: ['cluster.bootstrap'],
    },
  ),
  int(
    'raft.heartbeat.interval.ms',
    100,
    'Interval at which leaders send heartbeats when there is nothing else to send. Also the tick of all Raft groups.',
    { min: 10, max: 10_000 },
  ),
  int(
    'raft.election.timeout.ms',
    600,
    'A follower that hears no leader for this long, or up to twice as long at random, starts an election. A leader whose process has died is replaced sooner.',
    { min: 50, max: 60_000 },
  ),
  long(
    'replica.lag.time.max.ms',
    10_000,
    "A replica that has not caught up with its leader for this long leaves the in-sync replicas. Shorter than Kafka's, because leaders send records without waiting for a fetch.",
    { min: 500, importance: 'high', kafkaDefault: '30000' },
  ),
  int(
    'broker.session.timeout.ms',
    3_000,
    "A node that the controller has not heard from for this long is fenced: clients are not sent to it. Shorter than Kafka's, because connections between nodes are checked all the time.",
    { min: 500, kafkaDefault: '9000' },
  ),
  int(
    'metadata.snapshot.min.events',
    1_000,
    'A snapshot replaces the events of the metadata log when there are at least this many, and three times as many as the snapshot needs.',
    { min: 100, importance: 'low' },
  ),
  boolean(
    'auto.leader.rebalance.enable',
    true,
    'Transfer leadership to the preferred leader, which is the first replica, once it has been in sync for a while.',
    { importance: 'high' },
  ),
  boolean(
    'auto.finalize.enable',
    true,
    'Raise the feature level and the data format as soon as all nodes run a new release. If false on any node, they stay until chronik cluster finalize, and every node can return to the previous release until then.',
  ),
  string(
    'balancer.enable',
    'auto',
    'Move partitions without a command: to new nodes, away from full disks, and away from nodes that stay down. auto: on, unless the cluster was created by release 0.3 or earlier.',
    { choices: ['auto', 'true', 'false'], update: 'cluster-wide', importance: 'high' },
  ),
  long('balancer.delay.ms', 60_000, 'How long a cluster must be uneven, with the same nodes, before it is balanced.', {
    min: 0,
    update: 'cluster-wide',
  }),
  long('balancer.node.away.ms', 900_000, 'The replicas of a node that is down for this long are rebuilt on others.', {
    min: 1_000,
    update: 'cluster-wide',
  }),
  long(
    'replica.move.max.bytes.per.second',
    52_428_800,
    'Highest rate at which each node copies existing records for replicas that are moved or rebuilt. New records do not count.',
    { min: 1_048_576, update: 'cluster-wide' },
  ),
  ...['leader', 'follower'].map((role) =>
    long(
      `${role}.replication.throttled.rate`,
      LONG_MAX,
      `Bytes per second for moves of the replicas in ${role}.replication.throttled.replicas, instead of replica.move.max.bytes.per.second. Rates below 65536 count as 65536.`,
      { min: 0, update: 'cluster-wide' },
    ),
  ),
  boolean('controlled.shutdown.enable', true, 'Transfer leadership to other replicas before this node stops.'),
  int('controlled.shutdown.timeout.ms', 5_000, 'Time limit for transferring leadership when the node stops.', {
    min: 0,
    max: 600_000,
  }),
  boolean('allow.follower.reads', true, 'Let consumers read committed records from the followers on this node.'),
  int(
    'follower.read.max.wait.ms',
    1_000,
    'Maximum time that a fetch from a follower waits for new committed records.',
    { min: 0 },
  ),
];
