import { join } from 'node:path';
import type { VectorTrouble } from '../../api/index.ts';
import type { SchemaMethods } from '../../schemas/index.ts';
import { FairLimiter, type UserName, type VectorTopic, vectorsFolder, type WebHost } from '../api/index.ts';
import { SearchError } from '../search/index.ts';
import { type Follower, namesIn, type StoreThread, sharedStore } from '../store/index.ts';
import { serviceAddress } from './embedding-service.ts';
import { folderOf } from './file-names.ts';
import type { VectorHostMethods, VectorList, VectorReport, VectorSetup } from './messages.ts';

/** Vectors are late if they have not advanced for this long, or have lagged by more than this many records. */
const [KEEPING_UP_RECORDS, LATE_MS] = [1_000, 600_000];
/** How long the diagnosis mentions records that have failed. */
const FAILED_MS = 86_400_000;

/** Maximum number of searches for vectors that run, and that run or wait. */
const [SEARCHES_MAX, WAITING_MAX] = [4, 64];

export const NEEDS_FOLDER = 'vectors of texts need a server with a data folder';

/** The vectors of this node. Runs the thread that keeps them, and tells the server about their troubles. */
export class VectorStore implements Follower {
  readonly #searches = new FairLimiter(SEARCHES_MAX);
  readonly #host: WebHost;
  readonly #root: string | undefined;
  /** By folder. `completeMs`: when the vectors last kept up with the records. */
  readonly #reports = new Map<string, VectorReport & { readonly completeMs: number }>();
  #thread: StoreThread<object> | undefined;
  /** The server may still have the troubles of an earlier web process. */
  #told: string | undefined;
  #isClosed = false;
  isBusy = false;

  constructor(host: WebHost) {
    this.#host = host;
    const { dataDir } = host.facts;
    this.#root = dataDir === null ? undefined : vectorsFolder(dataDir);
    host.shared.get(sharedStore).followers.add(this);
  }

  get reports(): readonly VectorReport[] {
    return [...this.#reports.values()];
  }

  /** Undefined if the topic has no stored vectors. */
  folderOf({ topicId, source }: VectorTopic): string | undefined {
    return this.#root === undefined || source === null ? undefined : join(this.#root, folderOf(topicId, source));
  }

  /** Why the topic's vectors do not advance on this node. */
  errorOf({ topicId, source }: VectorTopic): string | null {
    if (source === null) return null;
    if (this.#root === undefined) return source.model === null ? null : NEEDS_FOLDER;
    return this.#reports.get(folderOf(topicId, source))?.error ?? null;
  }

  /** Runs a search in its turn, which limits the memory of filters. Throws SearchError if too many wait. */
  async inTurn<Result>(user: UserName, search: () => Promise<Result>): Promise<Result> {
    if (!this.#searches.isFull(user, WAITING_MAX)) return this.#searches.run(user, search);
    const message = `${WAITING_MAX} searches for vectors are running: try again in a moment`;
    throw new SearchError(message, 'es_rejected_execution_exception', 429);
  }

  async close(): Promise<void> {
    this.#isClosed = true;
    await this.#thread?.close();
  }

  async poll(): Promise<void> {
    const { ownNode, logger } = this.#host;
    try {
      const topics = await ownNode.ask('vectorTopics', null);
      const folders = new Set(topics.map(({ topicId, source }) => folderOf(topicId, source!)));
      for (const folder of this.#reports.keys()) if (!folders.has(folder)) this.#reports.delete(folder);
      this.isBusy = this.#root !== undefined && (topics.length > 0 || namesIn(this.#root).length > 0);
      if (!this.isBusy) await this.#thread?.stop();
      else if (!this.#isClosed) {
        this.#thread ??= this.#newThread();
        this.#thread.tell({ kind: 'topics', topics } satisfies VectorList);
      }
      const troubles = topics.flatMap((each) => this.#troubleOf(each) ?? []);
      if (JSON.stringify(troubles) !== this.#told) await ownNode.ask('vectorReport', troubles);
      this.#told = JSON.stringify(troubles);
    } catch (error) {
      logger.debug({ err: error }, 'the server does not say which topics have vectors');
    }
  }

  #troubleOf(own: VectorTopic): VectorTrouble | undefined {
    const { topic, topicId, source } = own;
    const [reason, report] = [this.errorOf(own), this.#reports.get(folderOf(topicId, source!))];
    if (reason !== null) return { topic, trouble: 'failing', reason };
    if (report === undefined) return undefined;
    if (performance.now() - report.completeMs > LATE_MS) return { topic, trouble: 'late', records: report.lagRecords };
    if (Date.now() - (report.failure?.ms ?? 0) > FAILED_MS) return undefined;
    return { topic, trouble: 'incomplete', records: report.failedRecords };
  }

  #newThread(): StoreThread<object> {
    const { facts, config, ownNode, logger } = this.#host;
    const store = this.#host.shared.get(sharedStore);
    const { figures } = store.budget;
    const setup: VectorSetup = { facts, folder: this.#root!, address: serviceAddress(config), figures };
    const methods: Omit<VectorHostMethods, keyof SchemaMethods> = {
      ask: ({ name, parameter }) => ownNode.ask(name, parameter as never),
      warn: (message) => logger.warn({}, message),
      report: (report) => {
        // With steady traffic, the lag is never quite 0.
        const before = this.#reports.get(report.folder);
        const { lagRecords, reached } = report;
        const keepsUp =
          before === undefined || lagRecords === 0 || (lagRecords <= KEEPING_UP_RECORDS && reached !== before.reached);
        this.#reports.set(report.folder, { ...report, completeMs: keepsUp ? performance.now() : before.completeMs });
      },
    };
    return store.newThread('web/vectors/vectors', setup, methods, () => store.budget.note('vectors', 0));
  }
}

/** The vectors of the process, for `host.shared`. */
export function sharedVectors(host: WebHost): VectorStore {
  return new VectorStore(host);
}
