import type { Api } from '../protocol/index.ts';
import type { RequestContext } from './request-context.ts';

/** An API and its versions in the ApiVersions response. */
export interface SupportedApi {
  readonly apiKey: number;
  readonly minVersion: number;
  readonly maxVersion: number;
}

/**
 * How an API's requests are authorized.
 *
 * - 'open': no permission is needed.
 * - 'each': `handle` calls `context.authorize` for each resource, because a request may name several: a refused one
 *   gets its own error, and the others are handled.
 * - A function: runs before `handle`. Returns the response to a client that may not make the request at all, or
 *   undefined. `handle` may still check single resources.
 */
export type Access<Request, Response> =
  'open' | 'each' | ((context: RequestContext, request: Request) => Response | undefined);

/**
 * Handles the requests of one Kafka API. The module that does the work creates it from its own services, in a file with
 * the name of the API; the broker collects the handlers of all modules.
 */
export interface ApiHandler<Request, Response> {
  /** The layout of the messages. */
  readonly api: Api;
  /** Supported versions: those of the layout, unless fewer are proven to work. */
  readonly minVersion: number;
  readonly maxVersion: number;
  /** How requests are authorized; see {@link Access}. */
  readonly access: Access<Request, Response>;
  /**
   * Returns the response with the fields of the newest version; the encoder leaves out what an older version lacks.
   * Expected failures are Kafka's error codes in the response. An exception closes the connection and is logged.
   * Undefined: there is no response (Produce with acks=0).
   */
  readonly handle: (context: RequestContext, request: Request) => Promise<Response | undefined> | Response | undefined;
}

/** A handler in a list with those of other APIs. */
export type AnyApiHandler = ApiHandler<never, unknown>;
