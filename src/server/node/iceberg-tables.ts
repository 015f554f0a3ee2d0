import type { TroubledTable } from '../../api/index.ts';
import { assert, type Clock, counted, type Logger, type Timer } from '../../base/index.ts';
import { type LiveConfig, ResourceType } from '../../config/index.ts';
import type { OwnedStore } from '../../disaster-recovery/index.ts';
import {
  type Controller,
  type Metadata,
  PrivateResource,
  PrivateStore,
  RESTORING,
  TABLE_POINTER,
  type TopicImage,
} from '../../metadata/index.ts';
import {
  type IcebergQuestions,
  type IcebergTable,
  type TablePointer,
  type TableReport,
  tableLagMs,
} from '../../web/api/index.ts';
import { type FlushRequest, type FlushState, flushAndDelete } from './iceberg-flush.ts';

/** Interval for checking which tables this node writes, while any topic has iceberg.enable. */
const CHECK_MS = 1_000;
/** Lag beyond the commit interval from which a table is late, as for the alert IcebergTableLags. */
const LATE_MS = 600_000;
/** How long misfits and missed records are reported. Their counts stay. */
const INCOMPLETE_MS = 86_400_000;

interface Sources {
  readonly nodeId: number;
  readonly metadata: Metadata;
  readonly controller: Pick<Controller, 'alterConfigs'>;
  /** Undefined without an object store. */
  readonly store: Pick<OwnedStore, 'isStarting' | 'remove'> | undefined;
  readonly config: LiveConfig;
  readonly clock: Clock;
  readonly logger: Logger;
}

/** The node's part of Iceberg tables: their pointers, and which ones it writes. Its web process does the writing. */
export class IcebergTables {
  /** Reaches `flush` of all nodes. Set by the web service, which starts later. */
  askWriter: (request: FlushRequest) => Promise<FlushState | undefined> = async () => undefined;
  readonly #pointers: PrivateStore<TablePointer>;
  readonly #sources: Sources;
  /** Names of the topics with iceberg.enable. */
  readonly #enabled = new Set<string>();
  readonly #reports = new Map<string, TableReport>();
  /** By table: when a flush was requested, or null once it is over. */
  readonly #flushes = new Map<string, number | null>();
  #timer: Timer | undefined;

  constructor(sources: Sources) {
    this.#sources = sources;
    this.#pointers = PrivateStore.ofJson(PrivateResource.IcebergTable, sources);
  }

