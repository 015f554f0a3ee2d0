import type { FastifyContextConfig, FastifyInstance } from 'fastify';
import type { WebHost, WebServices } from './services.ts';
import type { BrowserSession } from './session-questions.ts';

/**
 * Who may use a route.
 *
 * - 'read': everyone who reaches the port. The default of GET and HEAD; also for searches and queries by other methods.
 * - 'program': changes by programs, such as serializers that register a schema: everyone except cross-site web pages.
 *   With `console.changes=none`, the registry itself refuses the requests that would write.
 * - 'change': changes by people in the console, as `console.changes` allows.
 */
export type RouteAccess = 'read' | 'program' | 'change';

declare module 'fastify' {
  interface FastifyRequest {
    /** The cluster and the node, with the permissions of the user who sent the request. */
    services: WebServices;
    /** Reserves memory until the request ends. Throws HttpError if the limit for all requests together is exceeded. */
    reserveMemory: (bytes: number) => void;
    /** Keeps the request's memory reserved until `work` ends, also if the client leaves before. */
    keepMemory: <Result>(work: Promise<Result>) => Promise<Result>;
    /** Describes the change for the audit log if URL and parameters do not: names of settings, never values. */
    changeSummary?: string;
    /** The name that the registry has checked against `schema.registry.users`. */
    registryUser?: string;
  }

  interface FastifyContextConfig {
    /** Required for every route with a method other than GET and HEAD. */
    readonly access?: RouteAccess;
    /** Parameters besides those of `schema.querystring`. All others are refused. */
    readonly parameters?: readonly string[];
    /** The handler refuses unknown fields of the body. Otherwise those that `schema.body` lacks are refused. */
    readonly checksBody?: boolean;
    /** The body is not converted to UTF-8, because it is binary or its lines are checked one by one. */
    readonly takesBytes?: boolean;
    /** Like Produce requests, successful ones are not audited. A shipper would send each such line back as a log. */
    readonly takesLogs?: boolean;
    /** The route imitates a product, or follows a standard, that ignores unknown parameters and fields. */
    readonly ignoresUnknown?: boolean;
  }

  /** Description of a route in /openapi.json, in addition to its parameters. */
  interface FastifySchema {
    /** Omits the route from /openapi.json. */
    readonly hide?: boolean;
    readonly tags?: readonly string[];
    readonly summary?: string;
    readonly description?: string;
    readonly deprecated?: boolean;
    /** Media types of the request and of the response. Default: JSON. */
    readonly consumes?: readonly string[];
    readonly produces?: readonly string[];
  }
}

/** A part of the web process: a group of routes, and the work behind them. */
export interface WebModule {
  /** Adds the routes. /openapi.json is generated from their `schema.tags`, `schema.summary` and parameters. */
  routes(app: FastifyInstance): void | Promise<void>;
  /** True while background work continues without a connected client, such as an index that follows its topic. */
  isBusy?(): boolean;
  close?(): void | Promise<void>;
}

/** The services of a schedule's owner, until `release` is called. `end` is called if the session ends before. */
export type ActAs = (
  session: BrowserSession | null,
  host: string,
  end: () => void,
) => Promise<{ readonly services: WebServices; release(): void }>;

/** Creates a module, once for all users. Must be quick: libraries and workers are loaded at their first use. */
export type MakeWebModule = (host: WebHost, actAs: ActAs) => WebModule;

/** Adds `config` to all routes that `scope` gets from now on. */
export function configureRoutes(scope: FastifyInstance, config: FastifyContextConfig): void {
  scope.addHook('onRoute', (route) => {
    const parameters = config.parameters && [...config.parameters, ...(route.config?.parameters ?? [])];
    route.config = { ...config, ...route.config, ...(parameters && { parameters }) };
  });
}
