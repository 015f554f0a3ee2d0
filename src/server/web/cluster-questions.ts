import type { Clock } from '../../base/index.ts';
import type { Broker, BrokerConnection } from '../../broker/index.ts';
import type { GroupCoordinator } from '../../coordinator/index.ts';
import type { LogManager } from '../../log/index.ts';
import { type Metadata, ownerOf } from '../../metadata/index.ts';
import type { Transport } from '../../transport/index.ts';
import {
  type FileChunk,
  indexFolder,
  type LagSample,
  type NodeQuestions,
  type PeerRead,
  vectorsFolder,
  type WebMethods,
} from '../../web/api/index.ts';
import { clientsPage } from '../metrics/client-pages.ts';
import type { FlushRequest } from '../node/iceberg-flush.ts';
import type { IcebergTables } from '../node/iceberg-tables.ts';
import type { Tiering } from '../node/tiering.ts';
import type { RunnerChoice } from '../queries/runner-choice.ts';
import { DerivedFiles } from './derived-files.ts';
import type { SearchableTopics } from './searchable-topics.ts';

const METHOD = 'console-question';
const TIMEOUT_MS = 2_000;
/** Maximum number of connections listed in a node's response; `total` has the full count. */
const CONNECTIONS_MAX = 5_000;

export interface QuestionSources {
  readonly broker: Pick<Broker, 'connections' | 'shareDeliveries' | 'telemetry'>;
  readonly groups: Pick<GroupCoordinator, 'commitTimes' | 'emptiedGroups' | 'joins'>;
  readonly peerRead: WebMethods['peerRead'];
  readonly lagSamples: (group: string) => readonly LagSample[];
  readonly searchable: Pick<SearchableTopics, 'describe' | 'list' | 'led' | 'vectorTopics' | 'vectorTroubles'>;
  readonly tiering: Pick<Tiering, 'copyStates' | 'partObjects'> | undefined;
  readonly iceberg: Pick<IcebergTables, 'reports' | 'flush'>;
  readonly runner: Pick<RunnerChoice, 'isRunning' | 'reports'>;
  readonly logs: Pick<LogManager, 'logs'>;
  /** Null if the logs are in memory. */
  readonly dataDir: string | null;
  readonly clock: Clock;
}

/** What each node knows of its own clients, and of the groups and partitions that it manages. */
function nodeAnswers(sources: QuestionSources) {
  const { broker, groups, lagSamples, searchable, tiering, iceberg, logs, dataDir, clock } = sources;
  const vectors = new DerivedFiles(dataDir && vectorsFolder(dataDir));
  const parts = new DerivedFiles(dataDir && indexFolder(dataDir));
  return {
    commitTimes: (group: string) => groups.commitTimes(group),
    groupJoins: (group: string) => groups.joins.of(group),
    emptiedGroups: ({ group, afterMs }: NodeQuestions['emptiedGroups']['parameter']) =>
      groups.emptiedGroups(group, afterMs),
    lagSamples,
    shareDeliveries: (group: string) => broker.shareDeliveries(group),
    connections: (_: null) => {
      const connections: BrokerConnection[] = [];
      let total = 0;
      for (const each of broker.connections()) if (++total <= CONNECTIONS_MAX) connections.push(each);
      return { total, connections };
    },
    copyStates: async (topic: string) => (await tiering?.copyStates(topic)) ?? [],
    searchable: (topic: string | null) => searchable.list(topic),
    vectorPeer: async ({ topic, folder }: NodeQuestions['vectorPeers']['parameter']) => {
      const files = await vectors.names(folder);
      return { led: searchable.led(topic), model: searchable.vectorTopics(topic)[0]?.source?.model ?? null, files };
    },
    vectorChunk: (chunk: FileChunk) => vectors.chunk(chunk),
    peerRead: (read: PeerRead) => sources.peerRead(read),
    ledPartitions: (topic: string) => searchable.led(topic),
    partFiles: (folder: string) => parts.names(folder),
    partChunk: (chunk: FileChunk) => parts.chunk(chunk),
    copyableRevision: ({ topic, partition }: { readonly topic: string; readonly partition: number }) => {
      const own = searchable.describe(topic, partition);
      return own?.isCompacted === false ? own.revision : null;
    },
    vectorTroubles: (_: null) => searchable.vectorTroubles,
    icebergReports: (_: null) => [...iceberg.reports.values()],
    icebergFlush: (request: FlushRequest) => iceberg.flush(request),
    runsSchedules: (_: null) => sources.runner.isRunning,
    runReports: (_: null) => sources.runner.reports,
    localReplicas: (topicId: string) =>
      [...logs.logs.values()].flatMap(({ id, failure, flushedOffset }) =>
        id.topicId === topicId && failure === undefined && dataDir !== null
          ? [{ partition: id.partition, dataDir, flushedOffset }]
          : [],
      ),
    clientMetrics: (instanceId: string | null) => clientsPage(broker.telemetry, clock, instanceId) ?? null,
  };
}

