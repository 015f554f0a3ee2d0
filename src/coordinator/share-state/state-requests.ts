import type { NodeRequests } from '../../api/index.ts';
import type { Uuid } from '../../base/index.ts';
import type { Api } from '../../protocol/index.ts';
import type { SharePartition } from './model.ts';

/** Time limit for one request, milliseconds. */
const TIMEOUT_MS = 5_000;
/** A state has at most a few thousand batches, so a request stays far below the limit for messages between nodes. */
const PARTITIONS_MAX = 100;
/** Requests for one group and API that a node gets at a time. */
const REQUESTS_MAX = 4;

/** The layout that the five APIs have in common, for a partition's `Item` and `Result`. */
export type StateApi<Item, Result> = Api<
  unknown,
  { readonly groupId: string; readonly topics: readonly { readonly topicId: Uuid; readonly partitions: Item[] }[] },
  { readonly results: readonly { readonly topicId: Uuid; readonly partitions: readonly Result[] }[] },
  never
>;

interface Waiting<Item, Result> {
  readonly key: SharePartition;
  readonly item: Item;
  readonly isWanted: () => boolean;
  readonly resolve: (result: Result | undefined) => void;
  readonly reject: (error: unknown) => void;
}

/** The queue for one API, group and node. */
interface Queue {
  readonly waiting: Waiting<unknown, unknown>[];
  inFlight: number;
  isPlanned: boolean;
}

/**
 * Bundles requests for the partitions of one group: what is added in the same turn of the event loop leaves together,
 * and so does what waits while REQUESTS_MAX requests to a node are in flight. So the acknowledgements of many consumers
 * share requests, and those of a few need not wait for each other.
 */
export class StateRequests {
  readonly #requests: NodeRequests;
  /** Queues by node, API and group. */
  readonly #queues = new Map<string, Queue>();

  constructor(requests: NodeRequests) {
    this.#requests = requests;
  }

  /**
   * Resolves with the result for the partition, or with undefined if it is not wanted when its turn comes. Rejects with
   * NodeRequestError if the node does not respond.
   */
  add<Item, Result>(
    nodeId: number,
    api: StateApi<Item, Result>,
    key: SharePartition,
    item: Item,
    isWanted: () => boolean,
  ): Promise<Result | undefined> {
    const name = `${nodeId}/${api.apiKey}/${key.groupId}`;
    const queue = this.#queues.getOrInsertComputed(name, () => ({ waiting: [], inFlight: 0, isPlanned: false }));
    return new Promise((resolve, reject) => {
      queue.waiting.push({ key, item, isWanted, resolve, reject } as Waiting<unknown, unknown>);
      if (queue.isPlanned || queue.inFlight >= REQUESTS_MAX) return;
      queue.isPlanned = true;
      queueMicrotask(() => void this.#sendWaiting(name, queue, nodeId, api as StateApi<unknown, unknown>));
    });
  }

  async #sendWaiting(name: string, queue: Queue, nodeId: number, api: StateApi<unknown, unknown>): Promise<void> {
    queue.isPlanned = false;
    queue.inFlight++;
    while (queue.waiting.length > 0) {
      const bundle: Waiting<unknown, unknown>[] = [];
      for (const each of queue.waiting.splice(0, PARTITIONS_MAX)) {
        if (each.isWanted()) bundle.push(each);
        else each.resolve(undefined);
      }
      if (bundle.length === 0) continue;
      try {
        const answers = await this.#send(nodeId, api, bundle);
        for (const [at, { resolve }] of bundle.entries()) resolve(answers[at]);
      } catch (error) {
        for (const { reject } of bundle) reject(error);
      }
    }
    queue.inFlight--;
    if (queue.inFlight === 0 && !queue.isPlanned) this.#queues.delete(name);
  }

  /** Each partition is a topic of its own in the request, so that the results have the order of the bundle. */
  async #send(
    nodeId: number,
    api: StateApi<unknown, unknown>,
    bundle: readonly Waiting<unknown, unknown>[],
  ): Promise<unknown[]> {
    const request = {
      groupId: bundle[0]!.key.groupId,
      topics: bundle.map(({ key, item }) => ({ topicId: key.topicId, partitions: [item] })),
    };
    const { results } = await this.#requests.send(nodeId, api, api.maxVersion, request, TIMEOUT_MS);
    return results.map(({ partitions }) => partitions[0]);
  }
}
