import type { Commit, Definition, Progress, RunReport, SavedQuery } from '../../saved-queries/index.ts';
import type { BrowserSession, RemoteUser } from './session-questions.ts';

interface OfQuery {
  readonly name: string;
  /** Undefined without authentication. */
  readonly user?: RemoteUser | undefined;
}

/** What the runner needs to know between the runs of a schedule. */
export interface ScheduleEntry {
  readonly name: string;
  readonly savedMs: number;
  readonly hasNotices: boolean;
}

/** The node stores saved queries, checks who may use them, and commits their runs. Rejections have an HTTP status. */
export interface SavedQueryQuestions {
  /** Returns the queries that the user may see: one, or with a null name, all. */
  readonly savedQueries: {
    readonly parameter: Omit<OfQuery, 'name'> & { readonly name: string | null };
    readonly answer: readonly (SavedQuery & { readonly mayChange: boolean })[];
  };
  /** The SQL of the views that the user may see, by their names. */
  readonly savedViews: {
    readonly parameter: Omit<OfQuery, 'name'>;
    readonly answer: readonly (readonly [name: string, sql: string])[];
  };
  /** `owner` defaults to the user. */
  readonly saveQuery: {
    readonly parameter: OfQuery & {
      readonly definition: Definition;
      readonly reads: readonly string[] | null;
      readonly owner?: string | undefined;
      readonly progress?: Progress | undefined;
      readonly validateOnly?: boolean;
    };
    readonly answer: null;
  };
  readonly deleteQuery: { readonly parameter: OfQuery; readonly answer: null };
  readonly muteQuery: { readonly parameter: OfQuery & { readonly untilMs: number | null }; readonly answer: null };
  /** Null if no node is known to run the schedules. */
  readonly runReports: {
    readonly parameter: null;
    readonly answer: { readonly nodeId: number; readonly reports: Readonly<Record<string, RunReport>> } | null;
  };
  /** Takes the reports that have changed. Returns the schedules, or null unless this node runs them. */
  readonly schedules: {
    readonly parameter: Readonly<Record<string, RunReport>>;
    readonly answer: { readonly consoleUrl: string; readonly entries: readonly ScheduleEntry[] } | null;
  };
  /** Completes an interrupted commit, and returns the query; null if it is deleted. */
  readonly beginRun: { readonly parameter: string; readonly answer: SavedQuery | null };
  /** Checks the rights of a query's owner, and returns a session of that user; null without authentication. */
  readonly ownerSession: { readonly parameter: string; readonly answer: BrowserSession | null };
  /** False if the run has no effect, because the query or its progress has changed meanwhile. */
  readonly commitRun: { readonly parameter: Commit; readonly answer: boolean };
  /** What is to be delivered for a query, which may be deleted. */
  readonly notifications: {
    readonly parameter: string;
    readonly answer: Pick<SavedQuery, 'name' | 'definition' | 'progress' | 'notices'>;
  };
  readonly noticeDelivered: {
    readonly parameter: { readonly name: string; readonly receiver: string; readonly serial: number };
    readonly answer: null;
  };
}
