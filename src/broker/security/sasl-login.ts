import type { Login, LoginAnswer, Principal } from '../../api/index.ts';
import { type Clock, sleep } from '../../base/index.ts';
import { ApiKey, ErrorCode } from '../../protocol/index.ts';
import { SaslError, type SaslExchange, type SaslIdentity, type SaslMechanism } from '../../security/index.ts';
import { InvalidRequest } from '../requests/invalid-request.ts';

/** Requests that are allowed before authentication, and for re-authentication on the same connection (KIP-368). */
const LOGIN_APIS: ReadonlySet<number> = new Set([ApiKey.ApiVersions, ApiKey.SaslHandshake, ApiKey.SaslAuthenticate]);
const NOTHING = Buffer.alloc(0);

export interface SaslLoginOptions {
  /** The mechanisms that the listener offers, by name. */
  readonly mechanisms: ReadonlyMap<string, SaslMechanism>;
  /** Accepted without being offered. */
  readonly unlisted?: ReadonlyMap<string, SaslMechanism>;
  /** Maximum lifetime of an authenticated session; 0: no limit (connections.max.reauth.ms). */
  readonly lifetimeMsMax: (mechanism: string) => number;
  /** How long a refused client waits for the response (connection.failed.authentication.delay.ms). */
  readonly failureDelayMs: () => number;
  readonly clock: Clock;
  /** Resolves with the address that a client at `host` states for its user. Rejects with SaslError or InvalidRequest. */
  readonly checkAddress: (stated: string, host: string) => Promise<string>;
  /** Called after each authentication attempt; `host` and `failure` are for the log. */
  readonly onLogin: (mechanism: string, host: string, failure: string | undefined) => void;
}

/** The SASL authentication of one connection, on a listener that requires it. */
export class SaslLogin implements Login {
  readonly #options: SaslLoginOptions;
  readonly #identify: (principal: Principal, host: string) => void;
  #host: string;
  #hasStatedAddress = false;
  #mechanism: string | undefined;
  #exchange: SaslExchange | undefined;
  #isBare = false;
  #user: string | undefined;
  /** The time at which the authenticated session ends, on the monotonic clock. */
  #endsMs = Number.POSITIVE_INFINITY;
  #hasEnded: (() => boolean) | undefined;
  #hasFailed = false;
  #isAnswering = false;

  constructor(options: SaslLoginOptions, host: string, identify: (principal: Principal, host: string) => void) {
    this.#options = options;
    this.#host = host;
    this.#identify = identify;
  }

  /** Whether a client has authenticated on this connection. */
  get isDone(): boolean {
    return this.#user !== undefined;
  }

  /** Whether the client's next message is a SASL message without a header (SaslHandshake version 0). */
  get awaitsBareMessage(): boolean {
    return this.#isBare && this.#exchange !== undefined;
  }

