import { NodeRequestError, type NodeRequests } from '../../../api/index.ts';
import type { Limits } from '../../../base/index.ts';
import { writeTxnMarkersApi } from '../../../protocol/generated/write-txn-markers.ts';
import {
  ErrorCode,
  type WriteTxnMarkersRequestWritableTxnMarkerInput,
  type WriteTxnMarkersResponse,
} from '../../../protocol/index.ts';
import type { DecidedTransaction } from '../core/index.ts';
import type { Marker } from './types.ts';

const VERSION = 2;
/**
 * A request gets its response when all its markers are committed. Several are in flight, so that a partition whose
 * replicas are slow does not delay the others. When they are all in use, the markers wait and share the next one.
 */
const REQUESTS_IN_FLIGHT_MAX = 16;
/** Applies only to a node that is alive but does not respond; a broken connection is detected sooner. */
const TIMEOUT_MS = 10_000;

export interface QueueServices {
  readonly nodeRequests: NodeRequests;
  /** Runs a callback at the end of the current turn of the event loop. */
  readonly defer: (callback: () => void) => void;
  readonly limits: Limits;
}

/** The WriteTxnMarkers requests to one node. */
export class NodeQueue {
  readonly #nodeId: number;
  readonly #limits: Limits;
  readonly #nodeRequests: NodeRequests;
  readonly #defer: (callback: () => void) => void;
  readonly #onAnswer: (marker: Marker, errorCode: number) => void;
  #waiting: Marker[] = [];
  #inFlight = 0;
  #isFlushPlanned = false;

  constructor(
    nodeId: number,
    { nodeRequests, defer, limits }: QueueServices,
    onAnswer: (marker: Marker, errorCode: number) => void,
  ) {
    this.#limits = limits;
    this.#nodeId = nodeId;
    this.#nodeRequests = nodeRequests;
    this.#defer = defer;
    this.#onAnswer = onAnswer;
  }

  get isIdle(): boolean {
    return this.#inFlight === 0 && this.#waiting.length === 0;
  }

  /** `onAnswer` gets the marker with the result of the partition, or NETWORK_EXCEPTION if the node did not respond. */
  add(marker: Marker): void {
    this.#waiting.push(marker);
    if (this.#isFlushPlanned) return;
    this.#isFlushPlanned = true;
    // Deferred, so that this turn's responses to producers go first, and the markers of all its transactions are
    // batched.
    this.#defer(() => {
      this.#isFlushPlanned = false;
      this.#flush();
    });
  }

  #flush(): void {
    while (this.#waiting.length > 0 && this.#inFlight < REQUESTS_IN_FLIGHT_MAX) {
      const markers = this.#waiting.slice(0, this.#limits.markersPerRequestMax);
      this.#waiting = this.#waiting.slice(this.#limits.markersPerRequestMax);
      this.#inFlight += 1;
      void this.#send(markers).then(() => {
        this.#inFlight -= 1;
        this.#flush();
      });
    }
  }

  async #send(markers: readonly Marker[]): Promise<void> {
    const byTransaction = Map.groupBy(markers, ({ transaction }) => transaction);
    const request = { markers: [...byTransaction].map(([transaction, own]) => markerOf(transaction, own)) };
    const answer = await this.#nodeRequests
      .send(this.#nodeId, writeTxnMarkersApi, VERSION, request, TIMEOUT_MS)
      .catch((error: unknown) => {
        if (error instanceof NodeRequestError) return undefined;
        throw error;
      });
    for (const [at, own] of [...byTransaction.values()].entries()) {
      const errorOf = answer === undefined ? () => ErrorCode.NETWORK_EXCEPTION : errorsOf(answer, at);
      for (const marker of own) this.#onAnswer(marker, errorOf(marker));
    }
  }
}

function markerOf(
  { producerId, producerEpoch, commits, coordinatorEpoch, clientVersion }: DecidedTransaction,
  markers: readonly Marker[],
): WriteTxnMarkersRequestWritableTxnMarkerInput {
  const topics = Map.groupBy(markers, ({ topic }) => topic);
  return {
    producerId,
    producerEpoch,
    transactionResult: commits,
    coordinatorEpoch,
    transactionVersion: clientVersion,
    topics: [...topics].map(([name, own]) => ({ name, partitionIndexes: own.map(({ partition }) => partition) })),
  };
}

/** The results have the order of the markers in the request. */
function errorsOf({ markers }: WriteTxnMarkersResponse, at: number): (marker: Marker) => number {
  const codes = new Map(
    markers[at]?.topics.flatMap(({ name, partitions }) =>
      partitions.map(({ partitionIndex, errorCode }) => [`${name}/${partitionIndex}`, errorCode] as const),
    ),
  );
  return ({ topic, partition }) => codes.get(`${topic}/${partition}`) ?? ErrorCode.UNKNOWN_SERVER_ERROR;
}
