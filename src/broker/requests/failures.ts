import { AssertionError, type Clock, type Logger, LogThrottle } from '../../base/index.ts';
import { CodecError, ErrorCode } from '../../protocol/index.ts';
import type { RequestMetrics } from '../metrics.ts';
import type { Client } from './client.ts';
import { CloseConnection } from './close-connection.ts';
import { InvalidRequest } from './invalid-request.ts';
import type { Request } from './request.ts';
import { unknownErrorDetails } from './unknown-error.ts';

/** Counts and logs failed requests. What clients can cause is throttled, so that they cannot fill the log. */
export class RequestFailures {
  readonly #metrics: RequestMetrics;
  readonly #logger: Logger;
  readonly #warnings: LogThrottle;
  /** Separate from the other warnings, so that those cannot displace the only explanation of such an error. */
  readonly #unknownErrors: LogThrottle;
  readonly #onFatal: (error: AssertionError) => void;

  /** `onFatal` is called when an invariant is broken and the node must stop. */
  constructor(metrics: RequestMetrics, logger: Logger, clock: Clock, onFatal: (error: AssertionError) => void) {
    this.#metrics = metrics;
    this.#logger = logger;
    this.#warnings = new LogThrottle(logger, clock);
    this.#unknownErrors = new LogThrottle(logger, clock);
    this.#onFatal = onFatal;
  }

  /** Called with the errors in the response to `request`. */
  responded({ route, client, clientId, response }: Request, errorCodes: readonly number[]): void {
    if ((response as { errorCode?: number }).errorCode) route.metrics.errors++;
    route.metrics.countErrors(errorCodes);
    if (!errorCodes.includes(ErrorCode.UNKNOWN_SERVER_ERROR)) return;
    const details = unknownErrorDetails(response) ?? [];
    this.#unknownErrors.warn(
      { connection: client.connectionId, clientId },
      [`${route.api.name} from ${client.host} got UNKNOWN_SERVER_ERROR`, ...details].join(', '),
    );
  }

  /**
   * To be called before the connection closes. `request` is undefined if the bytes are not a request. Logs nothing if
   * the connection `isClosed` already: the client has not waited for the response.
   */
  report(client: Client, request: Request | undefined, error: unknown, isClosed: boolean): void {
    if (request !== undefined) request.route.metrics.errors++;
    if (error instanceof CloseConnection) request?.route.metrics.countErrors(error.errorCodes);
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
      { event: 'internal error', ...fields, err: error },
      `${what} from ${client.host} failed inside the broker; closing the connection`,
    );
  }
}
