import { resolve } from 'node:path';
import { formatAddress, type Logger } from '../../base/index.ts';
import type { Broker } from '../../broker/index.ts';
import { type ServerConfig, type ServerOptions, withListenerSettings } from '../../config/index.ts';
import { type GroupCoordinator, isDeletedGroup, measureLags } from '../../coordinator/index.ts';
import type { Controller, Metadata } from '../../metadata/index.ts';
import type { ReplicaManager } from '../../replication/index.ts';
import type { Transport } from '../../transport/index.ts';
import { hasIndexes, type NodeFacts } from '../../web/api/index.ts';
import { ClusterHistory } from '../history/cluster-history.ts';
import { LagRecorder } from '../history/lag-recorder.ts';
import { HistoryRecorder } from '../history/node-history.ts';
import type { WebPlan } from '../ports/port-plan.ts';
import { queryAnswers } from '../queries/query-answers.ts';
import type { RunnerChoice } from '../queries/runner-choice.ts';
import { type WebSources, webAnswers } from './answers.ts';
import { ClusterQuestions, type QuestionSources } from './cluster-questions.ts';
import { WebEndpoint } from './endpoint.ts';
import { peerAnswers, permittedReads } from './peer-reads.ts';
import { answerUser } from './permissions.ts';
import type { WebAnswers } from './process.ts';
import { SearchableTopics } from './searchable-topics.ts';
import { endOutdatedSessions, sessionAnswers } from './sessions.ts';
import { setupAnswers } from './setups.ts';
import { deleteUnusedIndexes } from './unused-indexes.ts';

interface Parts extends Omit<WebSources, 'history' | 'nodes' | 'searchable'>, Pick<QuestionSources, 'clock'> {
  readonly tiering: QuestionSources['tiering'] & WebSources['tiering'];
  readonly options: ServerOptions;
  readonly plan: WebPlan | undefined;
  readonly config: ServerConfig;
  readonly metadata: Metadata;
  readonly controller: Pick<Controller, 'alterConfigs' | 'catchUp'>;
  readonly runner: RunnerChoice;
  readonly partitions: ReplicaManager;
  readonly broker: Broker;
  readonly groups: GroupCoordinator;
  readonly transport: Transport | undefined;
  readonly logger: Logger;
  readonly auditLogger: () => Logger;
  /** The broker address for the web process, and how its users authenticate. */
  readonly address: () => Pick<NodeFacts, 'kafka' | 'login'>;
  readonly advertisedHost: string;
  readonly isPersistent: boolean;
  readonly metricsPort: number | undefined;
  /** See NodeFacts. */
  readonly alerts: readonly string[];
}

/** The part of the server behind console, search, SQL and the schema registry. */
export interface WebService {
  readonly port: number | undefined;
  readonly postgresPort: number | undefined;
  /** Whether the ports use TLS. */
  readonly isEncrypted: boolean;
  readonly answers: WebAnswers;
  close(): Promise<void>;
}

/**
 * Opens the web service; `listens` is false for a server without ports. Throws StartError if a configured port is in
 * use.
 */
