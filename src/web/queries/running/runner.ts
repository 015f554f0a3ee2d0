import { isAlert, type RunReport, type SavedQuery } from '../../../saved-queries/index.ts';
import { type ActAs, FairLimiter, type WebHost } from '../../api/index.ts';
import { Deliveries } from '../notifying/deliveries.ts';
import { Job } from './job.ts';

/** The interval at which the node is asked for work: while there is some, and otherwise. */
const [POLL_MS, IDLE_POLL_MS] = [500, 1_000];

/** Runs all schedules of the cluster while its node has that job. */
export class Runner {
  readonly #host: WebHost;
  readonly #actAs: ActAs;
  readonly #running = new Map<string, { readonly job: Job; readonly deliveries: Deliveries }>();
  /** A slow schedule holds up no alert. Alerts on searches take their turns in shared-counts.ts. */
  readonly #lanes = { sqlAlert: new FairLimiter(1), schedule: new FairLimiter(1) };
  #changed: Record<string, RunReport> = {};
  #timer: NodeJS.Timeout;
  #isClosed = false;

  constructor(host: WebHost, actAs: ActAs) {
    this.#host = host;
    this.#actAs = actAs;
    this.#timer = setTimeout(() => void this.#poll(), 0).unref();
  }

  get isBusy(): boolean {
    return this.#running.size > 0;
  }

  close(): void {
    this.#isClosed = true;
    clearTimeout(this.#timer);
    for (const { job } of this.#running.values()) job.close();
  }

  async #poll(): Promise<void> {
    const changed = this.#changed;
    this.#changed = {};
    // A node that is too busy to answer is asked again.
    const work = await this.#host.ownNode.ask('schedules', changed).catch(() => undefined);
    if (this.#isClosed) return;
    const names = new Set(work?.entries.map(({ name }) => name));
    for (const [name, { job }] of work === undefined ? [] : this.#running) {
      if (names.has(name)) continue;
      this.#running.delete(name);
      job.close();
    }
    for (const entry of work?.entries ?? []) {
      const { job, deliveries } = this.#running.getOrInsertComputed(entry.name, (name) =>
        this.#open(name, work!.consoleUrl),
      );
      job.poll(entry.savedMs);
      deliveries.poll(entry);
    }
    this.#timer = setTimeout(() => void this.#poll(), this.isBusy ? POLL_MS : IDLE_POLL_MS).unref();
  }

  #open(name: string, consoleUrl: string) {
    let known: RunReport = {};
    const report = (news: RunReport): void => {
      known = { ...known, ...news };
      this.#changed[name] = known;
    };
    const turnsFor = ({ definition }: SavedQuery): FairLimiter | undefined =>
      isAlert(definition) ? (definition.sql === undefined ? undefined : this.#lanes.sqlAlert) : this.#lanes.schedule;
    return {
      job: new Job(name, { host: this.#host, actAs: this.#actAs, turnsFor, report }),
      deliveries: new Deliveries(name, { host: this.#host, consoleUrl, report }),
    };
  }
}
