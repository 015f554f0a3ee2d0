import { KafkaError } from '../../../client/index.ts';
import { LagHistory, readGroup } from '../../../diagnosis/index.ts';
import { ErrorCode } from '../../../protocol/index.ts';
import type { WebServices } from '../../api/index.ts';

/** Sampling interval for groups that nobody is viewing. */
const INTERVAL_MS = 30_000;
/** Maximum number of groups sampled in the background, most recently viewed first. */
const GROUPS_MAX = 50;

/**
 * Keeps sampling the groups viewed in the last hour, so that a returning user sees the history. While a group's page is
 * open, its requests provide the samples.
 */
export class LagSampler {
  readonly #services: WebServices;
  readonly history = new LagHistory();
  #isSampling = false;
  #timer: NodeJS.Timeout | undefined;

  constructor(services: WebServices) {
    this.#services = services;
  }

  get isBusy(): boolean {
    return this.history.followed(Date.now()).length > 0;
  }

  start(): void {
    this.#timer ??= setInterval(() => void this.#sample(), INTERVAL_MS);
  }

  close(): void {
    clearInterval(this.#timer);
    this.#timer = undefined;
  }

  async #sample(): Promise<void> {
    if (this.#isSampling) return;
    this.#isSampling = true;
    await this.#sampleAll();
    this.#isSampling = false;
  }

  async #sampleAll(): Promise<void> {
    const nowMs = Date.now();
    const followed = this.history.followed(nowMs).slice(0, GROUPS_MAX);
    if (followed.length === 0) this.close();
    for (const { group, sampledMs } of followed) {
      if (nowMs - sampledMs < INTERVAL_MS / 2) continue;
      try {
        const { takenMs, partitions } = await readGroup(this.#services.kafka, group);
        this.history.note(group, takenMs, partitions, false);
      } catch (error) {
        // Errors such as an unavailable coordinator leave a gap in the chart.
        if (error instanceof KafkaError && error.is(ErrorCode.GROUP_ID_NOT_FOUND)) this.history.forget(group);
      }
    }
  }
}
