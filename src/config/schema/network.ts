import { accepted, INT_MAX, int, list, long, type Setting, string } from './setting.ts';

/** Kafka's settings for the node, its listeners, connections and requests. */
export const networkSettings: readonly Setting[] = [
  int('node.id', 1, 'Id of this node, from 0 on. Each node of a cluster needs its own.', {
    min: 0,
    importance: 'high',
    placeholder: 'ID',
    aliases: ['cluster.node.id'],
  }),
  int('broker.id', 1, 'Older name of node.id.', { min: 0, importance: 'high' }),
  string(
    'broker.rack',
    null,
    'Rack or zone of this node. Replicas are spread over racks, and consumers can read from their own rack.',
  ),
  list(
    'listeners',
    'PLAINTEXT://:9092',
    'Addresses to listen on for clients, each as NAME://address:port; listener.security.protocol.map has the protocol of each name. Alternative to bind.addr and kafka.port.',
    {
      importance: 'high',
    },
  ),
  list(
    'advertised.listeners',
    null,
    'Addresses that clients connect to, as NAME://host:port for each listener. Alternative to advertised.addr.',
    {
      importance: 'high',
    },
  ),
  int(
    'socket.request.max.bytes',
    104_857_600,
    'Maximum size of a request. A connection that announces a larger one is closed.',
    {
      min: 1,
      max: INT_MAX,
      importance: 'high',
    },
  ),
  int(
    'socket.listen.backlog.size',
    1024,
    'Connections that the operating system queues until they are accepted. Enough by default for a thousand clients at once, which would otherwise try again after a second.',
    { min: 1, kafkaDefault: '50' },
  ),
  long('connections.max.idle.ms', 600_000, 'Connections without a request for this long are closed; -1: never.', {
    min: -1,
  }),
  int('max.connections', INT_MAX, 'Maximum number of connections; further ones are closed.', {
    min: 0,
    update: 'cluster-wide',
  }),
  int(
    'max.connection.creation.rate',
    INT_MAX,
    'New connections per second; further ones wait. Also for single listeners, as in listener.name.public.max.connection.creation.rate.',
    { min: 0, update: 'cluster-wide' },
  ),
  int(
    'connection.login.timeout.ms',
    30_000,
    'Clients of SSL and SASL listeners are disconnected if they take longer to encrypt and log in.',
    { min: 1 },
  ),
  int(
    'connection.login.max',
    10_000,
    'Maximum number of connections that have not logged in yet. Above it, the oldest one from the address with the most is closed.',
    { min: 1 },
  ),
  int('max.connections.per.ip', INT_MAX, 'Maximum number of connections from one address; further ones are closed.', {
    min: 0,
    update: 'cluster-wide',
  }),
  string(
    'max.connections.per.ip.overrides',
    '',
    'Other limits for single hosts, as host:count,host:count. Host names are resolved when the server starts.',
    {
      update: 'cluster-wide',
      check: (value) =>
        value === '' || value.split(',').every((item) => /^\s*.+:\d+\s*$/.test(item))
          ? undefined
          : 'a list of host:count',
    },
  ),
  ...accepted(
    'Requests are limited by size (queued.max.request.bytes) and for each connection (connection.inflight.requests.max).',
    'queued.max.requests int 500 H - 1..',
  ),
  long(
    'queued.max.request.bytes',
    134_217_728,
    'Memory for the requests of all connections, above which no more are read; -1: no limit. Limited by default, so that many clients cannot exhaust the memory.',
    { min: -1, kafkaDefault: '-1' },
  ),
  int(
    'max.request.partition.size.limit',
    2000,
    'Maximum number of partitions in a response to DescribeTopicPartitions.',
    {
      min: 1,
    },
  ),
  int(
    'request.timeout.ms',
    30_000,
    "Time limit for the server's own writes, after which a request fails with REQUEST_TIMED_OUT.",
    {
      min: 1,
      importance: 'high',
    },
  ),
  int(
    'fetch.max.bytes',
    57_671_680,
    'Maximum size of the records in a response to Fetch. A single larger batch is still sent.',
    {
      min: 1024,
    },
  ),
  int(
    'telemetry.max.bytes',
    1_048_576,
    'Maximum compressed size of the metrics that a client sends at once (KIP-714).',
    { min: 1, importance: 'low' },
  ),
  int('max.incremental.fetch.session.cache.slots', 1000, 'Maximum number of fetch sessions (KIP-227).', {
    min: 0,
  }),
];
