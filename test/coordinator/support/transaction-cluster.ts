import { type ApiHandler, NodeRequestError, type RequestContext } from '../../../src/api/index.ts';
import { ServerConfig } from '../../../src/config/index.ts';
import { TransactionCoordinator } from '../../../src/coordinator/transaction/transaction-coordinator.ts';
import type { Controller } from '../../../src/metadata/index.ts';
import { ErrorCode, type WriteTxnMarkersRequestInput } from '../../../src/protocol/index.ts';
import { requestContext } from '../../api/request-context.ts';
import { FakeNode, turn } from './fake-node.ts';

/** A node with a transaction coordinator. The markers that it sends are answered by `markerError`. */
export class TransactionCluster extends FakeNode {
  readonly transactions: TransactionCoordinator;
  readonly markers: { readonly nodeId: number; readonly request: WriteTxnMarkersRequestInput }[] = [];
  /** The result of a marker; undefined: the node does not answer. */
  markerError: (topic: string, partition: number) => number | undefined = () => ErrorCode.NONE;
  /** The responses of these nodes wait for the promise. */
  readonly silent = new Map<number, Promise<void>>();
  allocate: Controller['allocateProducerIds'];
  /** Called when this node catches up with the controller. */
  news: () => Promise<void> = () => Promise.resolve();
  authorize: RequestContext['authorize'] = () => ErrorCode.NONE;
  #ids = 1_000;

  constructor(settings: Readonly<Record<string, string>> = {}) {
    const all = { 'transaction.state.log.num.partitions': '2', ...settings };
    super('__transaction_state', 2);
    this.allocate = async (count) => {
      const first = this.#ids;
      this.#ids += count;
      return { first, count };
    };
    const cluster = this;
    const { metadata, controller, ...options } = this.runtimeOptions();
    this.transactions = new TransactionCoordinator({
      ...options,
      metadata: {
        ...metadata,
        get featureLevel() {
          return cluster.featureLevel;
        },
      },
      controller: { ...controller, allocateProducerIds: (count) => this.allocate(count), catchUp: () => this.news() },
      config: new ServerConfig(new Map(Object.entries(all))),
      nodeRequests: {
        send: async (nodeId, _api, _version, request) => {
          const answer = this.#answerMarkers(nodeId, request as WriteTxnMarkersRequestInput);
          await this.silent.get(nodeId);
          return answer as never;
        },
      },
    });
    this.transactions.start();
  }

  /** Calls a handler as a broker does, after its check of permissions. */
  async ask<Request, Response>(
    createHandler: (transactions: TransactionCoordinator) => ApiHandler<Request, Response>,
    apiVersion: number,
    request: Request,
  ): Promise<Response> {
    await this.transactions.find('any');
    const { access, handle } = createHandler(this.transactions);
    const context: RequestContext = { ...requestContext(-1, apiVersion), authorize: this.authorize };
    const refusal = typeof access === 'function' ? access(context, request) : undefined;
    const answer = refusal ?? (await handle(context, request));
    if (answer === undefined) throw new Error('the handler gave no answer');
    return answer;
  }

  /** Lets time pass until `condition` holds. */
  async until(condition: () => boolean): Promise<void> {
    for (let steps = 0; !condition(); steps++) {
      if (steps === 1_000) throw new Error('the condition does not become true');
      await this.advance(10);
    }
    await turn();
  }

  #answerMarkers(nodeId: number, request: WriteTxnMarkersRequestInput) {
    this.markers.push({ nodeId, request });
    const results = request.markers.map(({ producerId, topics }) => ({
      producerId,
      topics: topics.map(({ name, partitionIndexes }) => ({
        name,
        partitions: partitionIndexes.map((partitionIndex) => {
          const errorCode = this.markerError(name, partitionIndex);
          if (errorCode === undefined) throw new NodeRequestError('no answer', false);
          return { partitionIndex, errorCode };
        }),
      })),
    }));
    return { markers: results };
  }
}
