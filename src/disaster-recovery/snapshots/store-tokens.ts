import { type Clock, newUuid, type Random } from '../../base/index.ts';
import {
  ApiError,
  type Controller,
  GENERATIONS_SKIPPED,
  givenToken,
  type MetadataView,
  STORE_TOKEN,
  type StoreToken,
  storeTokenOf,
  storeTokenSettings,
} from '../../metadata/index.ts';
import { type ObjectStore, ObjectStoreError } from '../../object-store/index.ts';
import { ErrorCode } from '../../protocol/index.ts';
import { parseTokenKey, tokenKey, tokensPrefix } from '../format/keys.ts';

/** A running cluster replaces its token within this many intervals. */
const SILENT_INTERVALS = 2;

export interface StoreTokensOptions {
  readonly store: ObjectStore;
  readonly metadata: Pick<MetadataView, 'clusterId' | 'dynamicConfigs'>;
  readonly controller: Pick<Controller, 'alterConfigs' | 'catchUp'>;
  /** This process has created its data folder. */
  readonly isNewFolder: boolean;
  /** The time between two tokens, in milliseconds. */
  readonly intervalMs: () => number;
  readonly clock: Clock;
  readonly random: Random;
}

/** Compares the tokens in the store with that of the metadata, and replaces them. See StoreToken. */
export class StoreTokens {
  readonly #options: StoreTokensOptions;
  /** The newest generation in the store, or on its way there, at this process's first look, and the time of that look. */
  #first: { readonly generation: number; readonly atMs: number } | undefined;
  #isProven: boolean;
  #isTakingOver = false;
  /** Generation of the last foreign token that this process has seen since it last committed its own; 0 if none. */
  #foreignGeneration = 0;
  /** The generation that this cluster had in the store before a skip. A second skip replaces `skippedFrom`. */
  #beforeSkip = 0;
  /** Of the last look. */
  #keys: readonly string[] = [];
  /** The token that the store has refused last. */
  #unstoredId: string | undefined;
  readonly #stopping = new AbortController();

  constructor(options: StoreTokensOptions) {
    this.#options = options;
    // A node that joins a cluster with a token may have joined one that runs on copied data folders.
    this.#isProven = options.isNewFolder && storeTokenOf(options.metadata).generation === 0;
  }

  /**
   * Whether this cluster has stored a token since this process started, or the store has none. Until then, the process
   * may run on a fresh copy of the data folders, and must delete nothing.
   *
   * Example: the folders are copied at token 7, so both clusters find their own token in the store. The running
   * original stores token 8 in its next round. The copy waits two intervals, finds token 8, and is refused.
   */
  get isProven(): boolean {
    return this.#isProven && !this.#isTakingOver;
  }

  /** Whether a recovered cluster still waits for a sign of the lost one. It may be a rehearsal on copied folders. */
  get isTakingOver(): boolean {
    return this.#isTakingOver;
  }

