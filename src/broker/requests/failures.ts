import { AssertionError, type Clock, type Logger } from '../../base/index.ts';
import { CodecError } from '../../protocol/index.ts';
import type { RequestMetrics } from '../metrics.ts';
import type { Client } from './client.ts';
import { CloseConnection } from './close-connection.ts';
import { InvalidRequest } from './invalid-request.ts';
import { LogThrottle } from './log-throttle.ts';
import type { Request } from './request.ts';

/** Reports why a connection is closed. Errors of clients are throttled, so that they cannot fill the log. */
export class RequestFailures {
  readonly #metrics: RequestMetrics;
  readonly #logger: Logger;
  readonly #warnings: LogThrottle;
  readonly #onFatal: (error: AssertionError) => void;

  /** `onFatal` is called when an invariant is broken and the node must stop. */
  constructor(metrics: RequestMetrics, logger: Logger, clock: Clock, onFatal: (error: AssertionError) => void) {
    this.#metrics = metrics;
    this.#logger = logger;
    this.#warnings = new LogThrottle(logger, clock);
    this.#onFatal = onFatal;
  }

  /**
   * To be called before the connection closes. `request` is undefined if the bytes are not a request. Logs nothing if
   * the connection `isClosed` already: the client has not waited for the response.
   */
  report(client: Client, request: Request | undefined, error: unknown, isClosed: boolean): void {
    if (request !== undefined) request.route.metrics.errors++;
    if (error instanceof AssertionError) this.#onFatal(error);
    if (isClosed) return;
    const fields = { connection: client.connectionId, clientId: client.id };
    if (error instanceof InvalidRequest || error instanceof CodecError || error instanceof CloseConnection) {
      this.#metrics.connectionsInvalidClosed++;
      this.#warnings.warn(fields, `closing the connection from ${client.host}: ${error.message}`);
      return;
    }
    const what = request === undefined ? 'a request' : `${request.route.api.name} version ${request.apiVersion}`;
    this.#logger.error(
      { ...fields, err: error },
      `${what} from ${client.host} failed inside the broker; closing the connection`,
    );
  }
}
