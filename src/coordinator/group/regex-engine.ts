import { LRUCache } from 'lru-cache';
import type { RE2JS } from 're2js';

/** Limit for the cache of compiled patterns. */
const PATTERNS_MAX = 256;

/**
 * Compiles subscription patterns in RE2's syntax, whose matching time is linear in the length of the name for any
 * pattern. The engine is loaded with the first pattern, because most brokers never need it.
 */
export class RegexEngine {
  #engine: typeof RE2JS | undefined;
  #loading: Promise<void> | undefined;
  readonly #patterns = new LRUCache<string, (name: string) => boolean>({ max: PATTERNS_MAX });

  get isLoaded(): boolean {
    return this.#engine !== undefined;
  }

  load(): Promise<void> {
    this.#loading ??= import('re2js').then(
      (module) => {
        this.#engine = module.RE2JS;
      },
      (error: unknown) => {
        // The next call tries again.
        this.#loading = undefined;
        throw error;
      },
    );
    return this.#loading;
  }

  /**
   * Compiles a pattern to a test for whole names; undefined if the pattern is not valid or the engine is not loaded.
   */
  compile(pattern: string): ((name: string) => boolean) | undefined {
    if (this.#engine === undefined) return undefined;
    const matcher = this.#patterns.get(pattern) ?? tryCompile(this.#engine, pattern);
    this.#patterns.set(pattern, matcher);
    return matcher;
  }
}

function tryCompile(engine: typeof RE2JS, pattern: string): ((name: string) => boolean) | undefined {
  try {
    const compiled = engine.compile(pattern);
    return (name) => compiled.matches(name);
  } catch {
    return undefined;
  }
}