  /** Throws InvalidRequest if the client may not send this request now; the connection is closed then. */
  admit(apiKey: number, apiName: string): void {
    if (this.#hasFailed) throw new InvalidRequest('it goes on after its login was refused');
    if (LOGIN_APIS.has(apiKey)) return;
    if (this.#user === undefined) throw new InvalidRequest(`it sends ${apiName} before it has logged in`);
    if (this.#exchange !== undefined) throw new InvalidRequest(`it sends ${apiName} while it logs in again`);
    if (this.#options.clock.monotonicMs() > this.#endsMs)
      throw new InvalidRequest('its login has expired, and it has not logged in again');
    if (this.#hasEnded?.() === true) throw new InvalidRequest('its console session has ended');
  }

  handshake(
    mechanism: string,
    isBare: boolean,
  ): { readonly errorCode: number; readonly mechanisms: readonly string[] } {
    const mechanisms = [...this.#options.mechanisms.keys()];
    const make = this.#options.mechanisms.get(mechanism) ?? this.#options.unlisted?.get(mechanism);
    if (make === undefined) return { errorCode: ErrorCode.UNSUPPORTED_SASL_MECHANISM, mechanisms };
    if (this.#exchange !== undefined) return { errorCode: ErrorCode.ILLEGAL_SASL_STATE, mechanisms };
    if (this.isDone && (mechanism !== this.#mechanism || isBare)) {
      // As in Kafka, re-authentication must use the original mechanism, and messages with headers.
      return { errorCode: ErrorCode.ILLEGAL_SASL_STATE, mechanisms };
    }
    this.#mechanism = mechanism;
    this.#exchange = make();
    this.#isBare = isBare;
    return { errorCode: ErrorCode.NONE, mechanisms };
  }

  async authenticate(message: Buffer, statedAddress?: string): Promise<LoginAnswer> {
    const exchange = this.#exchange;
    if (exchange === undefined) {
      return refused(ErrorCode.ILLEGAL_SASL_STATE, 'SaslHandshake must name a mechanism first.');
    }
    try {
      if (statedAddress !== undefined && !this.#hasStatedAddress) {
        this.#host = await this.#options.checkAddress(statedAddress, this.#host);
        this.#hasStatedAddress = true;
      }
      const step = await exchange.next(message);
      const success = { errorCode: ErrorCode.NONE, errorMessage: null, authBytes: step.reply };
      if (step.kind === 'continue') return { ...success, sessionLifetimeMs: 0 };
      const { user } = step.identity;
      if (this.#user !== undefined && this.#user !== user)
        throw new SaslError(
          `${this.#user} logs in again as ${user}`,
          'Cannot change principals during re-authentication',
        );
      const sessionLifetimeMs = this.#begin(step.identity);
      return { ...success, sessionLifetimeMs };
    } catch (error) {
      if (!(error instanceof SaslError)) throw error;
      return this.#fail(error);
    }
  }

  /**
   * Responds to a message without a header; undefined if authentication fails. Throws InvalidRequest if the client does
   * not wait.
   */
  async answerBare(message: Buffer): Promise<Buffer | undefined> {
    if (this.#isAnswering) throw new InvalidRequest('it goes on with its login before it has got an answer');
    this.#isAnswering = true;
    const { errorCode, authBytes } = await this.authenticate(message);
    this.#isAnswering = false;
    return errorCode === ErrorCode.NONE ? authBytes : undefined;
  }

  /** Returns the lifetime of the authenticated session, in milliseconds; 0: no limit. */
  #begin({ user, expiresMs, hasToken, groups, hasEnded }: SaslIdentity): number {
    const { clock, lifetimeMsMax, onLogin } = this.#options;
    this.#exchange = undefined;
    this.#user = user;
    this.#hasEnded = hasEnded;
    this.#identify({ type: 'User', name: user, ...(hasToken && { hasToken }), ...(groups && { groups }) }, this.#host);
    onLogin(this.#mechanism!, this.#host, undefined);
    const limits = [
      lifetimeMsMax(this.#mechanism!),
      expiresMs === undefined ? 0 : Math.max(1, expiresMs - clock.wallMs()),
    ];
    const lifetimeMs = Math.min(...limits.filter((limit) => limit > 0));
    // As in Kafka, a token that only the allowed clock skew lets in gives no time for requests.
    const hasExpired = expiresMs !== undefined && expiresMs <= clock.wallMs();
    this.#endsMs = hasExpired ? Number.NEGATIVE_INFINITY : clock.monotonicMs() + lifetimeMs;
    return Number.isFinite(lifetimeMs) ? lifetimeMs : 0;
  }

  async #fail(error: SaslError): Promise<LoginAnswer> {
    const { clock, failureDelayMs, onLogin } = this.#options;
    this.#hasFailed = true;
    onLogin(this.#mechanism!, this.#host, error.message);
    // Slows down those who try passwords.
    await sleep(clock, failureDelayMs());
    const what = this.isDone ? 're-authentication' : 'authentication';
    const usual = `Authentication failed during ${what} due to invalid credentials with SASL mechanism ${this.#mechanism}`;
    return refused(ErrorCode.SASL_AUTHENTICATION_FAILED, error.clientMessage ?? usual);
  }
}

function refused(errorCode: number, errorMessage: string): LoginAnswer {
  return { errorCode, errorMessage, authBytes: NOTHING, sessionLifetimeMs: 0 };
}
