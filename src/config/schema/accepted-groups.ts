import { accepted, type Setting } from './setting.ts';

/** Kafka's settings for groups and transactions that are accepted, but have no effect. */
export const acceptedGroupSettings: readonly Setting[] = [
  ...accepted(
    'Share groups work without it: assignments are computed at once, and the logs of coordinators are like others.',
    `
group.share.assignment.interval.ms int 1000 M C 0..
group.share.assignor.offload.enable boolean true M C -
group.share.assignors list simple M - -
group.share.max.assignment.interval.ms int 15000 M C 0..
group.share.min.assignment.interval.ms int 0 M C 0..
share.coordinator.append.linger.ms int -1 M - -1..
share.coordinator.cached.buffer.max.bytes int 1048588 M C 524288..
share.coordinator.load.buffer.size int 5242880 H - 1..
share.coordinator.state.topic.compression.codec int 0 H - -
share.coordinator.state.topic.min.isr short 2 H - 1..
share.coordinator.threads int 1 M - 1..
share.fetch.purgatory.purge.interval.requests int 1000 M - -
`,
  ),
  ...accepted(
    'Assignments of streams groups are computed at once when the group changes.',
    `
group.streams.assignment.interval.ms int 1000 M C 0..
group.streams.max.assignment.interval.ms int 15000 M C 0..
group.streams.min.assignment.interval.ms int 0 M C 0..
group.streams.assignor.offload.enable boolean true M C -
`,
  ),
  ...accepted('Streams groups have one assignor, sticky.', 'group.streams.assignors list sticky M - -'),
  ...accepted(
    'The coordinator keeps descriptions of topologies without a plug-in.',
    'group.streams.topology.description.plugin.class class ~ M - -',
  ),
  ...accepted(
    'Clients of Kafka 4.4 cannot run warm-up tasks.',
    `
group.streams.num.warmup.replicas int 2 M - 0..
group.streams.max.warmup.replicas int 20 M - 0..
`,
  ),
  ...accepted(
    'Writes of transactions are always verified, and a transaction has one phase for its client.',
    `
transaction.partition.verification.enable boolean true L C -
transaction.two.phase.commit.enable boolean false L - -
`,
  ),
  ...accepted(
    'A change of a transaction is committed when a majority of the replicas has it.',
    'transaction.state.log.min.isr int 2 H - 1..',
  ),
  ...accepted('Has no counterpart in this server.', 'transaction.state.log.load.buffer.size int 5242880 H - 1..'),
];
