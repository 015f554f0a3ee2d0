import type { Principal } from '../../api/index.ts';
import { type Clock, newUuid, type Random, type Timer } from '../../base/index.ts';
import type { LiveConfig } from '../../config/index.ts';
import { ApiError, type Controller, type MetadataView, PrivateResource, PrivateStore } from '../../metadata/index.ts';
import { ErrorCode } from '../../protocol/index.ts';
import {
  type DelegationToken,
  type DelegationTokenSettings,
  delegationTokenSettings,
  readToken,
  SCRAM_ITERATIONS_MIN,
  type ScramName,
  type ScramToken,
  scramCredentialLater,
  tokenSecret,
  writeToken,
} from '../../security/index.ts';

/** All nodes keep them in memory. */
const TOKENS_MAX = 100_000;
/** The setting that holds the token, in the resource with its id. */
const KEY = 'token';

interface Services {
  readonly nodeId: number;
  readonly metadata: MetadataView;
  readonly controller: Controller;
  readonly config: LiveConfig;
  readonly clock: Clock;
  readonly random: Random;
}

interface Entry {
  readonly token: DelegationToken;
  readonly secret: Buffer;
  /** SCRAM credentials for authentication, derived on demand. */
  readonly credentials: Map<ScramName, Promise<ScramToken['credential']>>;
}

/** The delegation tokens of the cluster, which are part of its metadata. */
export class DelegationTokens {
  readonly #store: PrivateStore<string>;
  readonly #services: Services;
  readonly #settings: DelegationTokenSettings | undefined;
  readonly #entries = new Map<string, Entry>();
  /** Ids by secret, in Base64. */
  readonly #bySecret = new Map<string, string>();
  readonly #stopListening: () => void = () => {};
  #cleaning: Timer | undefined;

