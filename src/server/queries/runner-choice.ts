import type { Clock, Logger, MetricFamily, Timer } from '../../base/index.ts';
import { type Metadata, PrivateResource } from '../../metadata/index.ts';
import { isAlert, type RunReport, type SavedQuery } from '../../saved-queries/index.ts';
import type { ScheduleEntry } from '../../web/api/index.ts';
import type { QueryStore } from './query-store.ts';

const CHECK_MS = 1_000;
/** Another node takes over from one that does not say for this long that it runs the schedules. */
const SILENT_MS = 5_000;
/** A node no longer says so if its web process has not asked for work within this time, which includes its start. */
const STALLED_MS = 30_000;
/** No query has this name. */
const RUNNER = ['(runner)', 'node'] as const;

export type Reports = Readonly<Record<string, RunReport>>;

interface Sources {
  readonly nodeId: number;
  readonly store: QueryStore;
  readonly metadata: Pick<Metadata, 'brokers' | 'onChange'>;
  readonly clock: Clock;
  readonly logger: Logger;
}

interface Candidacy {
  /** Starts the web process. */
  wake(): void;
  isRunning(nodeId: number): Promise<boolean>;
}

/** Chooses the node whose web process runs all schedules. If two believe that they do, each run still counts once. */
export class RunnerChoice {
  readonly #sources: Sources;
  #reports = new Map<string, RunReport>();
  /** When this node's web process last asked for work, or the node learned of its job. */
  #askedMs: number | undefined;
  #heard = { nodeId: undefined as number | undefined, atMs: 0 };

  constructor(sources: Sources) {
    this.#sources = sources;
  }

  get store(): QueryStore {
    return this.#sources.store;
  }

  get runnerId(): number | undefined {
    return this.store.values.get(...RUNNER) as number | undefined;
  }

  get isRunning(): boolean {
    const { nodeId, clock } = this.#sources;
    return this.runnerId === nodeId && clock.monotonicMs() - (this.#askedMs ?? -STALLED_MS) < STALLED_MS;
  }

  get reports(): Reports | null {
    return this.isRunning ? Object.fromEntries(this.#reports) : null;
  }

  /** The schedules for this node's web process; undefined if another node runs them. */
  work(changed: Reports): ScheduleEntry[] | undefined {
    if (this.runnerId !== this.#sources.nodeId) return undefined;
    this.#askedMs = this.#sources.clock.monotonicMs();
    const all = this.#entries();
    const known = new Map([...this.#reports, ...Object.entries(changed)]);
    this.#reports = new Map(all.map(({ name }) => [name, known.get(name) ?? {}]));
    return all;
  }

  /** Makes this node a candidate. Returns a function that ends this. */
  watch(candidacy: Candidacy): () => void {
    const { metadata, clock, logger } = this.#sources;
    let timer: Timer | undefined;
    let isClosed = false;
    const check = async (): Promise<void> => {
      const hasWork = this.#entries().length > 0;
      if (hasWork) await this.#check(candidacy).catch((err) => logger.debug({ err }, 'cannot take over the schedules'));
      else this.#askedMs = undefined;
      timer = hasWork && !isClosed ? clock.setTimer(CHECK_MS, check) : undefined;
    };
    const begin = (): void => {
      if (this.store.values.names().length > 0) timer ??= clock.setTimer(0, check);
    };
    const forget = metadata.onChange((change) => {
      const isOwn = change.kind === 'configs-changed' && change.resourceType === PrivateResource.SavedQuery;
      if (isOwn || change.kind === 'replaced') begin();
    });
    begin();
    return () => {
      isClosed = true;
      forget();
      timer?.cancel();
    };
  }

  /** Only the runner has samples, so that sums over a cluster are right. */
  families(): MetricFamily[] {
    const gauge = (
      name: string,
      help: string,
      figureOf: (query: SavedQuery, report: RunReport | undefined) => number | undefined,
    ): MetricFamily => ({
      name,
      type: 'gauge',
      help,
      collect: () =>
        (this.runnerId === this.#sources.nodeId ? this.#scheduled() : []).flatMap((query) => {
          const value = figureOf(query, this.#reports.get(query.name));
          return value === undefined ? [] : [{ labels: { query: query.name }, value }];
        }),
    });
    const groupsIn = (state: string) => (query: SavedQuery) =>
      isAlert(query.definition) ? query.progress.groups?.filter((each) => each.state === state).length : undefined;
    return [
      gauge('chronik_query_firing_groups', 'Groups of an alert that fire.', groupsIn('firing')),
      gauge('chronik_query_pending_groups', 'Groups of an alert that are pending.', groupsIn('pending')),
      gauge('chronik_query_failing', '1 while a schedule or an alert fails.', ({ progress }) =>
        Number(progress.error !== undefined),
      ),
      gauge('chronik_query_waiting_notifications', 'Notifications that are not yet delivered.', (query) =>
        query.definition.notify === undefined ? undefined : query.notices.length,
      ),
      gauge('chronik_query_last_run_timestamp_seconds', 'When the latest successful run ended.', (_, report) =>
        report?.ranMs === undefined ? undefined : report.ranMs / 1_000,
      ),
    ];
  }

  #scheduled(): SavedQuery[] {
    return this.store.all().filter(({ definition }) => definition.every !== undefined);
  }

  /** Also has the deleted queries whose last notices wait. */
  #entries(): ScheduleEntry[] {
    return this.store.values.names().flatMap((name) => {
      const { definition, savedMs = 0, notices = this.store.noticesOf(name) } = this.store.get(name) ?? {};
      const hasNotices = notices.length > 0;
      return definition?.every !== undefined || hasNotices ? { name, savedMs, hasNotices } : [];
    });
  }

  async #check({ wake, isRunning }: Candidacy): Promise<void> {
    const { nodeId, metadata, clock, logger } = this.#sources;
    const { runnerId } = this;
    if (runnerId !== nodeId) {
      this.#askedMs = undefined;
      this.#reports.clear();
      const isServing = runnerId !== undefined && metadata.brokers.has(runnerId);
      if (isServing && (runnerId !== this.#heard.nodeId || (await isRunning(runnerId))))
        this.#heard = { nodeId: runnerId, atMs: clock.monotonicMs() };
      if (!metadata.brokers.has(nodeId) || (isServing && clock.monotonicMs() - this.#heard.atMs < SILENT_MS)) return;
      const [resource, key] = RUNNER;
      if (!(await this.store.values.swap(resource, [[key, runnerId ?? null]], [[key, nodeId]]))) return;
      logger.info({}, 'this node now runs the schedules and alerts');
    }
    this.#heard.nodeId = undefined;
    this.#askedMs ??= clock.monotonicMs();
    wake();
  }
}
