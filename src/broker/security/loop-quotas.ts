import type { Clock, Timer } from '../../base/index.ts';
import type { QuotaKey } from '../../security/index.ts';
import type { Transport } from '../../transport/index.ts';

const METHOD = 'broker.quota-use';
/** How late an event loop learns what clients have used on the others. */
export const REPORT_INTERVAL_MS = 100;
const REPORT_TIMEOUT_MS = 1_000;
/** Counters in one report; with more, it is sent early. */
const REPORT_SIZE_MAX = 1_000;

/** The usage of the clients that share one quota counter. */
export interface QuotaUse {
  readonly counter: string;
  readonly key: QuotaKey;
  readonly rate: number;
  readonly amount: number;
}

export interface LoopServices {
  readonly transport?: Transport | undefined;
  readonly otherLoops?: (() => readonly number[]) | undefined;
  readonly clock: Clock;
}

/** Quotas hold for a node, so its event loops tell each other what clients have used, and each counts all of it. */
export class LoopQuotas {
  readonly #services: LoopServices;
  readonly #unreported = new Map<string, QuotaUse>();
  #timer: Timer | undefined;

  /** `count` receives the uses on other event loops. */
  constructor(services: LoopServices, count: (use: QuotaUse) => void) {
    this.#services = services;
    services.transport?.serve(METHOD, (_, payload) => {
      for (const use of JSON.parse(payload.toString()) as QuotaUse[]) count(use);
      return Buffer.alloc(0);
    });
  }

  /** The node has other event loops. */
  get isShared(): boolean {
    return (this.#services.otherLoops?.().length ?? 0) > 0;
  }

  note(use: QuotaUse): void {
    if (use.amount === 0 || (this.#timer === undefined && !this.isShared)) return;
    const amount = use.amount + (this.#unreported.get(use.counter)?.amount ?? 0);
    this.#unreported.set(use.counter, { ...use, amount });
    this.#timer ??= this.#services.clock.setTimer(REPORT_INTERVAL_MS, () => void this.report());
    if (this.#unreported.size >= REPORT_SIZE_MAX) void this.report();
  }

  /** Resolves when the others have counted all that was noted. A loop that does not respond misses the report. */
  async report(): Promise<void> {
    const { transport, otherLoops } = this.#services;
    const payload = Buffer.from(JSON.stringify([...this.#unreported.values()]));
    this.close();
    const calls = (otherLoops?.() ?? []).map((id) =>
      transport?.call(id, METHOD, payload, { timeoutMs: REPORT_TIMEOUT_MS }),
    );
    await Promise.allSettled(calls);
  }

  /** Forgets what was not reported. */
  close(): void {
    this.#timer?.cancel();
    this.#timer = undefined;
    this.#unreported.clear();
  }
}