  /** Returns the key of a token that this cluster has not made, if there is one. Rejects with ObjectStoreError. */
  async findForeign(): Promise<string | undefined> {
    const { metadata, clock } = this.#options;
    if (metadata.clusterId === '') return undefined;
    const begunMs = clock.monotonicMs();
    let found = await this.#list();
    // A listing during which the owner replaces its token can miss both.
    if (found.length === 0 && storeTokenOf(metadata).generation + this.#foreignGeneration > 0)
      found = await this.#list();
    const generation = found.at(-1)?.generation ?? 0;
    // Copied folders inherit a token that is committed but not stored, so storing that one proves nothing.
    const isNextCommitted = storeTokenOf(metadata).generation === generation + 1;
    this.#first ??= { generation: generation + Number(isNextCommitted), atMs: clock.monotonicMs() };
    if (generation > storeTokenOf(metadata).generation) await this.#catchUp();
    const own = storeTokenOf(metadata);
    const foreign = found.findLast((each) => each.generation >= own.generation && each.id !== own.id);
    if (foreign !== undefined) {
      this.#foreignGeneration = foreign.generation;
      return foreign.key;
    }
    // The tokens that were missing at the skip are back, and the newest is not this cluster's.
    if (generation > (own.skippedFrom ?? 0) && generation < (own.givenAt ?? 0)) return found.at(-1)!.key;
    const hasSkipped = generation > 0 && own.generation - generation > GENERATIONS_SKIPPED / 2;
    // The store's disk was mounted after the first look.
    if (hasSkipped && this.#first.generation === 0) this.#first = { generation, atMs: clock.monotonicMs() };
    // The token from before the skip may not have been stored.
    if ([generation, generation + 1].includes(own.skippedFrom ?? 0)) this.#beforeSkip = generation;
    if (hasSkipped && generation > Math.max(this.#first.generation, this.#beforeSkip)) return found.at(-1)!.key;
    this.#isTakingOver = hasSkipped && !this.#isSilenceOver(begunMs);
    this.#keys = found.map(({ key }) => key);
    this.#isProven ||= generation === 0 || generation > this.#first.generation;
    return undefined;
  }

  async #list(): Promise<(StoreToken & { readonly key: string })[]> {
    const { store, metadata } = this.#options;
    const found = [];
    for await (const { key } of store.list(tokensPrefix(metadata.clusterId))) {
      const token = parseTokenKey(key);
      if (token !== undefined) found.push({ ...token, key });
    }
    return found;
  }

  /**
   * On the controller, right after a look that found no foreign token: stores the next one. Returns the keys of the older
   * ones. Rejects with ObjectStoreError or ApiError.
   */
  async renew(signal: AbortSignal): Promise<readonly string[]> {
    const { store, metadata, controller, clock, random } = this.#options;
    if (this.#first === undefined || this.#isTakingOver) return [];
    const older = this.#keys;
    let token = storeTokenOf(metadata);
    const wasRefused = this.#foreignGeneration > 0;
    // A token that is not in the store yet must not be skipped: generations would overtake those of another cluster.
    const isStored =
      older.length === 0
        ? token.id !== this.#unstoredId || wasRefused
        : older.includes(tokenKey(metadata.clusterId, token));
    if (isStored) {
      // If these data folders are a copy, their original gets the time to replace the token first.
      if (!this.#isProven && !this.#isSilenceOver(clock.monotonicMs())) return [];
      const options = { validateOnly: false, basis: storeTokenSettings(token) };
      // The operator has deleted the tokens to give the store to this cluster. The other one may start again.
      const isGiven = (token.generation > 0 || wasRefused) && older.length === 0;
      const id = newUuid(random);
      token = isGiven
        ? givenToken(token, id, this.#foreignGeneration, clock.wallMs())
        : { ...token, generation: token.generation + 1, id };
      const { resourceType, resourceName } = STORE_TOKEN;
      const changed = controller.alterConfigs(resourceType, resourceName, storeTokenSettings(token), options);
      if (!(await this.#unlessStopping(changed))) return [];
      this.#foreignGeneration = 0;
    }
    const key = tokenKey(metadata.clusterId, token);
    this.#unstoredId = token.id;
    await store.put(key, Buffer.from(`${token.id}\n`), signal);
    this.#unstoredId = undefined;
    this.#isProven ||= token.generation > this.#first.generation;
    return older.filter((each) => each < key);
  }

  /** Ends all waits for the controller, also later ones: the other nodes may have stopped before this one. */
  stopWaiting(): void {
    this.#stopping.abort(new ApiError(ErrorCode.NOT_CONTROLLER, 'The server shuts down.'));
  }

  #unlessStopping<Result>(answered: Promise<Result>): Promise<Result> {
    const { signal } = this.#stopping;
    return new Promise((resolve, reject) => {
      const stop = (): void => reject(signal.reason);
      answered.then(resolve, reject).finally(() => signal.removeEventListener('abort', stop));
      if (signal.aborted) stop();
      else signal.addEventListener('abort', stop);
    });
  }

  #isSilenceOver(atMs: number): boolean {
    return atMs - this.#first!.atMs >= SILENT_INTERVALS * this.#options.intervalMs();
  }

  /** A newer token is foreign only if the controller does not know it either. */
  async #catchUp(): Promise<void> {
    try {
      await this.#unlessStopping(this.#options.controller.catchUp());
    } catch (error) {
      if (!(error instanceof ApiError)) throw error;
      throw new ObjectStoreError('busy', `No controller confirms that the store is this cluster's: ${error.message}`);
    }
  }
}
