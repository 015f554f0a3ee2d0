import type { AnswerNotes } from '../../../components/index.ts';
import { request, requestLines, withQuery } from '../../../request.ts';
import type { RecordRow } from './types.ts';
import { keyOf, topicPath } from './types.ts';
import { isFiltered, startKind, type View, viewQuery } from './view.ts';

const PAGE_RECORDS = 100;
const HITS = 50;

export interface Progress {
  readonly scannedRecords: number;
  readonly totalRecords: number;
  readonly hits: number;
  readonly place: { readonly partition: number; readonly offset: number; readonly timestampMs: number } | null;
}

export interface Faults {
  readonly count: number;
  readonly first: {
    readonly message: string;
    readonly line?: number;
    readonly column?: number;
    readonly partition: number;
    readonly offset: number;
  };
}

export interface RecordNotes extends AnswerNotes {
  /** Partitions that cannot be read. */
  readonly gaps?: readonly { readonly partition: number }[];
}

export interface Loaded {
  readonly records: readonly RecordRow[];
  readonly isLoading: boolean;
  /** There is nothing more in this direction. */
  readonly isEnd: boolean;
  /** There is nothing before the first record. */
  readonly isStart?: boolean;
  readonly error?: Error;
  /** Number of records prepended since the first load. */
  readonly earlierCount: number;
  /** The progress of a search. */
  readonly progress?: Progress;
  readonly faults?: Faults;
  readonly caveats?: RecordNotes;
}

interface Page extends RecordNotes {
  readonly records: readonly RecordRow[];
  readonly older?: string | null;
  readonly newer?: string;
}

interface SearchLine extends Page {
  readonly progress: Progress;
  readonly faults?: Faults;
  readonly isComplete?: boolean;
  readonly error?: string;
}

/** Loads the records of a view, a page or some matches at a time. */
export class Loader {
  /** Maximum characters of keys and values; a change applies from the next request on. */
  previewLength: number;
  readonly #topic: string;
  readonly #query: Record<string, string>;
  readonly #isNewestFirst: boolean;
  readonly #isSearch: boolean;
  readonly #onChange: (loaded: Loaded) => void;
  #loaded: Loaded = { records: [], isLoading: false, isEnd: false, earlierCount: 0 };
  #cursor: string | undefined;
  /** Cursor for the records before the first one; null if there are none. */
  #earlier: string | null | undefined;
  #controller: AbortController | undefined;

  constructor(topic: string, view: View, previewLength: number, onChange: (loaded: Loaded) => void) {
    this.previewLength = previewLength;
    this.#topic = topic;
    this.#query = viewQuery(view);
    this.#isNewestFirst = startKind(view.start) === 'newest';
    this.#isSearch = isFiltered(view);
    this.#onChange = onChange;
  }

  /** Loads the next records, unless a load is running or the end is reached. */
  async more(): Promise<void> {
    if (this.#controller !== undefined || this.#loaded.isEnd) return;
    const controller = new AbortController();
    this.#controller = controller;
    this.#change({ isLoading: true });
    try {
      if (this.#isSearch) await this.#search(controller.signal);
      else {
        const page = await request<Page>(this.#path('records', PAGE_RECORDS), { signal: controller.signal });
        this.#add(page, page.records.length === 0);
      }
    } catch (error) {
      if (!controller.signal.aborted) this.#change({ error: error as Error, isEnd: true });
    }
    if (this.#controller === controller) {
      this.#controller = undefined;
      this.#change({ isLoading: false });
    }
  }

  /** Loads the records before the first one, in a list that begins at a time or offset. */
  async before(): Promise<void> {
    if (this.#controller !== undefined || this.#earlier === undefined || this.#earlier === null) return;
    const controller = new AbortController();
    this.#controller = controller;
    const { signal } = controller;
    const prepend = (page: Page & Pick<SearchLine, 'error'>): void => {
      if (signal.aborted) return;
      if (page.error !== undefined) throw new Error(page.error);
      this.#earlier = this.#isNewestFirst ? page.newer : page.older;
      const { records, earlierCount } = this.#loaded;
      this.#change({
        records: [...page.records.toReversed(), ...records],
        earlierCount: earlierCount + page.records.length,
        isStart: this.#earlier === null,
        ...(page.gaps !== undefined && { caveats: page }),
      });
    };
    this.#change({ isLoading: true });
    try {
      if (this.#isSearch) await requestLines(this.#path('records/search', HITS, this.#earlier), { signal }, prepend);
      else prepend(await request<Page>(this.#path('records', PAGE_RECORDS, this.#earlier), { signal }));
    } catch (error) {
      if (!signal.aborted) this.#change({ error: error as Error });
    }
    if (this.#controller === controller) this.stop();
  }

  /** Stops a search and keeps its results. */
  stop(): void {
    this.#controller?.abort();
    this.#controller = undefined;
    this.#change({ isLoading: false });
  }

  /** Ends loading when the view is no longer shown. */
  close(): void {
    this.#controller?.abort();
  }

  async #search(signal: AbortSignal): Promise<void> {
    const before = this.#loaded.progress;
    await requestLines<SearchLine>(this.#path('records/search', HITS), { signal }, (line) => {
      if (signal.aborted) return;
      if (line.error !== undefined) throw new Error(line.error);
      this.#add(line, line.isComplete === true && line.progress.hits < HITS);
      const { scannedRecords, totalRecords, hits } = line.progress;
      // A search resumes at its last match, slightly before where it stopped.
      const progress =
        before === undefined
          ? line.progress
          : {
              ...line.progress,
              hits: before.hits + hits,
              scannedRecords: before.totalRecords - (totalRecords - scannedRecords),
              totalRecords: before.totalRecords,
            };
      this.#change({ progress, ...(line.faults === undefined ? {} : { faults: line.faults }) });
    });
  }

  #path(path: string, limit: number, cursor = this.#cursor): string {
    const start = cursor === undefined ? this.#query : { ...this.#query, from: '', offset: '', timestamp: '', cursor };
    return withQuery(`${topicPath(this.#topic)}/${path}`, {
      ...start,
      limit,
      values: 'text',
      maxLength: this.previewLength,
    });
  }

  #add({ records, older, newer, ...notes }: Page, isLast: boolean): void {
    const known = new Set(this.#loaded.records.map(keyOf));
    const fresh = records.filter((record) => !known.has(keyOf(record)));
    const next = this.#isNewestFirst ? older : newer;
    this.#earlier ??= this.#isNewestFirst ? newer : older;
    if (next !== undefined && next !== null) this.#cursor = next;
    const all = fresh.length === 0 ? this.#loaded.records : [...this.#loaded.records, ...fresh];
    // The list lacks the records of a gap even if the partition is back for a later page.
    const before = this.#loaded.caveats;
    const caveats = before?.gaps !== undefined && notes.gaps === undefined ? before : notes;
    this.#change({ caveats, records: all, isStart: this.#earlier === null, isEnd: isLast || next === null });
  }

  #change(changes: Partial<Loaded>): void {
    this.#loaded = { ...this.#loaded, ...changes };
    this.#onChange(this.#loaded);
  }
}
