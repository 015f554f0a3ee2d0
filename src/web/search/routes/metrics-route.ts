import type { FastifyInstance } from 'fastify';
import { familyHead, labelsText, METRICS_CONTENT_TYPE, type MetricFamily, sampleText } from '../../../base/index.ts';
import type { WebServices } from '../../api/index.ts';
import type { SearchEngine } from '../engine/engine.ts';
import type { SearchIndexes } from '../index/search-indexes.ts';

/** Metrics of search in Prometheus' format. The metrics of the server have a port of their own. */
export function metricsRoute(app: FastifyInstance, engine: SearchEngine, indexes: SearchIndexes): void {
  app.get(
    '/metrics',
    { schema: { tags: ['Search'], summary: 'Metrics of search and its indexes' } },
    async ({ services }, reply) => {
      const topics = (await visibleTopics(services, indexes.topics())).map((topic) => ({
        topic,
        status: indexes.statusOf(topic) ?? { sizeBytes: 0, lagRecords: 0 },
      }));
      const perTopic = (value: (status: (typeof topics)[number]['status']) => number): readonly Sample[] =>
        topics.map(({ topic, status }) => [labelsText({ topic }), value(status)]);
      const text = [
        family('search_queries_total', 'counter', 'Searches that were started.', [['', engine.startedCount]]),
        family('search_queries_running', 'gauge', 'Searches that are running.', [['', engine.runningCount]]),
        family(
          'search_index_bytes',
          'gauge',
          'Size of the index on this node.',
          perTopic((status) => status.sizeBytes),
        ),
        family(
          'search_index_lag_records',
          'gauge',
          'Records that are not in the index yet; searches scan them.',
          perTopic((status) => status.lagRecords),
        ),
      ].join('');
      return reply.type(METRICS_CONTENT_TYPE).send(text);
    },
  );
}

async function visibleTopics({ host, kafka }: WebServices, names: readonly string[]): Promise<readonly string[]> {
  if (host.facts.login === undefined || names.length === 0) return names;
  const visible = new Set((await kafka.metadata(null)).topics.map(({ name }) => name));
  return names.filter((name) => visible.has(name));
}

type Sample = readonly [labels: string, value: number];

function family(name: string, type: MetricFamily['type'], help: string, samples: readonly Sample[]): string {
  const lines = samples.map(([labels, value]) => sampleText(`chronik_${name}`, labels, value));
  return familyHead({ name: `chronik_${name}`, help, type }) + lines.join('');
}
