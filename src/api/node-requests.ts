import type { Api } from '../protocol/index.ts';

/**
 * Sends Kafka requests to the brokers of the cluster, this one included. They trust each other, so there are no access
 * checks. The APIs are those that Kafka's brokers use between each other, such as WriteTxnMarkers.
 */
export interface NodeRequests {
  /**
   * Resolves with the response. Rejects with NodeRequestError if there is none; the request may have been executed
   * unless the error says otherwise.
   */
  send<Request, Response>(
    nodeId: number,
    api: Api<unknown, Request, Response>,
    version: number,
    request: Request,
    timeoutMs: number,
  ): Promise<Response>;
}

/** A request to a broker got no response. */
export class NodeRequestError extends Error {
  override readonly name = 'NodeRequestError';
  /** The request was certainly not executed. */
  readonly isUnsent: boolean;

  constructor(message: string, isUnsent: boolean, options?: ErrorOptions) {
    super(message, options);
    this.isUnsent = isUnsent;
  }
}
