import assert from 'node:assert/strict';
import { test } from 'node:test';
import { KafkaClient, KafkaError } from '../../src/client/index.ts';
import { streamsGroupHeartbeatApi } from '../../src/protocol/generated/streams-group-heartbeat.ts';
import { ErrorCode, type StreamsGroupHeartbeatResponse } from '../../src/protocol/index.ts';
import { startTestCluster } from '../../src/server/testing.ts';
import { APP, COUNTING } from '../coordinator/support/streams-client.ts';

type TaskList = StreamsGroupHeartbeatResponse['activeTasks'];

const NO_TASKS = { activeTasks: [], standbyTasks: [], warmupTasks: [] };

/** A member of the group that sends its heartbeats to whichever node coordinates it. */
class Member {
  readonly client: KafkaClient;
  readonly memberId: string;
  epoch = 0;
  tasks: TaskList = [];

  constructor(client: KafkaClient, memberId: string) {
    this.client = client;
    this.memberId = memberId;
  }

  async heartbeat(): Promise<void> {
    const isJoining = this.epoch === 0;
    const request = {
      groupId: APP,
      memberId: this.memberId,
      memberEpoch: this.epoch,
      endpointInformationEpoch: -1,
      ...NO_TASKS,
      ...(isJoining
        ? { rebalanceTimeoutMs: 60_000, topology: COUNTING, processId: this.memberId, clientTags: [] }
        : { activeTasks: this.tasks }),
    };
    await this.client.retry(async () => {
      const coordinator = await this.client.coordinator(APP);
      const response = await coordinator.ask(streamsGroupHeartbeatApi, request);
      if (response.errorCode !== ErrorCode.NONE) throw new KafkaError(response.errorCode, response.errorMessage);
      this.epoch = response.memberEpoch;
      this.tasks = response.activeTasks ?? this.tasks;
    });
  }

  get taskNames(): string[] {
    return this.tasks!.flatMap(({ subtopologyId, partitions }) => partitions.map((at) => `${subtopologyId}_${at}`));
  }
}

test('members of a streams group keep their epochs and tasks when coordinators stop', async () => {
  const settings = { 'group.streams.initial.rebalance.delay.ms': 0 };
  await using cluster = await startTestCluster({ topics: [{ name: 'in', partitions: 4 }], settings });
  const client = new KafkaClient(
    cluster.bootstrapServers.split(',').map((address) => {
      const [host, port] = address.split(':');
      return { host: host!, port: Number(port) };
    }),
  );
  try {
    const members = [new Member(client, 'a'), new Member(client, 'b')];
    const beatAll = async () => {
      for (const member of members) await member.heartbeat();
    };
    for (let round = 0; round < 4; round++) await beatAll();
    const before = members.map(({ epoch, taskNames }) => ({ epoch, taskNames }));
    assert.deepEqual(
      before.map(({ taskNames }) => taskNames.length),
      [4, 4],
    );
    for (const nodeId of [1, 2, 3]) {
      await cluster.stopNode(nodeId);
      await beatAll();
      await cluster.startNode(nodeId);
      await beatAll();
    }
    assert.deepEqual(
      members.map(({ epoch, taskNames }) => ({ epoch, taskNames })),
      before,
    );
  } finally {
    client.close();
  }
});
