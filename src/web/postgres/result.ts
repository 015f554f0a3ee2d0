import { type QueryEvent, stateError } from '../sql/index.ts';
import { ChangedTypes, type Column, columnOf, type Notice } from './backend.ts';
import { type Rows, Spool, type SpoolSpace } from './spool.ts';

export type Source = (signal: AbortSignal) => AsyncGenerator<QueryEvent, void>;

/**
 * The columns and rows of a query. The engine starts again when a value does not fit its column, so the rows are kept
 * back until it has finished or the spool is full. That also frees the engine while the client reads.
 */
export class Result {
  columns: readonly Column[] = [];
  /** The OIDs of the parameters' types, in the description of a query. */
  parameters: readonly number[] = [];
  /** The caller removes those that it has sent. */
  readonly notices: Notice[] = [];
  readonly #stopped = new AbortController();
  readonly #events: AsyncGenerator<QueryEvent, void>;
  readonly #spool: Spool;
  #opened: Promise<void> | undefined;
  #isAnnounced = false;
  #hasEnded = false;
  /** The part of a piece that the last call did not want. */
  #rest: Rows | undefined;
  #timer: NodeJS.Timeout | undefined;

  constructor(source: Source, space: SpoolSpace) {
    this.#events = source(this.#stopped.signal);
    this.#spool = new Spool(space);
  }

  /** Runs the query until its columns are final, or must be announced. */
  open(): Promise<void> {
    this.#opened ??= (async () => {
      for (let rows = await this.#nextRows(); rows !== undefined; rows = await this.#nextRows())
        if (!(await this.#spool.add(rows))) break;
      this.#isAnnounced = true;
    })();
    return this.#opened;
  }

  /** At least one row and at most `rowsMax`; undefined at the end. Call `open` first. */
  async next(rowsMax: number): Promise<Rows | undefined> {
    this.#stopped.signal.throwIfAborted();
    const rows = this.#rest ?? (this.#spool.isEmpty ? await this.#nextRows() : await this.#spool.take());
    this.#rest = undefined;
    if (rows === undefined) await this.#spool.clear();
    if (rows === undefined || rows.rowCount <= rowsMax) return rows;
    const { bytes, rowCount } = rows;
    const view = new DataView(bytes.buffer, bytes.byteOffset);
    let end = 0;
    for (let row = 0; row < rowsMax; row++) end += 1 + view.getInt32(end + 1);
    this.#rest = { bytes: bytes.subarray(end), rowCount: rowCount - rowsMax };
    return { bytes: bytes.subarray(0, end), rowCount: rowsMax };
  }

  /** Replaces the time limit. It holds only while the query needs an engine. */
  limit(timeoutMs: number, error: () => Error): void {
    clearTimeout(this.#timer);
    if (!this.#hasEnded) this.#timer = setTimeout(() => this.stop(error()), timeoutMs);
  }

  /** Makes the pending and all further calls fail. */
  stop(reason: unknown): void {
    this.#stopped.abort(reason);
  }

  async close(): Promise<void> {
    clearTimeout(this.#timer);
    this.stop(stateError('34000', 'the portal is closed'));
    await this.#events.return();
    await this.#spool.clear();
  }

  async #nextRows(): Promise<Rows | undefined> {
    while (!this.#hasEnded) {
      const { done, value: event } = await this.#events.next();
      if (done) {
        this.#hasEnded = true;
        clearTimeout(this.#timer);
      } else if (event.kind === 'rows') return event;
      else if (event.kind === 'parameters') this.parameters = event.types;
      else if (event.kind === 'warnings') this.#note('WARNING', event.warnings);
      else if (event.kind === 'hints') this.#note('NOTICE', event.hints);
      else if (event.kind === 'columns') {
        const columns = event.columns.map(columnOf);
        if (this.#isAnnounced) throw changeError(changeOf(this.columns, columns));
        this.columns = columns;
        await this.#spool.clear();
      }
    }
    return undefined;
  }

  #note(severity: Notice['severity'], texts: readonly string[]): void {
    for (const text of texts) this.notices.push({ severity, text });
  }
}

function changeError(change: string | undefined): Error {
  if (change !== undefined) return new ChangedTypes(change);
  const cause = 'a nested field has changed its type, or another user needed the engine';
  return stateError('40001', `the query had to start again after its first rows: ${cause}`, 'run it again');
}

/** The first difference that would make a client misread the rows; undefined if there is none. */
export function changeOf(announced: readonly Column[], found: readonly Column[]): string | undefined {
  if (announced.length !== found.length) return `there are ${found.length} columns instead of ${announced.length}`;
  const changed = announced.find(({ name, oid }, at) => name !== found[at]!.name || oid !== found[at]!.oid);
  return changed && `the column ${changed.name} has changed`;
}
