import { createHash } from 'node:crypto';
import { HttpError } from '../../../base/index.ts';
import type { Password } from './credentials.ts';

/** Different wrong passwords for one user from one address. A client that repeats an outdated password counts once. */
const GUESSES_MAX = 10;
export const GUESS_WINDOW_SECONDS = 60;
/** More than the brokers can refuse within the window, so that invented names cannot push out an entry. */
const ENTRIES_MAX = 100_000;

interface Guesses {
  readonly untilMs: number;
  readonly passwords: Set<string>;
}

/** Limits how fast a password can be guessed through this process. */
export class FailedPasswords {
  readonly #nowMs: () => number;
  /** Failed attempts by a hash of address and user; the oldest first. */
  readonly #guesses = new Map<string, Guesses>();

  constructor(nowMs: () => number = () => performance.now()) {
    this.#nowMs = nowMs;
  }

  /**
   * Runs `check`, which resolves with undefined for a wrong password. Beyond the limit, throws HttpError 429 instead,
   * for the right password too: any other response would tell it from the wrong ones.
   */
  async attempt<Result>(
    address: string | undefined,
    { user, password }: Password,
    check: () => Promise<Result | undefined>,
  ): Promise<Result | undefined> {
    const key = digest(address ?? '', user);
    const guesses = this.#guessesOf(key);
    if (guesses.passwords.size >= GUESSES_MAX)
      throw new HttpError(429, `${GUESSES_MAX} wrong passwords for this user from this address: try again in a minute`);
    // Counted before the check, so that parallel guesses cannot pass the limit.
    const guess = digest(password);
    guesses.passwords.add(guess);
    let isWrong = false;
    try {
      const result = await check();
      isWrong = result === undefined;
      return result;
    } finally {
      if (!isWrong) guesses.passwords.delete(guess);
    }
  }

  #guessesOf(key: string): Guesses {
    const nowMs = this.#nowMs();
    for (const [oldest, { untilMs }] of this.#guesses) {
      if (untilMs > nowMs && this.#guesses.size < ENTRIES_MAX) break;
      this.#guesses.delete(oldest);
    }
    const guesses = this.#guesses.getOrInsertComputed(key, () => ({
      untilMs: nowMs + GUESS_WINDOW_SECONDS * 1_000,
      passwords: new Set(),
    }));
    return guesses;
  }
}

function digest(...parts: readonly string[]): string {
  return createHash('sha256').update(JSON.stringify(parts)).digest('base64');
}
