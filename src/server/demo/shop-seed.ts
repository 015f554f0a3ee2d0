import { type Seed, seedOf } from '../../seed/index.ts';
import { ORDER_SCHEMA } from './catalog.ts';
import { PAST_ORDERS, type ShopRecord } from './shop.ts';

const MIB = 2 ** 20;
const PARTITIONS = 3;
/** Keeps a demo that runs for days from filling the disk. */
const LIMITED = { 'retention.bytes': 32 * MIB, 'segment.bytes': 8 * MIB };

const TOPICS = [
  { name: 'orders', partitions: PARTITIONS, configs: { ...LIMITED, searchable: true } },
  { name: 'logs', partitions: PARTITIONS, configs: { ...LIMITED, searchable: true, 'search.analyzer': 'logs' } },
  { name: 'tickets', partitions: 1, configs: { 'search.analyzer': 'english', 'search.fold.accents': true } },
  {
    name: 'customers',
    partitions: 1,
    configs: { 'cleanup.policy': 'compact', 'segment.bytes': 8 * MIB, searchable: true },
  },
];

const QUERIES = [
  {
    name: 'daily_revenue',
    description: 'Paid orders and their sum, for each day.',
    sql: "select _timestamp::date as day, count(*) as orders, round(sum(total), 2) as revenue\nfrom orders where status = 'paid' group by day order by day",
  },
  {
    name: 'errors',
    description: 'A service logs many errors, as payments did during its outage.',
    topics: 'logs',
    search: 'level:error',
    by: ['service'],
    above: 10,
  },
];

/** The consumer groups of `orders`. Each step takes up to `stepRecords` from each partition. */
export const GROUPS = [
  { name: 'billing', firstOffset: 0, stepMs: 1_000, stepRecords: PAST_ORDERS },
  { name: 'reports', firstOffset: Math.round((0.9 * PAST_ORDERS) / PARTITIONS), stepMs: 3_000, stepRecords: 1 },
] as const;

/** The topics, the schema, the groups and the saved queries of a shop that has opened at `openedMs`, with these records. */
export function shopSeed(history: readonly ShopRecord[], openedMs: number): Seed {
  const groups = GROUPS.map(({ name, firstOffset: offset }) => ({
    name,
    offsets: Array.from({ length: PARTITIONS }, (_, partition) => ({ topic: 'orders', partition, offset })),
  }));
  const schemas = [{ subject: 'orders-value', schema: ORDER_SCHEMA }];
  const seed = seedOf({ topics: TOPICS, schemas, groups, queries: QUERIES }, () => 'the demo', {});
  return {
    ...seed,
    topics: seed.topics.map((topic) => ({ ...topic, records: recordsOf(topic.name, history, openedMs) })),
  };
}

/** The records of one topic, in the form of a seed. */
export function recordsOf(
  name: string,
  records: readonly ShopRecord[],
  openedMs: number,
): Seed['topics'][number]['records'] {
  return records
    .filter(({ topic }) => topic === name)
    .map(({ atMs, ...record }) => ({ place: name, json: JSON.stringify({ ...record, timestamp: openedMs + atMs }) }));
}
