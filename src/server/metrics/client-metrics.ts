import { familyHead, labelsText, sampleText } from '../../base/index.ts';
import type { ClientTelemetry, TelemetryClient } from '../../broker/index.ts';
import type { MetricsQuery } from '../../http/index.ts';

/** Maximum number of client series in a page. Metrics that do not fit are omitted, unless requested by name. */
const SERIES_MAX = 20_000;
/** Values that are read before the generator yields, so that other work can run. */
const VALUES_AT_ONCE = 64;
const KAFKA_PREFIX = 'org.apache.kafka.';

export type Series = TelemetryClient['values'] extends { series(): Iterable<infer Each> } ? Each : never;

interface Family {
  readonly type: ReturnType<typeof typeOf>;
  /** The name that the client uses. */
  readonly metric: string;
  readonly samples: (readonly [client: TelemetryClient, series: Series])[];
  /** Number of output lines of all samples. */
  lines: number;
}

export function typeOf({ buckets, isCounter }: Series): 'counter' | 'gauge' | 'histogram' {
  if (buckets !== undefined) return 'histogram';
  return isCounter ? 'counter' : 'gauge';
}

/** How many values were observed up to each bound. */
export function cumulative({
  bounds,
  counts,
}: NonNullable<Series['buckets']>): (readonly [le: string, count: number])[] {
  let total = 0;
  return counts.map((count, index) => {
    total += count;
    return [String(bounds[index] ?? '+Inf'), total];
  });
}

/**
 * Formats client metrics for Prometheus. Names and labels come from clients, so they are sanitized and cannot be
 * mistaken for server metrics.
 */
export function* clientMetricsText(telemetry: ClientTelemetry, { names, topics }: MetricsQuery): Iterable<string> {
  if (topics.size > 0) return;
  const families = new Map<string, Family>();
  const isWanted = (name: string): boolean => names.size === 0 || names.has(name);
  let read = 0;
  let info = '';
  let clients = 0;
  // Iterate over a snapshot, because a client moves to the end with its next request.
  for (const client of [...telemetry.clients()]) {
    if (client.values.count === 0) continue;
    clients++;
    if (clients <= SERIES_MAX) info += infoText(client);
    for (const series of client.values.series()) {
      if (++read % VALUES_AT_ONCE === 0) yield '';
      const name = familyName(series.name);
      if (!isWanted(name)) continue;
      const type = typeOf(series);
      const family = families.getOrInsertComputed(name, () => ({ type, metric: series.name, samples: [], lines: 0 }));
      // If clients disagree on the metric's type, the first one wins.
      if ((family.type === 'histogram') !== (type === 'histogram')) continue;
      family.samples.push([client, series]);
      family.lines += linesOf(series);
    }
  }
  if (isWanted(INFO.name) && clients > 0) yield familyHead(INFO) + info;
  let room = names.size > 0 ? Number.POSITIVE_INFINITY : SERIES_MAX;
  let left = 0;
  for (const [name, { type, metric, samples, lines }] of [...families].sort(([a], [b]) => (a < b ? -1 : 1))) {
    if (lines > room) {
      left++;
      continue;
    }
    room -= lines;
    let text = familyHead({ name, help: `${metric} of clients.`, type });
    let written = 0;
    for (const [client, series] of samples) {
      text += seriesText(name, labelsText(labelsOf(client, series)), series);
      written += linesOf(series);
      if (written >= VALUES_AT_ONCE) {
        yield text;
        text = '';
        written = 0;
      }
    }
    yield text;
  }
  yield* ownText(telemetry, isWanted, { clients, left });
}

function linesOf({ buckets }: Series): number {
  return buckets === undefined ? 1 : buckets.counts.length + 2;
}

function seriesText(name: string, labels: string, { value, buckets }: Series): string {
  if (buckets === undefined) return sampleText(name, labels, value);
  const counts = cumulative(buckets);
  const lines = counts.map(([le, count]) => sampleText(`${name}_bucket`, `${labels},${labelsText({ le })}`, count));
  return `${lines.join('')}${sampleText(`${name}_sum`, labels, value)}${sampleText(`${name}_count`, labels, counts.at(-1)![1])}`;
}

const INFO = {
  name: 'chronik_client_info',
  help: 'Clients that send metrics; the value is always 1.',
  type: 'gauge',
} as const;

function infoText({ facts }: TelemetryClient): string {
  const labels = {
    client_id: facts.client_id,
    client_instance_id: facts.client_instance_id,
    address: facts.client_source_address,
    software: facts.client_software_name,
    version: facts.client_software_version,
  };
  return sampleText(INFO.name, labelsText(labels), 1);
}

function* ownText(
  telemetry: ClientTelemetry,
  isWanted: (name: string) => boolean,
  { clients, left }: { readonly clients: number; readonly left: number },
): Iterable<string> {
  for (const [name, type, help, value] of [
    ['chronik_client_metrics_clients', 'gauge', 'Clients whose metrics this node has.', clients],
    ['chronik_client_metrics_bytes', 'gauge', 'Memory for the metrics of clients.', telemetry.valueBytes],
    ['chronik_client_metrics_dropped_total', 'counter', 'Values left out because of a limit.', telemetry.valuesDropped],
    ['chronik_client_metrics_hidden', 'gauge', 'Metrics of clients that this page has no room for.', left],
  ] as const) {
    if (isWanted(name)) yield familyHead({ name, type, help }) + sampleText(name, '', value);
  }
}

/** `org.apache.kafka.producer.record.send.total` becomes `org_apache_kafka_producer_record_send_total`. */
function familyName(metric: string): string {
  return plain(metric.startsWith(KAFKA_PREFIX) ? metric : `client.${metric}`);
}

function labelsOf({ facts }: TelemetryClient, { attributes }: Series): Record<string, string> {
  const labels: Record<string, string> = { client_id: facts.client_id, client_instance_id: facts.client_instance_id };
  // Each label may occur once, so the first value wins. `le` is reserved for histogram buckets.
  for (const [name, value] of attributes) labels[plain(name).replace(/^(?=\d|__|$|le$)/, 'label_')] ??= value;
  return labels;
}

function plain(name: string): string {
  return name.replace(/[^a-zA-Z0-9_]/g, '_');
}
