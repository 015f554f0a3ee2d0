import type { Clock } from '../../base/index.ts';
import type { ClientTelemetry, TelemetryClient } from '../../broker/index.ts';
import { cumulative, type Series, typeOf } from './client-metrics.ts';

/** Maximum number of clients listed. */
const CLIENTS_MAX = 1_000;

/**
 * Builds the response of `/clients`: the clients that send metrics to this node, or one client with its metrics.
 * Undefined if there is no such client.
 */
export function clientsPage(telemetry: ClientTelemetry, clock: Clock, instanceId: string | null): object | undefined {
  const nowMs = clock.monotonicMs();
  if (instanceId !== null) {
    const client = telemetry.client(instanceId);
    if (client === undefined) return undefined;
    const metrics = [...client.values.series()].map((series) => ({
      name: series.name,
      type: typeOf(series),
      labels: Object.fromEntries(series.attributes),
      ...measured(series),
    }));
    return { ...summary(client, nowMs), attributes: Object.fromEntries(client.attributes), metrics };
  }
  const all = [...telemetry.clients()].filter(({ values }) => values.count > 0);
  return { total: all.length, clients: all.slice(-CLIENTS_MAX).map((client) => summary(client, nowMs)) };
}

function measured({ value, buckets }: Series) {
  // JSON has no form for NaN and infinity.
  if (buckets === undefined) return { value: Number.isFinite(value) ? value : String(value) };
  const counts = cumulative(buckets);
  return { value: `${counts.at(-1)![1]} values, sum ${value}`, buckets: Object.fromEntries(counts) };
}

function summary({ facts, subscription, sentMs, values }: TelemetryClient, nowMs: number) {
  return {
    instanceId: facts.client_instance_id,
    clientId: facts.client_id,
    address: facts.client_source_address,
    software: facts.client_software_name,
    version: facts.client_software_version,
    intervalMs: subscription.intervalMs,
    sentAgoMs: Math.round(nowMs - sentMs),
    metricCount: values.count,
  };
}
