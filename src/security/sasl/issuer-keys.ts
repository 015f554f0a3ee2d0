import { readFile, stat } from 'node:fs/promises';
import type { ConnectionOptions } from 'node:tls';
import { fileURLToPath } from 'node:url';
import type { JWTVerifyGetKey } from 'jose';
import { type Clock, type Logger, sleep, withTimeout } from '../../base/index.ts';
import { askIssuer } from './issuer-request.ts';

/** Minimum time between two requests, so that tokens with made-up key ids cannot flood the issuer. */
const REQUEST_PAUSE_MS = 1_000;
/** Maximum time that authentication waits for a key refresh if cached keys exist. */
const REFRESH_WAIT_MS = 2_000;
const WARNING_PAUSE_MS = 60_000;

export interface KeySource {
  /** URL of the issuer's public keys (JWKS): http:, https: or file:. */
  readonly keys: URL;
  /** Keys are fetched again after this time, or when a token names an unknown one. */
  readonly keysMsMax: number;
  /** TLS options for https: URLs. Called for each request, so that a renewed trust store takes effect. */
  readonly tls?: () => ConnectionOptions;
}

/** The public keys of a token issuer. As in Kafka, the last loaded keys stay in use while a refresh fails. */
export class IssuerKeys {
  readonly #source: KeySource;
  readonly #clock: Clock;
  readonly #logger: Logger;
  readonly #closing = new AbortController();
  #keys: JWTVerifyGetKey | undefined;
  #loading: Promise<void> | undefined;
  /** Why the latest attempt has failed. */
  #failure: string | undefined;
  #loadedMs = Number.NEGATIVE_INFINITY;
  #askedMs = Number.NEGATIVE_INFINITY;
  #warnedMs = Number.NEGATIVE_INFINITY;
  #fileVersion = '';

  constructor(source: KeySource, clock: Clock, logger: Logger) {
    this.#source = source;
    this.#clock = clock;
    this.#logger = logger;
  }

  /** Returns the current keys. Rejects if none were ever loaded. */
  async current(): Promise<JWTVerifyGetKey> {
    const loading = this.refreshIfDue();
    if (this.#keys === undefined || this.#isFile) await loading;
    // During an outage, authentication does not wait for each refresh attempt.
    else if (loading !== undefined && this.#failure === undefined) await this.#atMost(REFRESH_WAIT_MS, loading);
    if (this.#keys === undefined) throw new Error(`there are no keys from ${this.#displayUrl}: ${this.#failure}`);
    return this.#keys;
  }

  /** Reloads the keys for a token with an unknown key, since the issuer may have added one. */
  async refreshed(): Promise<JWTVerifyGetKey> {
    await this.#load();
    return this.#keys!;
  }

  /** Call at startup and periodically, so that the keys are recent when an outage begins. Never rejects. */
  refreshIfDue(): Promise<void> | undefined {
    const isDue = this.#isFile || this.#clock.monotonicMs() - this.#loadedMs >= this.#source.keysMsMax;
    return isDue ? this.#load() : undefined;
  }

  close(): void {
    this.#closing.abort();
  }

  get #isFile(): boolean {
    return this.#source.keys.protocol === 'file:';
  }

  /** The URL for messages, without any password that it contains. */
  get #displayUrl(): string {
    const { protocol, host, pathname } = this.#source.keys;
    return `${protocol}//${host}${pathname}`;
  }

  #load(): Promise<void> {
    this.#loading ??= this.#replaceKeys().finally(() => {
      this.#loading = undefined;
    });
    return this.#loading;
  }

  async #replaceKeys(): Promise<void> {
    try {
      // Loaded here, because most servers never need it.
      const { createLocalJWKSet } = await import('jose');
      const text = await (this.#isFile ? this.#changedFile() : this.#fetch());
      if (text !== undefined) this.#keys = createLocalJWKSet(keySetOf(text));
      this.#loadedMs = this.#clock.monotonicMs();
      this.#failure = undefined;
    } catch (error) {
      this.#fileVersion = '';
      this.#noteFailure((error as Error).message);
    }
  }

  async #changedFile(): Promise<string | undefined> {
    const path = fileURLToPath(this.#source.keys);
    const { ino, size, mtimeMs } = await stat(path);
    const [known, found] = [this.#fileVersion, [ino, size, mtimeMs].join()];
    this.#fileVersion = found;
    return found === known ? undefined : readFile(path, 'utf8');
  }

  async #fetch(): Promise<string> {
    const pauseMs = this.#askedMs + REQUEST_PAUSE_MS - this.#clock.monotonicMs();
    if (pauseMs > 0) await sleep(this.#clock, pauseMs);
    this.#askedMs = this.#clock.monotonicMs();
    const { keys, tls } = this.#source;
    const { status, text } = await askIssuer(keys, { tls: tls?.(), signal: this.#closing.signal });
    if (status !== 200) throw new Error(`it answers with the status ${status}`);
    return text;
  }

  #noteFailure(reason: string): void {
    const advice = /certificate/.test(reason)
      ? ' (set ssl.truststore.location among the options of sasl.jaas.config)'
      : '';
    this.#failure = reason + advice;
    const nowMs = this.#clock.monotonicMs();
    if (this.#closing.signal.aborted || nowMs < this.#warnedMs + WARNING_PAUSE_MS) return;
    this.#warnedMs = nowMs;
    const effect = this.#keys === undefined ? 'all tokens are refused' : 'the former keys stay in use';
    this.#logger.warn(
      {},
      `cannot get the keys of the issuer from ${this.#displayUrl}: ${this.#failure}; ${effect} until that works`,
    );
  }

  #atMost(timeoutMs: number, work: Promise<void>): Promise<void> {
    return withTimeout(this.#clock, timeoutMs, work, () => {});
  }
}

/** Hides the parser's message, which would quote the text: the file may be a secret that was configured by mistake. */
function keySetOf(text: string) {
  try {
    return JSON.parse(text.replace(/^\ufeff/, ''));
  } catch {
    throw new Error('it is not JSON');
  }
}
