import { Option } from 'commander';
import type { ConnectionSecurity } from '../../client/index.ts';
import { CommandError, UsageError } from '../failure.ts';
import { askNode, consoleAddress, type NodeRequest, whyUnavailable } from './node-http.ts';
import { type RegistryAccess, type RegistryOptions, registryAccess } from './registry-settings.ts';
import { withKafka } from './with-kafka.ts';

const ANSWER_MS_MAX = 60_000;

export type { RegistryOptions };

export function registryOption(): Option {
  return new Option('--schema-registry <url>', 'URL of the schema registry, if not the one that the brokers advertise');
}

/** An error response from the registry. */
export class RegistryRefusal extends CommandError {
  readonly status: number;
  readonly code: number | undefined;

  constructor(message: string, status: number, code: number | undefined) {
    super(message);
    this.status = status;
    this.code = code;
  }
}

/** A client for a schema registry with Confluent's API. Discovers the URL at the first request. */
export class Registry {
  readonly #options: RegistryOptions;
  readonly #deadline: AbortSignal | undefined;
  #access: RegistryAccess | undefined;
  #url: Promise<string> | undefined;

  /** `deadline` replaces the timeouts of all requests. */
  constructor(options: RegistryOptions, deadline?: AbortSignal) {
    const { schemaRegistry: url } = options;
    if (url !== undefined && !/^https?:$/.test(URL.parse(url)?.protocol ?? ''))
      throw new UsageError('--schema-registry must be an address such as http://localhost:11092');
    this.#options = options;
    this.#deadline = deadline;
  }

  /** Sends a request, and resolves with the JSON of the response. Throws CommandError. */
  async ask<Answer>(path: string, request: NodeRequest = {}): Promise<Answer> {
    const options = this.#options;
    this.#access ??= registryAccess(options);
    const access = this.#access;
    this.#url ??=
      access.url === undefined
        ? withKafka(options, (client) =>
            consoleAddress(client, options.security, 'the schema registry', '--schema-registry', this.#deadline),
          )
        : Promise.resolve(access.url.replace(/\/+$/, ''));
    const url = await this.#url;
    const { origin, username } = new URL(url);
    const { login, ...withoutLogin } = access.security;
    // Credentials in the URL take precedence.
    const security: ConnectionSecurity =
      username === '' && login !== undefined ? { ...withoutLogin, login } : withoutLogin;
    const signal = this.#deadline ?? AbortSignal.timeout(ANSWER_MS_MAX);
    const response = await askNode(url + path, security, { ...request, signal });
    const unavailable = await whyUnavailable(url, response);
    if (unavailable !== undefined) throw new RegistryRefusal(unavailable, response.status, undefined);
    const body = await response.json().catch(() => undefined);
    if (response.ok && body !== undefined) return body as Answer;
    const {
      message,
      error,
      error_code: code,
    } = (body ?? {}) as { message?: string; error?: string; error_code?: number };
    const reason = message ?? error ?? `${origin} answers ${response.status} without JSON; is it a schema registry?`;
    if (response.status !== 401) throw new RegistryRefusal(reason, response.status, code);
    const isWithheld = security.tls !== undefined && origin.startsWith('http:');
    throw new CommandError(
      `the login at ${origin} has failed (${isWithheld ? 'it does not encrypt, so the password was not sent' : reason}); the registry takes the login of --command-config, or its basic.auth.user.info`,
    );
  }

  /** Like `ask`, but returns undefined if the registry responds "not found". */
  async find<Answer>(path: string, request?: NodeRequest): Promise<Answer | undefined> {
    try {
      return await this.ask<Answer>(path, request);
    } catch (error) {
      if (error instanceof RegistryRefusal && error.status === 404 && error.code !== undefined) return undefined;
      throw error;
    }
  }
}

export interface Reference {
  readonly name: string;
  readonly subject: string;
  readonly version: number;
}

/** A schema as the registry returns it. */
export interface RegisteredSchema {
  readonly subject?: string;
  readonly version?: number;
  readonly id?: number;
  readonly schemaType?: 'AVRO' | 'JSON' | 'PROTOBUF';
  readonly schema: string;
  readonly references?: readonly Reference[];
}

export function subjectPath(subject: string): string {
  return `/subjects/${encodeURIComponent(subject)}`;
}
