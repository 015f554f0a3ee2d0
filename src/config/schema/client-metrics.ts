import { int, list, type Setting } from './setting.ts';

/** Kafka's settings of a subscription to the metrics of clients (KIP-714). */
export const clientMetricsSettings: readonly Setting[] = [
  list('metrics', '', 'Name prefixes of the metrics that clients send; * means all.'),
  int('interval.ms', 300_000, 'Interval at which clients send their metrics.', { min: 100, max: 3_600_000 }),
  list(
    'match',
    '',
    'The clients that send them, as name=pattern. The names are client_instance_id, client_id, client_software_name, client_software_version, client_source_address and client_source_port; a pattern is a regular expression (RE2) for the whole value. Empty: all clients.',
  ),
];
