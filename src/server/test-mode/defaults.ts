import { protocolMap } from '../../config/index.ts';
import type { Seed } from '../../seed/index.ts';
import type { ChronikOptions } from '../options.ts';
import { HOST } from './port-pool.ts';

const HEARTBEAT_MS = 200;

/** The settings that the test mode changes, unless the user sets them. `count`: of nodes; undefined if standalone. */
export function testSettings(
  seed: Seed,
  count: number | undefined,
  options: ChronikOptions,
  hasKafkaLimits: boolean,
): Record<string, string | number | boolean> {
  const nodes = count ?? 1;
  const heartbeats = ['consumer', 'share', 'streams'].flatMap((type) => [
    [`group.${type}.heartbeat.interval.ms`, HEARTBEAT_MS],
    ...(hasKafkaLimits ? [] : [[`group.${type}.min.heartbeat.interval.ms`, 1]]),
  ]);
  const given = new Map([
    ...seed.settings.map(({ name, value }) => [name, value] as const),
    ...Object.entries(options.settings ?? {}),
  ]);
  const protocols = protocolMap(String(given.get('listener.security.protocol.map') ?? ''));
  const hasNodeCertificates = given.has('secure') || protocols.get('CONTROLLER') === 'SSL';
  return {
    ...Object.fromEntries(heartbeats),
    'group.streams.initial.rebalance.delay.ms': 0,
    ...(!hasKafkaLimits && { 'group.min.session.timeout.ms': 0 }),
    'offsets.topic.num.partitions': nodes,
    'transaction.state.log.num.partitions': nodes,
    'share.coordinator.state.topic.num.partitions': nodes,
    // A leader stays where the test has moved it.
    'auto.leader.rebalance.enable': false,
    // Without sessions, every Fetch request names its partitions, so that fault rules can match them.
    'max.incremental.fetch.session.cache.slots': 0,
    ...(typeof options.storage !== 'object' && {
      'wal.sync.enable': false,
      'wal.file.bytes': 1 << 20,
      'wal.bytes': 16 << 20,
    }),
    ...(seed.users.length > 0 &&
      !given.has('listeners') &&
      !given.has('secure') && {
        listeners: `SASL_PLAINTEXT://${options.host ?? HOST}:0`,
        'sasl.enabled.mechanisms': 'PLAIN,SCRAM-SHA-256,SCRAM-SHA-512',
      }),
    // The test routes control every node without a login, on the same address.
    ...(count !== undefined && !hasNodeCertificates && { 'raft.ssl.optional': true }),
    ...(seed.acls.length > 0 && {
      'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
    }),
  };
}
