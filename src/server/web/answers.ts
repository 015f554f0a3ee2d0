import { clusterFacts } from '../../admin/index.ts';
import type { NodeRequests } from '../../api/index.ts';
import type { AuditLog } from '../../audit/index.ts';
import type { ClusterAdmin } from '../../cluster/index.ts';
import { analyzerName, isRestoring, isSearchable, type LiveConfig, timeFieldsOf } from '../../config/index.ts';
import type { LogManager } from '../../log/index.ts';
import { LINK_SOURCE, type MetadataView, reservedNames } from '../../metadata/index.ts';
import type { ClusterHistory } from '../history/cluster-history.ts';
import type { IcebergTables } from '../node/iceberg-tables.ts';
import type { Tiering } from '../node/tiering.ts';
import type { QueryAnswers } from '../queries/query-answers.ts';
import type { ClusterQuestions } from './cluster-questions.ts';
import { ownSearchable } from './own-searchable.ts';
import type { WebAnswers } from './process.ts';
import { relay } from './relay.ts';
import type { SearchableTopics } from './searchable-topics.ts';
import type { SessionAnswers } from './sessions.ts';
import type { SetupAnswers } from './setups.ts';
import { allowedOperations } from './user-operations.ts';

/** What the web process can ask the node for. */
export interface WebSources {
  /** Why the node does not serve clients, in a sentence; undefined if it does. */
  readonly notReady: () => string | undefined;
  readonly admin: Pick<ClusterAdmin, 'status'>;
  readonly nodes: Pick<ClusterQuestions, 'all' | 'ownLoops' | 'ask' | 'isOwn' | 'nodeOf'>;
  readonly searchable: Pick<SearchableTopics, 'vectorTopics' | 'vectorTroubles'>;
  readonly logs: Pick<LogManager, 'logs'>;
  readonly metadata: Pick<MetadataView, 'topic' | 'topics' | 'featureLevelsKnown' | 'dynamicConfigs'>;
  readonly config: LiveConfig;
  readonly requests: NodeRequests;
  readonly audit: Pick<AuditLog, 'record' | 'stored'>;
  readonly iceberg: IcebergTables;
  readonly tiering: Pick<Tiering, 'turnFor' | 'count'> | undefined;
  /** Undefined if this node serves no console. */
  readonly history: () => ClusterHistory | undefined;
}

/** The topics that a restore keeps from clients, and those that it has yet to create. */
function closedTopics(metadata: Pick<MetadataView, 'topic' | 'topics' | 'dynamicConfigs'>) {
  return [
    ...metadata.topics().flatMap(({ name, configs }) => (isRestoring(configs) ? { topic: name } : [])),
    ...reservedNames(metadata).flatMap((topic) => (metadata.topic(topic) ? [] : { topic, isReserved: true })),
  ];
}

function fileAnswers(
  nodes: WebSources['nodes'],
  metadata: WebSources['metadata'],
): Pick<WebAnswers, 'leaderParts' | 'ledParts' | 'partChunk' | 'partRange' | 'vectorChunk'> {
  return {
    async ledParts({ topic, topicId, partitions }) {
      const wanted = Map.groupBy(partitions, (each) => metadata.topic(topic)?.partitions[each]?.leaderId ?? -1);
      const ofLeader = async ([leaderId, numbers]: [number, number[]]) => {
        const all = leaderId < 0 ? undefined : await nodes.ask(leaderId, 'ledPartitions', topic);
        const own = all?.answer.filter((each) => each.topicId === topicId && numbers.includes(each.partition));
        const nodeId = nodes.nodeOf(leaderId);
        const listed = (own ?? []).map(async (led) => {
          const files = await nodes.ask(nodeId, 'partFiles', `${topicId}-${led.partition}`);
          return { nodeId, led, names: files?.answer ?? [] };
        });
        return Promise.all(listed);
      };
      return (await Promise.all(Array.from(wanted, ofLeader))).flat();
    },
    async leaderParts({ leaderId, topic, partition, folder }) {
      const nodeId = nodes.nodeOf(leaderId);
      const [log, files] = await Promise.all([
        nodes.ask(leaderId, 'copyableRevision', { topic, partition }),
        nodes.ask(nodeId, 'partFiles', folder),
      ]);
      return log?.answer == null || files === undefined ? null : { nodeId, revision: log.answer, names: files.answer };
    },
    partRange: async ({ nodeId, ...chunk }) => (await nodes.ask(nodeId, 'partChunk', chunk)) ?? null,
    vectorChunk: async ({ nodeId, ...chunk }) => (await nodes.ask(nodeId, 'vectorChunk', chunk))?.answer ?? null,
    partChunk: async ({ nodeId, ...chunk }) => (await nodes.ask(nodeId, 'partChunk', chunk))?.answer ?? null,
  };
}

function storeAnswers(tiering: WebSources['tiering']): Pick<WebAnswers, 'storeTurn' | 'storeTraffic'> {
  return {
    storeTurn: async (request) => (await tiering?.turnFor(request)) ?? null,
    storeTraffic(all) {
      for (const traffic of all) tiering?.count(traffic);
      return null;
    },
  };
}

