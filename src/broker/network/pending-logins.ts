/** A connection whose client has not authenticated yet, or not completed the handshake. */
export interface PendingLogin {
  readonly address: string;
  readonly sinceMs: number;
  close: () => void;
}

/**
 * The unauthenticated connections. They are closed after a time, and there is a limit for their number: beyond it, the
 * oldest one of the address that has most of them makes room, so that no address can keep others out.
 */
export class PendingLogins {
  readonly #limits: { readonly pendingLoginsMax: number; readonly loginMsMax: number };
  /** The oldest first. */
  readonly #all = new Set<PendingLogin>();
  readonly #byAddress = new Map<string, Set<PendingLogin>>();

  constructor(limits: { readonly pendingLoginsMax: number; readonly loginMsMax: number }) {
    this.#limits = limits;
  }

  /** Returns the one that has to leave for it, already closed. */
  add(pending: PendingLogin): PendingLogin | undefined {
    const crowded = this.#all.size >= this.#limits.pendingLoginsMax ? this.#oldestOfMost() : undefined;
    if (crowded !== undefined) this.#end(crowded);
    this.#all.add(pending);
    const own = this.#byAddress.get(pending.address);
    if (own === undefined) this.#byAddress.set(pending.address, new Set([pending]));
    else own.add(pending);
    return crowded;
  }

  /** Call this when the client has authenticated, or the connection is closed. */
  leave(pending: PendingLogin): void {
    if (!this.#all.delete(pending)) return;
    const own = this.#byAddress.get(pending.address)!;
    own.delete(pending);
    if (own.size === 0) this.#byAddress.delete(pending.address);
  }

  /** Closes those whose time is over, and returns them. */
  closeLate(nowMs: number): readonly PendingLogin[] {
    const late: PendingLogin[] = [];
    for (const pending of this.#all) {
      if (nowMs - pending.sinceMs < this.#limits.loginMsMax) break;
      late.push(pending);
    }
    for (const pending of late) this.#end(pending);
    return late;
  }

  #end(pending: PendingLogin): void {
    this.leave(pending);
    pending.close();
  }

  #oldestOfMost(): PendingLogin | undefined {
    let most: Set<PendingLogin> | undefined;
    for (const own of this.#byAddress.values()) if (own.size > (most?.size ?? 0)) most = own;
    return most?.values().next().value;
  }
}
