import { ResourceType } from '../../../../src/config/index.ts';
import { incrementalAlterConfigsApi } from '../../../../src/protocol/generated/incremental-alter-configs.ts';
import { metadataApi } from '../../../../src/protocol/generated/metadata.ts';
import { streamsGroupHeartbeatApi } from '../../../../src/protocol/generated/streams-group-heartbeat.ts';
import {
  ErrorCode,
  type StreamsGroupHeartbeatRequestTopologyInput,
  type StreamsGroupHeartbeatResponse,
  type StreamsGroupHeartbeatResponseTaskIds,
} from '../../../../src/protocol/index.ts';
import { type Action, type Client, perClient } from '../client.ts';
import { eventually } from '../connections.ts';
import { metadataApplied, topicServed } from '../propagation.ts';
import { REBALANCE_TIMEOUT_MS } from './groups.ts';

type Topology = StreamsGroupHeartbeatRequestTopologyInput;
type Tasks = Record<'activeTasks' | 'standbyTasks' | 'warmupTasks', readonly StreamsGroupHeartbeatResponseTaskIds[]>;

const SLOTS = ['streams 0', 'streams 1', 'streams 2'];
const NO_TASKS: Tasks = { activeTasks: [], standbyTasks: [], warmupTasks: [] };
const MISSING_INTERNAL_TOPICS = 3;
/** Enough to notice a change, revoke tasks, confirm that, and assign them, first active and then standby tasks. */
const ROUNDS = 5;
const stateOf = perClient(() => ({ topology: undefined as Topology | undefined, tasks: new Map<string, Tasks>() }));

function drawTopology(client: Client): Topology {
  const internal = (name: string, partitions: number) => ({
    name: client.name(name),
    partitions,
    replicationFactor: 0,
    topicConfigs: [],
  });
  const empty = {
    sourceTopics: [],
    sourceTopicRegex: [],
    stateChangelogTopics: [],
    repartitionSinkTopics: [],
    repartitionSourceTopics: [],
    copartitionGroups: [],
  };
  const sourceTopics = (client.chance(75) ? ['a'] : ['a', 'b']).map((name) => client.name(name));
  const copartitioned = { sourceTopics: [...sourceTopics.keys()], sourceTopicRegex: [], repartitionSourceTopics: [] };
  const first = {
    ...empty,
    subtopologyId: '0',
    sourceTopics: client.mostly(sourceTopics, [...sourceTopics, '__consumer_offsets'], [...sourceTopics, 'not valid']),
    stateChangelogTopics: client.chance(60) ? [internal('changelog', client.mostly(0, 2))] : [],
    copartitionGroups: client.chance(50) ? [copartitioned] : [],
  };
  if (client.chance(50)) return { epoch: 0, subtopologies: [first] };
  const second = {
    ...empty,
    subtopologyId: '1',
    repartitionSourceTopics: [internal('repartition', client.random.pick([0, 3]))],
  };
  return { epoch: 0, subtopologies: [{ ...first, repartitionSinkTopics: [client.name('repartition')] }, second] };
}

function heartbeatOf(client: Client, slot: string) {
  const memberEpoch = client.members.get(slot)?.epoch ?? 0;
  const tasks = stateOf(client).tasks.get(slot) ?? NO_TASKS;
  return { groupId: client.name('streams'), memberId: slot, memberEpoch, endpointInformationEpoch: 0, ...tasks };
}

function accept(client: Client, slot: string, answer: StreamsGroupHeartbeatResponse): void {
  const { errorCode, memberEpoch: epoch, activeTasks, standbyTasks, warmupTasks } = answer;
  if (errorCode !== ErrorCode.NONE) return;
  // What a former epoch may do depends on the tasks that the assignor has chosen, so none is drawn.
  if (epoch >= 0) client.members.set(slot, { memberId: slot, instanceId: null, epoch, formerEpoch: epoch });
  else client.members.delete(slot);
  if (activeTasks !== null)
    stateOf(client).tasks.set(slot, { activeTasks, standbyTasks: standbyTasks ?? [], warmupTasks: warmupTasks ?? [] });
}

