import { createContext, Script } from 'node:vm';

/** On strings up to this length, a pattern with few quantifiers and no repeated group is always fast. */
const SHORT_LENGTH = 100;
const REPETITIONS_MAX = 3;

const interruptible = { script: new Script('work()'), context: createContext() };

export class TimeLimitError extends Error {}

/** Time limit for synchronous work that a schema can make endless, and that a timer cannot interrupt. */
export class TimeLimit {
  readonly #ms: number;
  #endMs = 0;

  constructor(ms: number) {
    this.#ms = ms;
  }

  start(): void {
    this.#endMs = performance.now() + this.#ms;
  }

  /** Throws TimeLimitError. */
  check(): true {
    if (performance.now() > this.#endMs) throw new TimeLimitError();
    return true;
  }

  /** A regular expression whose `test` throws TimeLimitError. */
  pattern(regExp: RegExp): { test(text: string): boolean; toString(): string } {
    const source = regExp.source.replace(/\\\D/g, 'x').replace(/\{\d+\}(?<!\)\{\d+\})/g, '');
    const isSimple = !/\)[*+{]|\\\d/.test(source) && source.split(/[*+?{]|\(/).length <= REPETITIONS_MAX + 1;
    return {
      // Interrupting needs a thread, which costs more than most tests.
      test: (text) =>
        this.check() &&
        (isSimple && text.length <= SHORT_LENGTH ? regExp.test(text) : this.run(() => regExp.test(text))),
      toString: () => String(regExp),
    };
  }

  /** Interrupts `work` when the time is up, and then throws TimeLimitError. */
  run<Result>(work: () => Result): Result {
    const { script, context } = interruptible;
    context['work'] = work;
    try {
      return script.runInContext(context, { timeout: Math.max(1, Math.ceil(this.#endMs - performance.now())) });
    } catch (error) {
      throw (error as { code?: string }).code === 'ERR_SCRIPT_EXECUTION_TIMEOUT' ? new TimeLimitError() : error;
    } finally {
      context['work'] = undefined;
    }
  }
}