type Answers = ReturnType<typeof nodeAnswers>;
type AnswerTo<Name extends keyof Answers> = Awaited<ReturnType<Answers[Name]>>;

interface Answered<Answer> {
  readonly nodeId: number;
  readonly answer: Answer;
}

/** Sends the console's requests to all nodes of the cluster, and serves such requests from other nodes. */
export class ClusterQuestions {
  readonly #nodeId: number;
  readonly #own: Answers;
  readonly #metadata: Metadata;
  readonly #transport: Transport | undefined;

  constructor(nodeId: number, sources: QuestionSources, metadata: Metadata, transport: Transport | undefined) {
    this.#nodeId = nodeId;
    this.#own = nodeAnswers(sources);
    this.#metadata = metadata;
    this.#transport = transport;
    transport?.serve(METHOD, async (_, payload) => {
      const { name, parameter } = JSON.parse(payload.toString()) as { name: keyof Answers; parameter: never };
      return Buffer.from(JSON.stringify(await this.#own[name](parameter)));
    });
  }

  /** Requests all nodes. Omits nodes that are down, or whose release does not know the request. */
  all<Name extends keyof Answers>(name: Name, parameter: Parameters<Answers[Name]>[0]) {
    return this.#askEach([...this.#metadata.state.members.keys()], name, parameter);
  }

  /** Asks only the event loops of this node. */
  ownLoops<Name extends keyof Answers>(name: Name, parameter: Parameters<Answers[Name]>[0]) {
    const own = [...this.#metadata.state.members.keys()].filter((nodeId) => this.isOwn(nodeId));
    return this.#askEach(own, name, parameter);
  }

  /** Whether an event loop belongs to this node. */
  isOwn(nodeId: number): boolean {
    return this.nodeOf(nodeId) === this.#nodeId;
  }

  /** The node to which an event loop belongs. */
  nodeOf(nodeId: number): number {
    return ownerOf(this.#metadata.state.members.get(nodeId) ?? { nodeId });
  }

  async #askEach<Name extends keyof Answers>(
    ids: number[],
    name: Name,
    parameter: Parameters<Answers[Name]>[0],
  ): Promise<readonly Answered<AnswerTo<Name>>[]> {
    const answers = await Promise.all(ids.sort((a, b) => a - b).map((nodeId) => this.ask(nodeId, name, parameter)));
    return answers.filter((answer) => answer !== undefined);
  }

  /** Undefined if the node does not respond. */
  async ask<Name extends keyof Answers>(
    nodeId: number,
    name: Name,
    parameter: Parameters<Answers[Name]>[0],
  ): Promise<Answered<AnswerTo<Name>> | undefined> {
    type Answer = AnswerTo<Name>;
    if (nodeId === this.#nodeId) return { nodeId, answer: (await this.#own[name](parameter as never)) as Answer };
    const transport = this.#transport;
    // A page that polls every few seconds must not wait for a node that is down.
    if (transport?.peer(nodeId).state !== 'up') return undefined;
    try {
      const payload = Buffer.from(JSON.stringify({ name, parameter }));
      const answer = await transport.call(nodeId, METHOD, payload, { timeoutMs: TIMEOUT_MS });
      return { nodeId, answer: JSON.parse(answer.toString()) as Answer };
    } catch {
      return undefined;
    }
  }
}
