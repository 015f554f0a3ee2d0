import { int, type Setting, short } from './setting.ts';

/** Kafka's settings for transactions that have an effect here. */
export const transactionSettings: readonly Setting[] = [
  int('transaction.max.timeout.ms', 900_000, 'Largest transaction timeout that a producer can ask for.', {
    min: 1,
    importance: 'high',
  }),
  int(
    'transaction.abort.timed.out.transaction.cleanup.interval.ms',
    10_000,
    'Interval at which timed-out transactions are aborted.',
    { min: 1, importance: 'low' },
  ),
  int(
    'transactional.id.expiration.ms',
    604_800_000,
    'Time after which a transactional id is forgotten if no producer uses it.',
    { min: 1, importance: 'high' },
  ),
  int(
    'transaction.remove.expired.transaction.cleanup.interval.ms',
    3_600_000,
    'Interval at which expired transactional ids are removed.',
    { min: 1, importance: 'low' },
  ),
  int(
    'add.partitions.to.txn.retry.backoff.max.ms',
    100,
    'How long a transactional write waits while its coordinator moves or completes the previous transaction. After that, the client has to retry.',
    { min: 0, importance: 'high' },
  ),
  int('add.partitions.to.txn.retry.backoff.ms', 20, 'Pause between attempts while such a write waits.', {
    min: 1,
    importance: 'high',
  }),
  int(
    'transaction.state.log.num.partitions',
    50,
    'Partitions of __transaction_state. Do not change it once the topic exists.',
    { min: 1, importance: 'high' },
  ),
  short(
    'transaction.state.log.replication.factor',
    3,
    'Replicas of __transaction_state; fewer if the cluster has fewer nodes.',
    { min: 1, importance: 'high' },
  ),
  int(
    'transaction.state.log.segment.bytes',
    104_857_600,
    'Segment size of __transaction_state. Small, so that the topic is compacted soon.',
    { min: 1, importance: 'high' },
  ),
];
