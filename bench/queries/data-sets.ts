// The records and queries of bench/queries.ts. Each query has its constant as `n`, so that no cache can answer it.
import avro from 'avsc';
import protobuf from 'protobufjs';

type Json = Readonly<Record<string, unknown>>;

export interface Query {
  readonly name: string;
  /** Gives the right answer, over the table `t`. */
  readonly sql: (n: number) => string;
  /** The same question as a search. Fields are named so that OpenSearch finds them too. */
  readonly search?: (n: number) => Json;
  /** The field whose values a search for hits returns. */
  readonly shown?: string;
}

export interface DataSet {
  readonly record: (id: number) => Json;
  readonly schema: { readonly schema: string; readonly schemaType: string } | undefined;
  /** The bytes after the schema's id. */
  readonly encode: (record: Json) => Uint8Array;
  readonly queries: readonly Query[];
}

let state = 1;
function below(limit: number): number {
  state = (Math.imul(state, 1_103_515_245) + 12_345) >>> 0;
  return Math.floor((state / 2 ** 32) * limit);
}

/** Small numbers are the most frequent. */
const skewed = (limit: number): number => below(1 + below(limit));
const words = (count: number): string => Array.from({ length: count }, () => `w${skewed(50_000)}`).join(' ');
const facets = (field: string, sum?: string): Json => ({
  size: 0,
  aggs: { by: { terms: { field }, ...(sum && { aggs: { sum: { sum: { field: sum } } } }) } },
});
const counted = (query: Json): Json => ({ size: 0, track_total_hits: true, query });

const STATES = ['paid', 'paid', 'paid', 'sent', 'open', 'failed'];
const order = (id: number): Json => ({
  id,
  status: STATES[below(STATES.length)],
  cents: below(100_000),
  note: words(8),
  customer: { name: `Customer ${below(200_000)}`, city: `City${skewed(300)}` },
  items: Array.from({ length: 1 + below(3) }, () => ({ sku: `SKU${below(5_000)}`, qty: 1 + below(5) })),
});
const recordOf = (name: string, fields: Json): Json => ({
  type: 'record',
  name,
  fields: Object.entries(fields).map(([field, type]) => ({ name: field, type })),
});
const ORDER = JSON.stringify(
  recordOf('Order', {
    ...{ id: 'long', status: 'string', cents: 'long', note: 'string' },
    customer: recordOf('Customer', { name: 'string', city: 'string' }),
    items: { type: 'array', items: recordOf('Item', { sku: 'string', qty: 'int' }) },
  }),
);
const ORDER_QUERIES: readonly Query[] = [
  { name: 'one value', sql: (n) => `select cents from t where id = ${7_777 + n}` },
  {
    name: 'one whole record',
    sql: (n) => `select cents from (select * from t where id = ${7_777 + n}) where _value is not null`,
  },
  {
    name: 'filter',
    sql: (n) => `select count(*), sum(cents) from t where status = 'failed' and cents > ${90_000 + n}`,
  },
  {
    name: 'group by',
    sql: (n) => `select customer.city, sum(cents) s from t where cents > ${n} group by 1 order by s desc limit 5`,
  },
  {
    name: 'nested list',
    sql: (n) =>
      `select i.sku, sum(i.qty) q from (select unnest(items) i from t where cents > ${n}) group by 1 order by q desc, 1 limit 5`,
  },
  {
    name: 'range',
    sql: (n) => `select count(*) from t where cents >= ${99_000 + n}`,
    search: (n) => counted({ range: { cents: { gte: 99_000 + n } } }),
  },
  {
    name: 'facets',
    sql: (n) => `select status, count(*), sum(cents) from t where cents > ${n} group by 1 order by 1`,
    search: (n) => ({ query: { range: { cents: { gt: n } } }, ...facets('status.keyword', 'cents') }),
  },
  {
    name: 'word and facets',
    sql: (n) => `select status, count(*) from t where customer.city = 'City${n}' group by 1 order by 1`,
    search: (n) => ({ query: { match: { 'customer.city': `City${n}` } }, ...facets('status.keyword') }),
  },
  {
    name: 'sorted by a field',
    sql: (n) => `select cents from t where cents < ${50_000 + n} order by 1 desc limit 10`,
    search: (n) => ({ query: { range: { cents: { lt: 50_000 + n } } }, sort: [{ cents: 'desc' }] }),
    shown: 'cents',
  },
  {
    name: 'rare word',
    sql: (n) => `select count(*) from t where contains(' ' || note || ' ', ' w${45_000 + n} ')`,
    search: (n) => counted({ match: { note: `w${45_000 + n}` } }),
  },
];

