import type { Collected } from './collector.ts';
import type { Read } from './read.ts';

/** A collector for a thread to run. */
export interface CollectorCall {
  /** The URL of its program, whose default export is a MakeCollector. */
  readonly program: string;
  readonly task: unknown;
}

export interface ReadMethods {
  readonly read: (call: CollectorCall & { readonly read: Read }) => Promise<Collected<unknown>>;
}

export interface ReadSetup {
  /** Maximum size of the columns that the thread keeps. */
  readonly cacheBytes: number;
  /** Added to that of the web process. */
  readonly niceness: number;
}
