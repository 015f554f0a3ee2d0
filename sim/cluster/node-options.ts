import { parseServerOptions, type ServerOptions } from '../../src/config/index.ts';
import { KAFKA_PORT } from '../client/broker-connection.ts';
import { DELIVERIES_MAX, LOCK_MS } from '../client/share-history.ts';
import { type ClusterPlan, idOfNode } from './cluster-plan.ts';
import { hostOf } from './sim-network.ts';

const RAFT_PORT = 9192;
/** Interval at which metadata and offsets are copied to the object store. */
const COPY_MS = 200;
/** Groups and transactional ids expire in the quiet days. */
const EXPIRY_CHECK_MS = 500;

/** The options of a node, or of a further event loop of `owner`. */
export function nodeOptions(plan: ClusterPlan, id: number, owner: number | undefined): ServerOptions {
  const { nodes } = plan;
  const own = hostOf(id);
  const args = ['--bind-addr', own, '--advertised-addr', own, '--kafka-port', String(KAFKA_PORT)];
  args.push('--metrics-port', '-1', '--data-dir', '/simulated');
  args.push('--node-id', String(id));
  if (nodes.nodes === 1 && (nodes.loops ?? 1) === 1) args.push('standalone');
  else {
    const ids = Array.from({ length: nodes.nodes }, (_, at) => idOfNode(nodes, at + 1));
    // A node that joins later knows itself too.
    if (!ids.includes(id)) ids.push(id);
    const peers = ids.map((peer) => `${peer}@${hostOf(peer)}:${KAFKA_PORT}:${RAFT_PORT}`);
    if (nodes.nodes === 1 && id === ids[0]) args.push('--bootstrap');
    args.push('--set', `cluster.peers=${peers.join(',')}`, 'raft-cluster');
  }
  const command = parseServerOptions(args, {}, () => '');
  if (command.kind !== 'run') throw new TypeError('these options start a server');
  const settings = new Map([...command.options.settings, ...Object.entries(settingsOf(plan, owner ?? id))]);
  return { ...command.options, settings, ...(owner === undefined ? {} : { owner }) };
}

/** The limits are lower than users', so that files, memory and timeouts reach them within a run. */
function settingsOf(plan: ClusterPlan, nodeId: number): Record<string, string> {
  const { nodes, tiering } = plan;
  const settings: Record<string, string | number | boolean> = {
    'auto.create.topics.enable': false,
    'balancer.enable': nodes.balancer === undefined ? false : 'auto',
    'default.replication.factor': nodes.replicationFactor,
    'min.insync.replicas': nodes.minInsyncReplicas,
    'offsets.topic.num.partitions': nodes.offsetsPartitions,
    'offsets.topic.replication.factor': Math.min(3, nodes.nodes),
    'transaction.state.log.num.partitions': nodes.offsetsPartitions,
    'transaction.state.log.replication.factor': Math.min(3, nodes.nodes),
    'transaction.state.log.min.isr': 1,
    'transaction.state.log.segment.bytes': nodes.segmentBytes,
    'transaction.abort.timed.out.transaction.cleanup.interval.ms': 200,
    'group.min.session.timeout.ms': 0,
    'group.consumer.min.session.timeout.ms': 1,
    'group.consumer.session.timeout.ms': plan.load.sessionTimeoutMs,
    'group.consumer.min.heartbeat.interval.ms': 1,
    'group.consumer.heartbeat.interval.ms': Math.ceil(plan.load.sessionTimeoutMs / 4),
    'group.share.delivery.count.limit': DELIVERIES_MAX,
    'group.share.record.lock.duration.ms': LOCK_MS,
    'group.share.min.record.lock.duration.ms': LOCK_MS,
    'share.coordinator.state.topic.num.partitions': nodes.offsetsPartitions,
    'share.coordinator.state.topic.replication.factor': Math.min(3, nodes.nodes),
    'share.coordinator.snapshot.update.records.per.snapshot': 20,
    'wal.file.bytes': nodes.walSlotBytes,
    'wal.bytes': nodes.walSlotBytes * nodes.walSlots,
    'memory.tail.bytes': nodes.tailBytes,
    'metadata.snapshot.min.events': nodes.metadataSnapshotEvents,
    'log.segment.bytes': tiering?.segmentBytes ?? nodes.segmentBytes,
    'log.retention.ms': plan.retention?.defaultMs ?? -1,
    'log.scrub.interval.ms': plan.seed % 2 === 0 ? 2_000 : 86_400_000,
    'log.cleaner.backoff.ms': nodes.cleanerBackoffMs,
    'offsets.topic.segment.bytes': nodes.segmentBytes,
    'log.message.timestamp.after.max.ms': Number.MAX_SAFE_INTEGER,
  };
  if (tiering !== undefined) {
    settings['remote.log.storage.system.enable'] = true;
    settings['remote.log.manager.task.interval.ms'] = tiering.taskMs;
    settings['remote.log.manager.orphan.search.interval.ms'] = tiering.searchMs;
    // The plan of a topic chooses its interval.
    settings['log.remote.copy.interval.ms'] = -1;
    settings['recovery.copy.interval.ms'] = COPY_MS;
    settings['log.retention.check.interval.ms'] = tiering.taskMs;
  }
  if (nodes.balancer !== undefined) {
    settings['balancer.delay.ms'] = nodes.balancer.delayMs;
    settings['balancer.node.away.ms'] = nodes.balancer.awayMs;
  }
  if (plan.quietDays !== undefined) {
    settings['offsets.retention.check.interval.ms'] = EXPIRY_CHECK_MS;
    settings['transaction.remove.expired.transaction.cleanup.interval.ms'] = EXPIRY_CHECK_MS;
  }
  if (nodes.racks > 0) settings['broker.rack'] = rackOf(nodeId, nodes.racks);
  if (nodes.nodes > 1) {
    settings['raft.heartbeat.interval.ms'] = nodes.heartbeatMs;
    settings['raft.election.timeout.ms'] = nodes.electionMs;
  }
  return Object.fromEntries(
    Object.entries({ ...settings, ...plan.settings }).map(([name, value]) => [name, String(value)]),
  );
}

/** The rack of a node, and of clients near it. */
export function rackOf(id: number, racks: number): string {
  return `rack ${id % racks}`;
}
