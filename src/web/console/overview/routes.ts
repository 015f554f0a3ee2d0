import { setTimeout as sleep } from 'node:timers/promises';
import type { FastifyInstance } from 'fastify';
import { counted } from '../../../base/index.ts';
import { describeLinks } from '../../../client/index.ts';
import { NAMED_GROUPS_MAX, verdictOn } from '../../../diagnosis/index.ts';
import { groupListOf } from '../groups/list-groups.ts';
import { visibleTo } from '../nodes/impaired.ts';
import { type ClusterSnapshot, contentsOf, countOf, figuresOf, snapshotsOf } from '../snapshot/index.ts';

const tags = ['node'];
const DETAILS_MS_MAX = 2_000;

/** Gives up on a slow or failed request, so that the overview works while coordinators or leaders do not respond. */
function ifQuick<Answer>(asked: Promise<Answer>): Promise<Answer | undefined> {
  return Promise.race([asked, sleep(DETAILS_MS_MAX, undefined, { ref: false })]).catch(() => undefined);
}

/** Routes for the console's overview page. */
export function overviewRoutes(app: FastifyInstance): void {
  app.get(
    '/_api/history',
    { schema: { tags, summary: 'The last hour of the key figures of every node, one value for ten seconds' } },
    async ({ services }) => ({ nodes: await services.node.ask('history', null) }),
  );

  app.get(
    '/_api/overview',
    { schema: { tags, summary: 'The cluster in figures, and what is wrong' } },
    async ({ services }) => {
      const [cluster, histories, snapshot, stopped, links, tables, vectors, closed] = await Promise.all([
        services.node.ask('clusterStatus', null),
        services.node.ask('history', null),
        snapshotsOf(services).latest(),
        ifQuick(groupListOf(services).page({ problems: true, offset: 0, limit: NAMED_GROUPS_MAX })),
        ifQuick(describeLinks(services.kafka, null)),
        services.node.ask('icebergTroubles', null),
        services.node.ask('vectorTroubles', null),
        services.node.ask('closedTopics', null),
      ]);
      const { alerts = [] } = services.node.facts;
      const evidence = {
        cluster,
        disks: snapshot.brokers,
        loads: histories,
        alerts,
        links,
        tables,
        vectors,
        closed,
        groups: stopped,
      };
      return {
        clusterId: cluster.clusterId,
        nodeId: services.node.facts.nodeId,
        release: cluster.members.find(({ nodeId }) => nodeId === services.node.facts.nodeId)?.release ?? null,
        controllerId: cluster.controllerId,
        nodes: cluster.members.length,
        nodesUp: cluster.members.filter(({ state }) => state === 'up').length,
        reassignments: cluster.reassignments.length,
        ...topicTotals(snapshot),
        /** Where clients connect. */
        bootstrap: snapshot.brokers
          .map(({ host, port }) => `${host.includes(':') ? `[${host}]` : host}:${port}`)
          .slice(0, 3),
        postgresPort: services.node.facts.postgresPort ?? null,
        problems: verdictOn(evidence, visibleTo(services, snapshot)).problems,
        /** The checks that failed or took too long. The cluster is healthy only without these and without problems. */
        unchecked: [
          ...(links === undefined ? ['links'] : []),
          ...(stopped === undefined ? ['groups'] : []),
          ...(stopped?.unchecked ? [counted(stopped.unchecked, 'group')] : []),
          ...snapshot.silent.groups.map((nodeId) => `the groups of node ${nodeId}`),
          ...(snapshot.groupsGap !== undefined && snapshot.silent.groups.length === 0
            ? ['the groups without a coordinator']
            : []),
          ...snapshot.silent.disks.map((nodeId) => `the disk of node ${nodeId}`),
        ],
      };
    },
  );
}

/** Excludes internal topics. */
function topicTotals(snapshot: ClusterSnapshot) {
  const topics = [...snapshot.topics.values()].filter(({ isInternal }) => !isInternal);
  const sum = (value: (topic: (typeof topics)[number]) => number): number =>
    topics.reduce((total, topic) => total + value(topic), 0);
  const { records, sizeBytes } = contentsOf(topics);
  const isTiered = topics.some(({ remoteSizeBytes }) => remoteSizeBytes !== null);
  return {
    topics: topics.length,
    partitions: sum(({ partitions }) => partitions.length),
    ...figuresOf({
      records,
      /** Counts one replica of each partition. */
      sizeBytes,
      /** Size in the object store, which all replicas share; null without a store. */
      remoteSizeBytes: {
        value: isTiered ? sum(({ remoteSizeBytes }) => remoteSizeBytes ?? 0) : null,
        isComplete: !isTiered || sizeBytes.isComplete,
      },
      groups: countOf(snapshot.groups.size, snapshot.groupsGap === undefined),
    }),
  };
}