/** Lets the group become stable, and compares what does not depend on the assignor's choice. */
async function stabilize(client: Client): Promise<void> {
  const slots = SLOTS.filter((slot) => client.members.has(slot));
  const answers = new Map<string, Pick<StreamsGroupHeartbeatResponse, 'errorCode' | 'status'>>();
  const round = async (): Promise<boolean> => {
    for (const slot of slots) {
      const answer = await client.quietly(streamsGroupHeartbeatApi, heartbeatOf(client, slot), {
        group: client.name('streams'),
      });
      accept(client, slot, answer);
      answers.set(slot, { errorCode: answer.errorCode, status: answer.status });
    }
    return ![...answers.values()].some(({ status }) =>
      status?.some(({ statusCode }) => statusCode === MISSING_INTERNAL_TOPICS),
    );
  };
  await eventually(round);
  for (let count = 0; count < ROUNDS; count++) await round();
  const tasksOf = (role: keyof Tasks): string[][] =>
    slots.map((slot) =>
      heartbeatOf(client, slot)[role].flatMap(({ subtopologyId, partitions }) =>
        partitions.map((each) => `${subtopologyId}_${each}`),
      ),
    );
  client.observe('StableStreamsGroup', {
    members: [...answers].map(([memberId, answer]) => ({ memberId, ...answer })),
    activeTasks: tasksOf('activeTasks').flat(),
    standbyTasks: tasksOf('standbyTasks').flat(),
    mostActiveTasks: Math.max(0, ...tasksOf('activeTasks').map(({ length }) => length)),
  });
}

/** A member of a streams group (KIP-1071) joins, stays, asks for a shutdown, or leaves. */
export const heartbeatStreams: Action = async (client) => {
  const state = stateOf(client);
  const slot = client.random.pick(SLOTS);
  const usual = heartbeatOf(client, slot);
  const drawn = drawTopology(client);
  const topology = client.mostly(state.topology ?? drawn, drawn);
  // No member has an endpoint: with one, Kafka 4.4.0 answers UNKNOWN_SERVER_ERROR while a source topic is missing.
  const joining = {
    ...NO_TASKS,
    memberEpoch: 0,
    topology,
    rebalanceTimeoutMs: REBALANCE_TIMEOUT_MS,
    processId: slot,
    clientTags: [],
  };
  const intent = usual.memberEpoch === 0 ? joining : client.random.pick([{}, {}, { memberEpoch: -1 }, joining]);
  if (intent === joining && topology !== (state.topology ?? topology))
    client.remark(
      SLOTS.some((each) => each !== slot && client.members.has(each))
        ? 'other topology'
        : 'alone with another topology',
    );
  const deviation = client.mostly<object>(
    {},
    { memberEpoch: 1_000 },
    { standbyTasks: null },
    { topology: null },
    { rackId: '' },
    { shutdownApplication: true },
  );
  if (Object.keys(deviation).length > 0 && !('shutdownApplication' in deviation)) client.remark('malformed');
  if (intent === joining && 'shutdownApplication' in deviation) client.remark('joins with a shutdown');
  if (intent === joining && topology.subtopologies[0]!.stateChangelogTopics.some(({ partitions }) => partitions > 0))
    client.remark('malformed');
  const answer = await client.ask(
    streamsGroupHeartbeatApi,
    client.version(streamsGroupHeartbeatApi),
    { ...usual, ...intent, ...deviation },
    {
      to: { group: usual.groupId },
      view: (whole) => ({ ...whole, ...NO_TASKS, partitionsByUserEndpoint: undefined }),
    },
  );
  accept(client, slot, answer);
  if (intent === joining && answer.errorCode === ErrorCode.NONE) state.topology = topology;
  await stabilize(client);
};

export const setStandbyReplicas: Action = async (client) => {
  const configs = [{ name: 'streams.num.standby.replicas', configOperation: 0, value: `${client.random.below(3)}` }];
  const resources = [{ resourceType: ResourceType.Group, resourceName: client.name('streams'), configs }];
  await client.ask(incrementalAlterConfigsApi, 1, { resources, validateOnly: false });
  await metadataApplied(client);
  await stabilize(client);
};

export const describeInternalTopic: Action = async (client) => {
  const name = client.name(client.random.pick(['changelog', 'repartition']));
  await topicServed(client, name);
  await client.ask(metadataApi, metadataApi.maxVersion, { topics: [{ name }] });
};
