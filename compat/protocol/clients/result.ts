/** Result of one check with one client. */
export interface Result {
  readonly client: string;
  readonly check: string;
  readonly outcome: 'passed' | 'failed' | 'skipped';
  readonly seconds: number;
  /** The last output lines of a failed check. */
  readonly detail: string;
}