const FIRST_MS = Date.UTC(2026, 0, 1);
const LEVELS = ['info', 'info', 'info', 'info', 'debug', 'debug', 'warn', 'error'];
const line = (id: number): Json => ({
  time: new Date(FIRST_MS + id * 37 + below(500)).toISOString(),
  level: LEVELS[below(LEVELS.length)],
  service: `service${skewed(40)}`,
  millis: below(1_000_000) / 100,
  code: [200, 200, 200, 404, 500][below(5)],
  message: words(10),
  labels: { region: `region${below(4)}`, pod: `pod${below(300)}` },
});
const LINE = `syntax = "proto3"; import "google/protobuf/timestamp.proto";
message Line { google.protobuf.Timestamp time = 1; string level = 2; string service = 3; double millis = 4; int32 code = 5; string message = 6; map<string, string> labels = 7; }`;
const minute = (n: number): string => new Date(FIRST_MS + n * 60_000).toISOString();
const LINE_QUERIES: readonly Query[] = [
  {
    name: 'errors by hour',
    sql: (n) =>
      `select epoch_ms(date_trunc('hour', "time")), count(*) from t where level = 'error' and "time" >= '${minute(n)}' group by 1 order by 1`,
  },
  {
    name: 'quantiles',
    sql: (n) => `select service, quantile_disc(millis, 0.9${n}) from t group by 1 order by 1 limit 5`,
  },
  { name: 'a label', sql: (n) => `select labels['region'], count(*) from t where millis > ${n} group by 1 order by 1` },
  { name: 'like', sql: (n) => `select count(*) from t where message like '%w4500${n}%'` },
  {
    name: 'errors by hour',
    sql: (n) =>
      `select epoch_ms(date_trunc('hour', "time")), count(*) from t where level = 'error' and "time" >= '${minute(n)}' group by 1 order by 1`,
    search: (n) => ({
      size: 0,
      query: { bool: { filter: [{ term: { 'level.keyword': 'error' } }, { range: { time: { gte: minute(n) } } }] } },
      aggs: { by: { date_histogram: { field: 'time', fixed_interval: '1h' } } },
    }),
  },
  {
    name: 'newest of a service',
    sql: (n) =>
      `select strftime("time", '%Y-%m-%dT%H:%M:%S') from t where service = 'service${n}' and code = 500 order by "time" desc limit 10`,
    search: (n) => ({
      query: { query_string: { query: `service:service${n} AND code:500` } },
      sort: [{ time: 'desc' }],
    }),
    shown: 'time',
  },
];

function protobufLine(): DataSet['encode'] {
  const root = protobuf.Root.fromJSON(protobuf.common.get('google/protobuf/timestamp.proto')!);
  const type = protobuf.parse(LINE, root).root.lookupType('Line');
  return (record) => {
    const ms = Date.parse(record['time'] as string);
    const time = { seconds: Math.floor(ms / 1_000), nanos: (ms % 1_000) * 1e6 };
    return Buffer.concat([Buffer.of(0), type.encode({ ...record, time }).finish()]);
  };
}

const asJson: DataSet['encode'] = (record) => Buffer.from(JSON.stringify(record));
const orderType = avro.Type.forSchema(JSON.parse(ORDER));

export const DATA_SETS: Readonly<Record<string, DataSet>> = {
  'orders-avro': {
    record: order,
    schema: { schema: ORDER, schemaType: 'AVRO' },
    encode: (each) => orderType.toBuffer(each),
    queries: ORDER_QUERIES,
  },
  'orders-json': { record: order, schema: undefined, encode: asJson, queries: ORDER_QUERIES },
  'logs-protobuf': {
    record: line,
    schema: { schema: LINE, schemaType: 'PROTOBUF' },
    encode: protobufLine(),
    queries: LINE_QUERIES,
  },
  'logs-json': { record: line, schema: undefined, encode: asJson, queries: LINE_QUERIES },
};