/** Creates the handlers for the requests of the web process. */
export function webAnswers({
  notReady,
  admin,
  nodes,
  searchable,
  logs,
  metadata,
  config,
  requests,
  audit,
  iceberg,
  tiering,
  history,
}: WebSources): Omit<
  WebAnswers,
  keyof QueryAnswers | keyof SessionAnswers | keyof SetupAnswers | 'searchNodes' | 'peerRead'
> {
  const icebergReports = async () => (await nodes.all('icebergReports', null)).flatMap(({ answer }) => answer);
  return {
    health: () => ({ notReady: notReady() ?? null }),
    mayChangeCluster: () => true,
    permissions: (resources) => ({
      principal: 'User:ANONYMOUS',
      operations: resources.map((resource) => allowedOperations(() => true, resource)),
    }),
    linksOfTopics: (topics) =>
      topics.flatMap((topic) => {
        const link = metadata.topic(topic)?.configs.get(LINK_SOURCE)?.split(':')[0];
        return link === undefined ? [] : [[topic, link] as const];
      }),
    clusterStatus: async () => clusterFacts(await admin.status(), metadata.featureLevelsKnown.max),
    history: () => history()?.read() ?? [],
    commitTimes: async (group) => (await nodes.all('commitTimes', group)).flatMap(({ answer }) => answer),
    groupJoins: async (group) => (await nodes.all('groupJoins', group)).flatMap(({ answer }) => answer),
    emptiedGroups: async (which) => (await nodes.all('emptiedGroups', which)).flatMap(({ answer }) => answer),
    lagSamples: async (group) => (await nodes.all('lagSamples', group)).flatMap(({ answer }) => answer),
    shareDeliveries: async (group) => (await nodes.all('shareDeliveries', group)).flatMap(({ answer }) => answer),
    copyStates: async (topic) => (await nodes.all('copyStates', topic)).flatMap(({ answer }) => answer),
    searchable: (topics) => ownSearchable(topics, metadata, nodes),
    ...fileAnswers(nodes, metadata),
    ...storeAnswers(tiering),
    analyzer: (topic) => analyzerName(metadata.topic(topic)?.configs ?? new Map()),
    timeFields: (topic) => timeFieldsOf(metadata.topic(topic)?.configs ?? new Map()),
    unsearchableTopics: (topics) =>
      topics.filter((name) => {
        const topic = metadata.topic(name);
        return topic !== undefined && !topic.internal && !isSearchable(topic.configs, config);
      }),
    async recordChanges({ actor, changes }) {
      for (const change of changes) audit.record(change, actor);
      return audit.stored().then(() => null);
    },
    closedTopics: () => closedTopics(metadata),
    vectorTopics: (topic) => searchable.vectorTopics(topic),
    vectorPeers: async (which) =>
      (await nodes.all('vectorPeer', which)).map(({ nodeId, answer }) => ({
        ...answer,
        nodeId,
        isOwn: nodes.isOwn(nodeId),
      })),
    vectorReport: (troubles) => {
      searchable.vectorTroubles = troubles;
      return null;
    },
    async vectorTroubles() {
      const topics = new Set(searchable.vectorTopics(null).map(({ topic }) => topic));
      const all = topics.size === 0 ? [] : await nodes.all('vectorTroubles', null);
      return all.flatMap(({ answer }) => answer).filter(({ topic }) => topics.has(topic));
    },
    icebergTables: (which) => (which === 'all' ? iceberg.all() : iceberg.own()),
    icebergSwap: (change) => iceberg.swap(change),
    icebergRemove: (keys) => iceberg.remove(keys),
    icebergReport: (report) => {
      iceberg.report(report);
      return null;
    },
    icebergReports,
    icebergTroubles: () => iceberg.troubled(icebergReports),
    localReplicas: async (topicId) => (await nodes.ownLoops('localReplicas', topicId)).flatMap(({ answer }) => answer),
    relay: (request) => relay(requests, request),
    connections: async () => {
      const answers = await nodes.all('connections', null);
      return {
        total: answers.reduce((sum, { answer }) => sum + answer.total, 0),
        nodes: answers.map(({ nodeId }) => nodeId),
        connections: answers.flatMap(({ nodeId, answer }) => answer.connections.map((each) => ({ ...each, nodeId }))),
      };
    },
    clientMetrics: async (instanceId) => {
      const answers = (await nodes.all('clientMetrics', instanceId)).flatMap(({ answer }) => answer ?? []);
      if (instanceId !== null) return answers[0] ?? null;
      return { clients: answers.flatMap((answer) => (answer as { readonly clients: readonly object[] }).clients) };
    },
    flushedOffsets: (topicId) => {
      const ofTopic = [...logs.logs.values()].filter(
        ({ id, failure }) => id.topicId === topicId && failure === undefined,
      );
      return Object.fromEntries(ofTopic.map(({ id, flushedOffset }) => [id.partition, flushedOffset]));
    },
  };
}