  /**
   * Calls `wake` regularly while this node has tables to write; undefined if it has no web process. Returns a function
   * that stops this.
   */
  watch(wake: (() => void) | undefined): () => void {
    const { metadata } = this.#sources;
    const look = (names: readonly string[]): void => {
      for (const name of names) {
        if (this.#settingsOf(metadata.topic(name)) === null) this.#enabled.delete(name);
        else this.#enabled.add(name);
      }
      if (this.#timer === undefined) this.#check(wake);
    };
    const lookAtAll = (): void => look([...this.#enabled, ...metadata.topics().map(({ name }) => name)]);
    const forget = metadata.onChange((change) => {
      if (change.kind === 'replaced') lookAtAll();
      else if (change.kind === 'topic-created' || change.kind === 'topic-deleted') look([change.topic.name]);
      else if (change.kind === 'configs-changed' && change.resourceType === ResourceType.Topic)
        look([change.resourceName]);
    });
    lookAtAll();
    return () => {
      forget();
      this.#timer?.cancel();
    };
  }

  all(): readonly IcebergTable[] {
    const ids = new Set([...this.#enabledIds(), ...this.#pointers.names()]);
    return [...ids].map((id) => this.#table(id));
  }

  /** The tables that this node writes. */
  own(): readonly IcebergTable[] {
    const tables = this.#enabledIds().map((id) => this.#table(id));
    return tables.filter(({ writerId }) => writerId === this.#sources.nodeId);
  }

  async swap({ id, from, to }: IcebergQuestions['icebergSwap']['parameter']): Promise<boolean> {
    const isSwapped = await this.#pointers.swap(id, [[TABLE_POINTER, from]], [[TABLE_POINTER, to]]);
    const missed = (to?.missedRecords ?? 0) - (from?.missedRecords ?? 0);
    if (isSwapped && missed > 0) {
      const { metadata, logger } = this.#sources;
      const topic = metadata.topicById(topicIdOf(id))?.name ?? id;
      logger.warn(
        { topic },
        `the Iceberg table of ${topic} lacks ${counted(missed, 'offset')} deleted before it got them`,
      );
    }
    return isSwapped;
  }

  async remove(keys: readonly string[]): Promise<boolean> {
    const { store } = this.#sources;
    assert(store !== undefined && keys.every((key) => key.startsWith('iceberg/')), 'only files of tables are deleted');
    if (store.isStarting) return false;
    await store.remove(keys);
    return true;
  }

  /** Calls `remove`, which deletes the topic, once its table has the waiting records. */
  aroundDeletion(topicId: string, waitMs: number, remove: () => Promise<void>): Promise<void> {
    const topic = this.#sources.metadata.topicById(topicId);
    if (this.#settingsOf(topic) === null) return remove();
    return flushAndDelete(topic!.name, waitMs, remove, {
      clock: this.#sources.clock,
      ask: (isFirst) => this.askWriter({ topicId, isFirst }),
    });
  }

  /** Null unless this node writes the topic's table. */
  flush({ topicId, isFirst }: FlushRequest): FlushState | null {
    const { metadata, clock, nodeId } = this.#sources;
    const id = `${metadata.clusterId}/${topicId}`;
    if (metadata.topicById(topicId) === undefined || this.#table(id).writerId !== nodeId) return null;
    if (isFirst || !this.#flushes.has(id)) this.#flushes.set(id, clock.wallMs());
    return { isOver: this.#flushes.get(id) === null, lagRecords: this.#reports.get(id)?.lagRecords ?? null };
  }

  get reports(): ReadonlyMap<string, TableReport> {
    return this.#reports;
  }

  /** Keeps a writer's report, and logs the problems that are new. */
  report(report: TableReport): void {
    const { metadata, logger } = this.#sources;
    const before = this.#reports.get(report.id);
    this.#reports.set(report.id, report);
    const flushMs = this.#flushes.get(report.id) ?? null;
    if (flushMs !== null && report.completeMs > flushMs) this.#flushes.set(report.id, null);
    const topic = metadata.topicById(topicIdOf(report.id))?.name;
    if (topic === undefined) return;
    if (report.error !== null && report.error !== before?.error)
      logger.error({ topic }, `cannot write the Iceberg table of ${topic}: ${report.error}`);
    if (report.warning !== null && report.warning !== before?.warning)
      logger.warn({ topic }, `Iceberg table of ${topic}: ${report.warning}`);
  }

  /** The tables of the cluster that need attention. A writer that has just started has not measured its lag yet. */
  async troubled(allReports: () => Promise<readonly TableReport[]>): Promise<readonly TroubledTable[]> {
    if (this.#enabled.size === 0) return [];
    const reports = new Map((await allReports()).map((report) => [report.id, report]));
    const nowMs = this.#sources.clock.wallMs();
    return this.all().flatMap(({ id, topic, pointer, settings }): TroubledTable[] => {
      const report = reports.get(id);
      if (settings === null || report === undefined) return [];
      const isLate =
        report.lagRecords !== null && tableLagMs(pointer, report, nowMs) > settings.commitIntervalMs + LATE_MS;
      if (report.error !== null) return [{ topic, trouble: 'failing' }];
      if (isLate) return [{ topic, trouble: 'late' }];
      if (pointer !== null && nowMs - (pointer.incompleteMs ?? 0) < INCOMPLETE_MS) {
        const { misfitRecords, missedRecords } = pointer;
        return [{ topic, trouble: 'incomplete', misfitRecords, missedRecords }];
      }
      return report.warning === null ? [] : [{ topic, trouble: 'setting' }];
    });
  }

  #check(wake: (() => void) | undefined): void {
    const { config, clock, nodeId } = this.#sources;
    const own = new Set(this.own().map(({ id }) => id));
    for (const known of [this.#reports, this.#flushes])
      for (const id of known.keys()) if (!own.has(id)) known.delete(id);
    let error: string | null = null;
    if (!config.boolean('remote.log.storage.system.enable'))
      error = `node ${nodeId} has no object store: set remote.log.storage.system.enable and object.store.url`;
    else if (wake === undefined)
      error = `node ${nodeId} serves no console, whose process writes the tables: give it a search.port, or see the warning at its start`;
    for (const id of own) {
      const known = this.#reports.get(id) ?? { id, lagRecords: null, completeMs: 0, error: null, warning: null };
      this.report(error === null ? known : { ...known, error });
    }
    if (own.size > 0 && error === null) wake?.();
    this.#timer = this.#enabled.size === 0 ? undefined : clock.setTimer(CHECK_MS, () => this.#check(wake));
  }

  #enabledIds(): readonly string[] {
    const { metadata } = this.#sources;
    const topics = [...this.#enabled].flatMap((name) => metadata.topic(name) ?? []);
    return topics.map(({ id }) => `${metadata.clusterId}/${id}`);
  }

  #table(id: string): IcebergTable {
    const { metadata, config } = this.#sources;
    const topicId = topicIdOf(id);
    const isForeign = id !== `${metadata.clusterId}/${topicId}`;
    const topic = isForeign ? undefined : metadata.topicById(topicId);
    const pointer = this.#pointers.get(id, TABLE_POINTER) ?? null;
    const settings = this.#settingsOf(topic);
    const leaderId = topic?.partitions.find((each) => each.leaderId !== -1)?.leaderId;
    const writerId = settings === null || leaderId === undefined ? null : metadata.state.ownerOf(leaderId);
    const name = topic?.name ?? pointer!.topic;
    const isCompacted = topic !== undefined && config.topicSettings(topic.configs).cleanupCompact;
    const flushMs = this.#flushes.get(id) ?? null;
    const table = { id, topic: name, topicId, hasTopic: topic !== undefined, isForeign, isCompacted };
    return { ...table, pointer, settings, writerId, ...(flushMs !== null && { flushMs }) };
  }

  #settingsOf(topic: TopicImage | undefined): IcebergTable['settings'] {
    // Resolving the settings of thousands of topics would slow down the start.
    if (topic?.configs.has('iceberg.enable') !== true) return null;
    const { iceberg, retentionMs, remoteSource } = this.#sources.config.topicSettings(topic.configs);
    // A restore appends records that it deletes again at its end.
    if (iceberg === undefined || remoteSource === RESTORING) return null;
    // With a longer interval, retention would always have to wait for the table.
    const intervalMsMax = retentionMs < 0 ? Number.POSITIVE_INFINITY : Math.max(CHECK_MS, retentionMs / 2);
    return { ...iceberg, commitIntervalMs: Math.min(iceberg.commitIntervalMs, intervalMsMax) };
  }
}

function topicIdOf(tableId: string): string {
  return tableId.slice(tableId.lastIndexOf('/') + 1);
}
