import { NodeRequestError, type NodeRequests } from '../../api/index.ts';
import { type Logger, sleep, type Uuid, withTimeout } from '../../base/index.ts';
import type { MetadataView } from '../../metadata/index.ts';
import { listOffsetsApi } from '../../protocol/generated/list-offsets.ts';
import { ErrorCode } from '../../protocol/index.ts';
import { ask } from '../runtime/index.ts';
import type { ShareStateClient } from '../share-state/client.ts';
import { endInitialization, type Initialization, type ShareGroup } from './core/index.ts';
import type { GroupRuntime } from './group-definition.ts';
import type { PartitionsByTopic } from './records/assignment.ts';

/** The ListOffsets timestamp that requests the end offset. */
const LATEST = -1;
const LIST_OFFSETS_VERSION = 7;
const TIMEOUT_MS = 5_000;
/** How long a new member waits until its first partitions have a state, milliseconds. */
const INITIALIZATION_WAIT_MS = 3_000;
/** Pause after a failed initialization of a group, milliseconds. */
const RETRY_PAUSE_MS = 1_000;

export interface PartitionOutcome {
  readonly topicId: Uuid;
  readonly partition: number;
  readonly errorCode: number;
  readonly errorMessage: string | null;
}

interface ShareStatesOptions {
  readonly runtime: GroupRuntime;
  readonly client: ShareStateClient;
  readonly nodeRequests: NodeRequests;
  readonly metadata: MetadataView;
  readonly logger: Logger;
}

/** Starts and deletes the states of share groups in the share-state coordinator, for the groups of this node. */
export class ShareStates {
  readonly client: ShareStateClient;
  readonly #options: ShareStatesOptions;
  readonly #running = new Map<string, Promise<void>>();

  constructor(options: ShareStatesOptions) {
    this.#options = options;
    this.client = options.client;
  }

  /** Lets partitions get their states, and tells the group. A group has only one initialization at a time. */
  begin(initialization: Initialization): void {
    const { groupId } = initialization.group;
    const running = this.#initialize(initialization);
    this.#running.set(groupId, running);
    void running.finally(() => {
      if (this.#running.get(groupId) === running) this.#running.delete(groupId);
    });
  }

  /**
   * Resolves when the present initialization of a group has ended, or after a time limit; undefined if there is none.
   */
  whenInitialized(groupId: string): Promise<void> | undefined {
    const running = this.#running.get(groupId);
    if (running === undefined) return undefined;
    return withTimeout(this.#options.runtime.clock, INITIALIZATION_WAIT_MS, running, () => {});
  }

  async #initialize({ group, stateEpochs, partitions, startOffsetOf }: Initialization): Promise<void> {
    const { groupId } = group;
    const created = await forEach(partitions, (topicId, partition) =>
      this.client.initialize(
        { groupId, topicId, partition },
        { stateEpoch: stateEpochs.get(topicId)!, startOffset: startOffsetOf(topicId, partition) },
        () => group.isChangingStates,
      ),
    );
    // The state exists already, and the group continues with it.
    const outcomes = created.map((each) =>
      each.errorCode === ErrorCode.FENCED_STATE_EPOCH ? { ...each, errorCode: ErrorCode.NONE } : each,
    );
    const failure = outcomes.find(({ errorCode }) => errorCode !== ErrorCode.NONE);
    if (failure !== undefined) {
      const { runtime, logger } = this.#options;
      logger.warn({ group: groupId, ...failure }, 'a share group waits for partitions: their states cannot be created');
      // The next heartbeat of any member tries again.
      await sleep(runtime.clock, RETRY_PAUSE_MS);
    }
    await this.#end(group, outcomes);
  }

  /** Starts states at given offsets, and tells the group which of them exist now. `errorCode`: whether it knows. */
  async start(
    group: ShareGroup,
    stateEpoch: number,
    partitions: PartitionsByTopic,
    startOffsetOf: (topicId: Uuid, partition: number) => number,
  ): Promise<{ readonly errorCode: number; readonly outcomes: readonly PartitionOutcome[] }> {
    const outcomes = await forEach(partitions, (topicId, partition) => {
      const key = { groupId: group.groupId, topicId, partition };
      const startOffset = startOffsetOf(topicId, partition);
      return this.client.initialize(key, { stateEpoch, startOffset }, () => group.isChangingStates);
    });
    return { errorCode: await this.#end(group, outcomes), outcomes };
  }

  #end(group: ShareGroup, outcomes: readonly PartitionOutcome[]): Promise<number> {
    const done = new Map<Uuid, number[]>();
    for (const { topicId, partition, errorCode } of outcomes) {
      if (errorCode !== ErrorCode.NONE) continue;
      done.set(topicId, [...(done.get(topicId) ?? []), partition]);
    }
    return ask(
      this.#options.runtime,
      group.groupId,
      (errorCode) => errorCode,
      (core, reply) => endInitialization(core, group, done, reply),
    );
  }

  delete(group: ShareGroup, partitions: PartitionsByTopic): Promise<readonly PartitionOutcome[]> {
    return forEach(partitions, (topicId, partition) =>
      this.client.delete({ groupId: group.groupId, topicId, partition }, () => group.isChangingStates),
    );
  }

  /**
   * The offsets after the last records of partitions, from their leaders, by `topic/partition`. Partitions whose leader
   * does not respond are missing. With another `timestamp` of ListOffsets, the offsets there.
   */
  async endOffsets(
    wanted: readonly { readonly topic: string; readonly partition: number }[],
    timestamp = LATEST,
  ): Promise<Map<string, number>> {
    const { metadata, nodeRequests } = this.#options;
    const byLeader = new Map<number, Map<string, number[]>>();
    for (const { topic, partition } of wanted) {
      const leaderId = metadata.topic(topic)?.partitions[partition]?.leaderId ?? -1;
      if (leaderId < 0) continue;
      const topics = byLeader.get(leaderId) ?? new Map<string, number[]>();
      byLeader.set(leaderId, topics.set(topic, [...(topics.get(topic) ?? []), partition]));
    }
    const found = new Map<string, number>();
    const askLeader = async ([leaderId, topics]: [number, ReadonlyMap<string, readonly number[]>]): Promise<void> => {
      const request = {
        replicaId: -1,
        topics: [...topics].map(([name, partitions]) => ({
          name,
          partitions: partitions.map((partitionIndex) => ({ partitionIndex, timestamp })),
        })),
      };
      const answer = await nodeRequests
        .send(leaderId, listOffsetsApi, LIST_OFFSETS_VERSION, request, TIMEOUT_MS)
        .catch((error: unknown) => {
          if (!(error instanceof NodeRequestError)) throw error;
        });
      for (const { name, partitions } of answer?.topics ?? []) {
        for (const { partitionIndex, errorCode, offset } of partitions) {
          if (errorCode === ErrorCode.NONE) found.set(`${name}/${partitionIndex}`, offset);
        }
      }
    };
    await Promise.all([...byLeader].map(askLeader));
    return found;
  }
}

async function forEach(
  partitions: PartitionsByTopic,
  work: (
    topicId: Uuid,
    partition: number,
  ) => Promise<{ readonly errorCode: number; readonly errorMessage: string | null }>,
): Promise<readonly PartitionOutcome[]> {
  const all = [...partitions].flatMap(([topicId, numbers]) => numbers.map((partition) => ({ topicId, partition })));
  return Promise.all(
    all.map(async ({ topicId, partition }) => {
      const { errorCode, errorMessage } = await work(topicId, partition);
      return { topicId, partition, errorCode, errorMessage };
    }),
  );
}
