import type { FastifyInstance } from 'fastify';
import { familyHead, labelsText, METRICS_CONTENT_TYPE, type MetricFamily, sampleText } from '../../base/index.ts';
import type { WebServices } from '../api/index.ts';
import type { SearchEngine } from '../search/index.ts';
import type { Store } from '../store/index.ts';
import type { VectorReport, VectorStore } from '../vectors/index.ts';

/** Metrics of search in Prometheus' format. The metrics of the server have a port of their own. */
export function metricsRoute(app: FastifyInstance, engine: SearchEngine, indexes: Store, vectors: VectorStore): void {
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
      const { reports } = vectors;
      const visible = await visibleTopics(
        services,
        reports.map(({ topic }) => topic),
      );
      const ofVectors = (name: string, help: string, value: (report: VectorReport) => number): string =>
        family(
          name,
          'gauge',
          help,
          reports.flatMap((each) =>
            visible.includes(each.topic) ? [[labelsText({ topic: each.topic }), value(each)] as const] : [],
          ),
        );
      const text = [
        family('chronik_search_queries_total', 'counter', 'Searches that were started.', [['', engine.startedCount]]),
        family('chronik_search_queries_running', 'gauge', 'Searches that run or wait for their turn.', [
          ['', engine.runningCount],
        ]),
        family(
          'chronik_search_index_bytes',
          'gauge',
          'Size of the index on this node.',
          perTopic((status) => status.sizeBytes),
        ),
        family(
          'chronik_search_index_lag_records',
          'gauge',
          'Records that are not in the index yet; searches scan them.',
          perTopic((status) => status.lagRecords),
        ),
        ofVectors(
          'chronik_vector_lag_records',
          'Records whose vectors this node does not have yet.',
          (each) => each.lagRecords,
        ),
        ofVectors(
          'chronik_vector_failed_records',
          'Records that have failed to get a vector.',
          (each) => each.failedRecords,
        ),
        ofVectors('chronik_vector_failing', '1 while the vectors do not advance on this node.', (each) =>
          Number(each.error !== null),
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
  const lines = samples.map(([labels, value]) => sampleText(name, labels, value));
  return familyHead({ name, help, type }) + lines.join('');
}
