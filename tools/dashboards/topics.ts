import type { Dashboard } from './dashboard.ts';

const TOPIC = 'topic=~"$topic"';
const rate = (metric: string, labels = ''): string => `rate(${metric}${labels}[$__rate_interval])`;
const quantile = (share: number, api: string): string =>
  `histogram_quantile(${share}, sum by (le) (${rate('chronik_request_duration_seconds_bucket', `{api="${api}"}`)}))`;
/** Every replica reports its partition: the largest value is that of the leader. */
const written = `max by (topic, partition) (${rate('chronik_log_end_offset', `{${TOPIC}}`)})`;

/** For those who write and read topics. */
export const topicsDashboard: Dashboard = {
  uid: 'chronik-topics',
  title: 'Chronik: topics',
  description: 'Traffic, latency, lag and disk use of topics and consumer groups.',
  variables: { topic: 'label_values(chronik_log_end_offset{topic!~"__.*"}, topic)' },
  rows: {
    Traffic: [
      {
        title: 'Records written',
        help: 'Per second, by topic.',
        unit: 'ops',
        lines: [[`sum by (topic) (${written})`, '{{topic}}']],
      },
      {
        title: 'Bytes',
        help: 'Of record batches, from producers and to consumers, by topic.',
        unit: 'Bps',
        lines: [
          [`sum by (topic) (${rate('chronik_topic_bytes_in_total', `{${TOPIC}}`)})`, '{{topic}} in'],
          [`sum by (topic) (${rate('chronik_topic_bytes_out_total', `{${TOPIC}}`)})`, '{{topic}} out'],
        ],
      },
      {
        title: 'Clients',
        help: 'Open connections, by node.',
        lines: [['sum by (instance) (chronik_connections)', '{{instance}}']],
      },
    ],
    Latency: [
      {
        title: 'Time to write',
        help: 'Until a produce request is answered: with acks=all, when a majority has the records on disk.',
        unit: 's',
        lines: [
          [quantile(0.5, 'Produce'), 'half'],
          [quantile(0.99, 'Produce'), '99 of 100'],
        ],
      },
      {
        title: 'Time to read',
        help: 'Until a fetch is answered. Consumers wait for new records, so this is high where there are few.',
        unit: 's',
        lines: [
          [quantile(0.5, 'Fetch'), 'half'],
          [quantile(0.99, 'Fetch'), '99 of 100'],
        ],
      },
      {
        title: 'Failed requests',
        help: 'Errors per second, by API and error. Each partition of a request counts.',
        unit: 'ops',
        lines: [[`sum by (api, error) (${rate('chronik_response_errors_total')})`, '{{api}}: {{error}}']],
      },
    ],
    Lag: [
      {
        title: 'Lag of groups',
        help: 'Records that a group has not read yet.',
        lines: [[`sum by (group) (chronik_group_lag_records{${TOPIC}})`, '{{group}}']],
      },
      {
        title: 'Lag in time',
        help: 'How long producers needed for these records, at the present rate.',
        unit: 's',
        lines: [
          [
            `sum by (group, topic) (chronik_group_lag_records{${TOPIC}}) / on (topic) group_left sum by (topic) (${written} > 0)`,
            '{{group}}: {{topic}}',
          ],
        ],
      },
      {
        title: 'Groups',
        help: 'By state.',
        lines: [['sum by (state) (chronik_groups)', '{{state}}']],
      },
    ],
    Disk: [
      {
        title: 'Size of topics',
        help: 'One copy; the replicas need the same again.',
        unit: 'bytes',
        lines: [[`sum by (topic) (max by (topic, partition) (chronik_log_size_bytes{${TOPIC}}))`, '{{topic}}']],
      },
      {
        title: 'Size on each node',
        help: 'All logs, also internal ones.',
        unit: 'bytes',
        lines: [['sum by (instance) (chronik_log_size_bytes)', '{{instance}}']],
      },
      {
        title: 'Growth in a day',
        help: 'If it goes on like in the last hours. Retention deletes old records.',
        unit: 'bytes',
        lines: [
          [
            `sum by (topic) (max by (topic, partition) (deriv(chronik_log_size_bytes{${TOPIC}}[6h]))) * 86400`,
            '{{topic}}',
          ],
        ],
      },
    ],
  },
};