  constructor(services: Services) {
    this.#services = services;
    this.#store = PrivateStore.ofText(PrivateResource.DelegationToken, services);
    this.#settings = delegationTokenSettings(services.config);
    if (!this.isEnabled) return;
    const { metadata } = services;
    this.#readAll();
    this.#stopListening = metadata.onChange((change) => {
      if (change.kind === 'replaced') this.#readAll();
      else if (change.kind === 'configs-changed' && change.resourceType === PrivateResource.DelegationToken)
        this.#read(change.resourceName);
    });
    this.#scheduleCleaning();
  }

  get isEnabled(): boolean {
    return this.#settings !== undefined;
  }

  get #key(): string {
    return this.#settings!.secret;
  }

  close(): void {
    this.#stopListening();
    this.#cleaning?.cancel();
  }

  /** All tokens with their secrets. */
  *all(): Iterable<{ readonly token: DelegationToken; readonly secret: Buffer }> {
    yield* this.#entries.values();
  }

  /** The token with this secret, as clients name it when they renew it. */
  find(secret: Buffer): DelegationToken | undefined {
    return this.#entries.get(this.#bySecret.get(secret.toString('base64')) ?? '')?.token;
  }

  /** `lifetimeMs` 0 or less: as long as the settings allow. Rejects with ApiError. */
  async create(
    who: Pick<DelegationToken, 'owner' | 'requester' | 'renewers'>,
    lifetimeMs: number,
  ): Promise<{ readonly token: DelegationToken; readonly secret: Buffer }> {
    if (this.#entries.size >= TOKENS_MAX)
      throw new ApiError(ErrorCode.POLICY_VIOLATION, `There are ${TOKENS_MAX} delegation tokens already.`);
    const { clock, random } = this.#services;
    const issuedMs = clock.wallMs();
    const longestMs = this.#settings!.lifetimeMsMax;
    const lastMs = issuedMs + (lifetimeMs > 0 ? Math.min(lifetimeMs, longestMs) : longestMs);
    const expiresMs = this.#endOf({ lastMs }, 0);
    const token = { id: newUuid(random), ...who, issuedMs, expiresMs, lastMs };
    await this.#write(token.id, writeToken(token), null);
    return { token, secret: tokenSecret(token.id, this.#key) };
  }

  /**
   * Lets the token be valid for this long from now on; 0 or less: as long as usual. Resolves with the time of its end.
   */
  async renew(token: DelegationToken, periodMs: number): Promise<number> {
    const expiresMs = this.#endOf(token, periodMs);
    await this.#write(token.id, writeToken({ ...token, expiresMs }), writeToken(token));
    return expiresMs;
  }

  /** Ends the token after this time; below 0: removes it. Resolves with the time of its end. */
  async expire(token: DelegationToken, periodMs: number): Promise<number> {
    const expiresMs = Math.min(token.lastMs, this.#services.clock.wallMs() + periodMs);
    const text = periodMs < 0 ? null : writeToken({ ...token, expiresMs });
    await this.#write(token.id, text, writeToken(token));
    return periodMs < 0 ? periodMs : expiresMs;
  }

  /** Returns the token's credential for SCRAM authentication. Undefined if there is none, or it has expired. */
  async login(id: string, mechanism: ScramName): Promise<ScramToken | undefined> {
    const entry = this.#entries.get(id);
    if (entry === undefined || this.hasExpired(entry.token)) return undefined;
    const { token, secret, credentials } = entry;
    let credential = credentials.get(mechanism);
    if (credential === undefined) {
      // Nobody can guess such a password, so that more iterations would only cost time.
      credential = scramCredentialLater(mechanism, secret.toString('base64'), SCRAM_ITERATIONS_MIN);
      credentials.set(mechanism, credential);
    }
    const identity = { user: token.owner.name, expiresMs: token.expiresMs, hasToken: true };
    return { credential: await credential, identity };
  }

  hasExpired({ expiresMs }: DelegationToken): boolean {
    return expiresMs < this.#services.clock.wallMs();
  }

  catchUp(): Promise<void> {
    return this.#services.controller.catchUp();
  }

  #endOf({ lastMs }: Pick<DelegationToken, 'lastMs'>, periodMs: number): number {
    const usualMs = this.#settings!.expiryMs;
    return Math.min(lastMs, this.#services.clock.wallMs() + (periodMs > 0 ? Math.min(periodMs, usualMs) : usualMs));
  }

  async #write(id: string, text: string | null, known: string | null): Promise<void> {
    const isWritten = await this.#store.swap(id, [[KEY, known]], [[KEY, text]]);
    if (!isWritten) throw new ApiError(ErrorCode.DELEGATION_TOKEN_NOT_FOUND, 'Somebody has just changed the token.');
  }

  #readAll(): void {
    const names = this.#store.names();
    for (const id of new Set([...this.#entries.keys(), ...names])) this.#read(id);
  }

  #read(id: string): void {
    const text = this.#store.get(id, KEY);
    const known = this.#entries.get(id);
    if (text === undefined) {
      this.#entries.delete(id);
      if (known !== undefined) this.#bySecret.delete(known.secret.toString('base64'));
      return;
    }
    const secret = known?.secret ?? tokenSecret(id, this.#key);
    this.#entries.set(id, { token: readToken(id, text), secret, credentials: known?.credentials ?? new Map() });
    this.#bySecret.set(secret.toString('base64'), id);
  }

  #scheduleCleaning(): void {
    const { clock, metadata, nodeId } = this.#services;
    this.#cleaning = clock.setTimer(this.#settings!.cleaningIntervalMs, () => {
      this.#scheduleCleaning();
      if (metadata.controllerId !== nodeId) return;
      for (const { token } of this.#entries.values()) {
        // Without a controller, the next check removes it.
        if (this.hasExpired(token)) this.expire(token, -1).catch(() => {});
      }
    });
  }
}

/** Tokens are for those who have shown who they are, other than with a token. */
export function mayAskForTokens(principal: Principal, hasLogin: boolean): boolean {
  return principal.hasToken !== true && (hasLogin || principal.name !== 'ANONYMOUS');
}
