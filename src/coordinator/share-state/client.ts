import { NodeRequestError, type NodeRequests } from '../../api/index.ts';
import { backoffMs, type Clock, sleep } from '../../base/index.ts';
import type { BrokerImage } from '../../metadata/index.ts';
import { deleteShareGroupStateApi } from '../../protocol/generated/delete-share-group-state.ts';
import {
  type InitializeShareGroupStateRequestPartitionData,
  initializeShareGroupStateApi,
} from '../../protocol/generated/initialize-share-group-state.ts';
import {
  type ReadShareGroupStateResponsePartitionResult,
  readShareGroupStateApi,
} from '../../protocol/generated/read-share-group-state.ts';
import {
  type ReadShareGroupStateSummaryResponsePartitionResult,
  readShareGroupStateSummaryApi,
} from '../../protocol/generated/read-share-group-state-summary.ts';
import {
  type WriteShareGroupStateRequestPartitionData,
  writeShareGroupStateApi,
} from '../../protocol/generated/write-share-group-state.ts';
import { ErrorCode } from '../../protocol/index.ts';
import { coordinatorKey, type SharePartition } from './model.ts';
import type { Outcome } from './operations.ts';
import { type StateApi, StateRequests } from './state-requests.ts';

/** How long an operation is repeated while the coordinator moves or loads, milliseconds. */
const PATIENCE_MS = 10_000;
/** How long the coordinator may take to learn of a new topic that this node knows, milliseconds. */
const NEW_TOPIC_MS = 1_000;
const RETRY_DELAY_MS = 50;
const RETRY_DELAY_MAX_MS = 1_000;

const PASSING: ReadonlySet<number> = new Set([
  ErrorCode.NOT_COORDINATOR,
  ErrorCode.COORDINATOR_NOT_AVAILABLE,
  ErrorCode.COORDINATOR_LOAD_IN_PROGRESS,
  ErrorCode.UNKNOWN_TOPIC_OR_PARTITION,
]);

type WithoutPartition<Item> = Omit<Item, 'partition'>;

interface ClientOptions {
  /** Finds the broker that coordinates a key. */
  readonly find: (key: string) => Promise<BrokerImage | undefined>;
  readonly nodeRequests: NodeRequests;
  readonly clock: Clock;
}

/**
 * Reads and changes the states of share partitions at their coordinators, wherever these are. Each operation may be
 * repeated, because all of them can be executed twice. A request leaves only while `isWanted` returns true. They resolve
 * with an error code and never reject.
 */
export class ShareStateClient {
  readonly #options: ClientOptions;
  readonly #requests: StateRequests;

  constructor(options: ClientOptions) {
    this.#options = options;
    this.#requests = new StateRequests(options.nodeRequests);
  }

  /** Starts a state with a new state epoch. Start offset -1: the partition's leader chooses it. */
  initialize(
    key: SharePartition,
    state: WithoutPartition<InitializeShareGroupStateRequestPartitionData>,
    isWanted?: () => boolean,
  ): Promise<Outcome> {
    return this.#ask(initializeShareGroupStateApi, key, state, isWanted, NEW_TOPIC_MS);
  }

  /** Reads the state for a leader of the partition. Earlier leaders cannot write any more. */
  read(key: SharePartition, leaderEpoch: number): Promise<ReadShareGroupStateResponsePartitionResult> {
    return this.#ask(readShareGroupStateApi, key, { leaderEpoch });
  }

  /** Stores the changed batches of the partition's leader, with its start offset. */
  write(key: SharePartition, state: WithoutPartition<WriteShareGroupStateRequestPartitionData>): Promise<Outcome> {
    return this.#ask(writeShareGroupStateApi, key, state);
  }

  delete(key: SharePartition, isWanted?: () => boolean): Promise<Outcome> {
    return this.#ask(deleteShareGroupStateApi, key, {}, isWanted);
  }

  /** Reads offsets and epochs for administrators. The start offset is -1 if there is none yet. */
  summarize(key: SharePartition): Promise<ReadShareGroupStateSummaryResponsePartitionResult> {
    return this.#ask(readShareGroupStateSummaryApi, key, { leaderEpoch: -1 });
  }

  async #ask<Item extends object, Result extends Outcome>(
    api: StateApi<Item, Result>,
    key: SharePartition,
    item: WithoutPartition<Item>,
    isWanted = () => true,
    newTopicMs = 0,
  ): Promise<Result> {
    const { clock } = this.#options;
    const startMs = clock.monotonicMs();
    for (let failures = 1; ; failures++) {
      const delayMs = backoffMs(failures, RETRY_DELAY_MS, RETRY_DELAY_MAX_MS);
      const result = await this.#askOnce(api, key, { ...item, partition: key.partition } as unknown as Item, isWanted);
      const { errorCode } = result;
      const patienceMs = errorCode === ErrorCode.UNKNOWN_TOPIC_OR_PARTITION ? newTopicMs : PATIENCE_MS;
      const isOver = clock.monotonicMs() + delayMs > startMs + patienceMs;
      if (isOver || !PASSING.has(errorCode)) return result;
      await sleep(clock, delayMs);
      if (!isWanted()) return result;
    }
  }

  async #askOnce<Item, Result extends Outcome>(
    api: StateApi<Item, Result>,
    key: SharePartition,
    item: Item,
    isWanted: () => boolean,
  ): Promise<Result> {
    try {
      const broker = await this.#options.find(coordinatorKey(key));
      const result = broker && (await this.#requests.add(broker.nodeId, api, key, item, isWanted));
      if (result !== undefined) return result;
    } catch (error) {
      if (!(error instanceof NodeRequestError)) throw error;
    }
    const errorMessage = 'The coordinator of the share partition cannot be reached.';
    return { errorCode: ErrorCode.COORDINATOR_NOT_AVAILABLE, errorMessage } as Result;
  }
}
