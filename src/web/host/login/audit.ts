import type { FastifyReply, FastifyRequest } from 'fastify';
import type { LogFields } from '../../../base/index.ts';
import { onClose, type SignedInUser, type WebHost } from '../../api/index.ts';

const TEXT_LENGTH_MAX = 1_000;
/** Limit for field names; as many as the settings that one request may change. */
const FIELD_NAMES_MAX = 500;
const FIELD_NAME_LENGTH_MAX = 100;
/** Parameters with which a route only tells what would happen. */
const PREVIEWS = ['dryRun', 'check'];
/** Parameters that say what a change is about. Other values may be passwords, secret settings or records. */
const SUBJECTS = [
  ...['name', 'type', 'topic', 'partition', 'partitions', 'count', 'nodeId', 'to', 'entity', 'permanent'],
  ...['principal', 'host', 'operation', 'permission', 'resourceType', 'resourceName', 'patternType'],
];

type Values = Readonly<Record<string, unknown>>;

/** Writes logins, logouts and changes to the server's logger chronik.audit. */
export class Audit {
  readonly #host: WebHost;

  constructor(host: WebHost) {
    this.#host = host;
  }

  signedIn(request: FastifyRequest, { name, displayName, groups, method }: SignedInUser): void {
    this.#write(request, name, { event: 'login', login: method, displayName, groups }, 'signed in');
  }

  signedOut(request: FastifyRequest, user: string): void {
    this.#write(request, user, { event: 'logout' }, 'signed out');
  }

  failedLogin(request: FastifyRequest, reason: string): void {
    const origin = originOf(request);
    const message = `refused a console login from ${origin.host}: ${oneLine(reason)}`;
    this.#send({ event: 'failed login', ...origin }, message, true);
  }

  failedPostgresLogin(address: string | undefined, user: string): void {
    const host = hostOf(address);
    const message = `refused a PostgreSQL login from ${host}: there is no user ${oneLine(user)}, or the password is wrong`;
    this.#send({ event: 'failed login', host }, message, true);
  }

  /** Logs a request for a change when it ends, also if it is refused or its client leaves. */
  follow(request: FastifyRequest, reply: FastifyReply, user: string): void {
    const { method, routeOptions } = request;
    if (method === 'GET' || method === 'HEAD' || (routeOptions.config.access ?? 'read') === 'read') return;
    // A closed socket no longer has an address.
    const origin = originOf(request);
    onClose(reply, () => {
      if (isPreview(request)) return;
      const path = pathOf(request);
      const status = reply.raw.headersSent ? reply.statusCode : null;
      // Anyone can cause these without end.
      const isRefusal = status !== null && status >= 400 && status < 500;
      if (routeOptions.config.takesLogs === true && !isRefusal) return;
      const summary = request.changeSummary === undefined ? {} : { summary: oneLine(request.changeSummary) };
      const fields: LogFields = {
        ...origin,
        event: 'change',
        method,
        path,
        status,
        ...detailsOf(request, isRefusal),
        ...summary,
      };
      const result = status ?? 'disconnected before the result was known';
      this.#write(request, user, fields, `${method} ${path}: ${result}`, isRefusal);
    });
  }

  #write(request: FastifyRequest, user: string, fields: LogFields, what: string, isRefusal = false): void {
    const all = { principal: `User:${user}`, ...originOf(request), ...fields };
    this.#send(all, `User:${oneLine(user)} from ${all.host} in the console: ${what}`, isRefusal);
  }

  #send(fields: LogFields, message: string, isRefusal: boolean): void {
    const { ownNode, logger } = this.#host;
    ownNode.ask('audit', { fields, message, isRefusal }).catch(() => logger.warn(fields, message));
  }
}

/** Anyone can send the header of a proxy, so it does not replace the address. */
function originOf({ socket, headers }: FastifyRequest): { readonly host: string; readonly forwardedFor?: string } {
  const forwarded = headers['x-forwarded-for'] ?? headers.forwarded;
  const host = hostOf(socket.remoteAddress);
  return forwarded === undefined ? { host } : { host, forwardedFor: oneLine(String(forwarded)) };
}

function hostOf(address: string | undefined): string {
  return address?.replace(/^::ffff:/, '') ?? 'unknown';
}

/** From the route, because a client can pad the URL until what matters is cut off. */
function pathOf({ routeOptions, params }: FastifyRequest): string {
  return (routeOptions.url ?? '').replaceAll(/:(\w+)(\([^)]*\))?/g, (_, name: string) =>
    oneLine(String((params as Values)[name])),
  );
}

/** The routes of the schema registry ignore a parameter such as `check`, and make their change. */
function isPreview({ routeOptions, query }: FastifyRequest): boolean {
  const known = PREVIEWS.filter((name) => name in declared(routeOptions.schema?.querystring));
  return known.some((name) => (query as Values)[name] === true || (query as Values)[name] === 'true');
}

function detailsOf({ routeOptions: { schema, url }, query, body }: FastifyRequest, isRefusal: boolean): LogFields {
  const subject = { ...subjectIn(query, schema?.querystring), ...subjectIn(body, schema?.body) };
  // Elsewhere, the body is a record or a schema.
  if (isRefusal || url?.startsWith('/_api/') !== true || schema?.body === undefined || !isPlainObject(body))
    return { subject };
  // A body without declared fields is a list of settings.
  const known = Object.keys(declared(schema?.body));
  const names = Object.keys(body)
    .filter((name) => known.length === 0 || known.includes(name))
    .slice(0, FIELD_NAMES_MAX);
  return { subject, fields: names.map((name) => oneLine(name.slice(0, FIELD_NAME_LENGTH_MAX))) };
}

function subjectIn(values: unknown, schema: unknown): Values {
  if (typeof values !== 'object' || values === null) return {};
  const given = SUBJECTS.filter((name) => name in declared(schema)).map((name) => [name, (values as Values)[name]]);
  return Object.fromEntries(
    given
      .filter(([, value]) => value !== undefined)
      .map(([name, value]) => [name, oneLine(typeof value === 'string' ? value : JSON.stringify(value))]),
  );
}

function declared(schema: unknown): object {
  return (schema as { readonly properties?: object } | undefined)?.properties ?? {};
}

function isPlainObject(value: unknown): value is Values {
  return typeof value === 'object' && value !== null && Object.getPrototypeOf(value) === Object.prototype;
}

/** Text of a client must not look like a further line of the log. */
function oneLine(text: string): string {
  return text.slice(0, TEXT_LENGTH_MAX).replaceAll(/[\p{Cc}\p{Zl}\p{Zp}]/gu, '\uFFFD');
}