export async function openWebService(parts: Parts, listens: boolean): Promise<WebService> {
  const { options, config, metadata, partitions, broker, transport, clock, logger } = parts;
  const { nodeId } = options;
  const dataDir = parts.isPersistent ? resolve(options.dataDir) : null;
  const searchable = new SearchableTopics(nodeId, dataDir, parts);
  let history: ClusterHistory | undefined;
  let lags: LagRecorder | undefined;
  const lagSamples = (group: string) => lags?.read(group) ?? [];
  const sources = { ...parts, dataDir, searchable, lagSamples, peerRead: permittedReads(broker, () => endpoint) };
  const nodes: ClusterQuestions = new ClusterQuestions(nodeId, sources, metadata, transport);
  const queries = openQueries(parts, nodes, () => port!);
  const answers: WebAnswers = {
    ...webAnswers({ ...parts, nodes, searchable, history: () => history }),
    ...setupAnswers(parts),
    ...peerAnswers(nodes, metadata, config),
    ...queries.answers,
  };
  const endpoint: WebEndpoint = new WebEndpoint(
    () => ({
      nodeId,
      clusterId: metadata.clusterId,
      ...parts.address(),
      advertisedHost: parts.advertisedHost,
      dataDir,
      metricsPort: parts.metricsPort ?? null,
      postgresPort: endpoint.postgresPort,
      settings: [...withListenerSettings(options.settings, config.dynamicListenerSettings())],
      alerts: parts.alerts,
    }),
    (user) => (user === undefined ? answers : answerUser(answers, broker, user, (id) => metadata.topicById(id)?.name)),
    logger,
  );
  const port: number | undefined = listens ? await endpoint.start(options, parts.plan, config) : undefined;
  // A further event loop has no port, but tells the first one what to index.
  const isAsked = port !== undefined || options.owner !== undefined;
  const forgetSearchable = isAsked ? searchable.onNeeded(() => endpoint.wake()) : () => {};
  const forgetTables = parts.iceberg.watch(port === undefined ? undefined : () => endpoint.wake());
  if (port !== undefined) queries.watch(() => endpoint.wake());
  parts.iceberg.askWriter = async (request) =>
    (await nodes.all('icebergFlush', request)).flatMap(({ answer }) => answer ?? []).at(0);
  broker.deleteTopicsThrough((...deletion) => parts.iceberg.aroundDeletion(...deletion));
  // Further event loops coordinate groups too.
  if (listens && isAsked && options.settings.get('search.port') !== '-1')
    lags = new LagRecorder({
      clock,
      logger,
      measure: (limits) => measureLags(parts.groups, partitions, limits),
      isDeleted: (group) => isDeletedGroup(parts.groups, group),
    });
  const isUnused = listens && !isAsked && dataDir !== null && hasIndexes(dataDir);
  const deletion = isUnused ? deleteUnusedIndexes(dataDir, parts.plan === undefined, parts) : undefined;
  const close = async (): Promise<void> => {
    lags?.stop();
    forgetSearchable();
    forgetTables();
    await Promise.all([endpoint.close(), queries.close(), deletion?.close()]);
  };
  const { postgresPort } = endpoint;
  if (port === undefined) return { port, postgresPort, isEncrypted: false, answers, close };
  const { login } = parts.address();
  if (login !== undefined) void endOutdatedSessions(parts, login.listener);
  const forgetSettings = restartWithCertificates(endpoint, config, login?.isEncrypted === true);
  const recorder = new HistoryRecorder({ nodeId, clock, broker: broker.metrics, partitions });
  history = new ClusterHistory(nodeId, recorder, metadata, transport);
  return {
    port,
    postgresPort,
    isEncrypted: login?.isEncrypted === true,
    answers,
    close() {
      forgetSettings();
      recorder.stop();
      return close();
    },
  };
}

/** The web process gets its settings when it starts. Returns a function that ends the watch. */
function restartWithCertificates(endpoint: WebEndpoint, config: ServerConfig, isEncrypted: boolean): () => void {
  const storeSettings = (): string => JSON.stringify([...config.dynamicListenerSettings()]);
  let known = storeSettings();
  return config.onChange(() => {
    if (isEncrypted && known !== storeSettings()) endpoint.restart();
    known = storeSettings();
  });
}

function openQueries(parts: Parts, nodes: ClusterQuestions, port: () => number): ReturnType<typeof queryAnswers> {
  const { options, config, address, advertisedHost } = parts;
  const consoleUrl = (): string =>
    config.string('console.url').replace(/\/$/, '') ||
    `${address().login?.isEncrypted ? 'https' : 'http'}://${formatAddress(advertisedHost, port())}`;
  return queryAnswers(
    { ...parts, nodeId: options.nodeId, nodes, consoleUrl, listener: () => address().login?.listener },
    sessionAnswers(parts, () => address().login!.listener),
  );
}
