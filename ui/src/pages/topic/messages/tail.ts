import { send, withQuery } from '../../../request.ts';
import type { RecordNotes } from './loader.ts';
import { type RecordRow, topicPath } from './types.ts';
import { type View, viewQuery } from './view.ts';

/** Maximum records shown per second; more would be unreadable and slow down the page. The server counts the rest. */
const RATE_MAX = 500;
const ROWS_MAX = 2_000;
/** The table is drawn again at most at this interval. */
const DRAW_MS = 100;
const RECONNECT_MS = 1_000;

export interface Tailed {
  /** The newest first. */
  readonly records: readonly RecordRow[];
  /** Records that arrived while the list was held. */
  readonly heldCount: number;
  /** Records in the last second. */
  readonly perSecond: number;
  readonly skipped: number;
  readonly isConnected: boolean;
  readonly error?: Error;
  readonly caveats?: RecordNotes;
}

/** Follows a topic. */
export class Tail {
  readonly #path: string;
  readonly #onChange: (tailed: Tailed) => void;
  readonly #controller = new AbortController();
  #connection = new AbortController();
  #previewLength: number;
  #tailed: Tailed = { records: [], heldCount: 0, perSecond: 0, skipped: 0, isConnected: false };
  #arrived: RecordRow[] = [];
  /** Records after the last event id, which a new connection receives again. */
  #unconfirmed: RecordRow[] = [];
  #timer: ReturnType<typeof setTimeout> | undefined;
  #isHeld = false;
  #lastId = '';
  #counted = 0;
  #countedMs = performance.now();

  constructor(topic: string, view: View, previewLength: number, onChange: (tailed: Tailed) => void) {
    const query = { ...viewQuery(view), values: 'text', rate: RATE_MAX };
    this.#path = withQuery(`${topicPath(topic)}/tail`, query);
    this.#previewLength = previewLength;
    this.#onChange = onChange;
    void this.#follow();
  }

  /** Freezes or releases the list. Records that arrive while it is frozen are counted. */
  hold(isHeld: boolean): void {
    if (this.#isHeld === isHeld) return;
    this.#isHeld = isHeld;
    this.#draw();
  }

  /** Applies to future records. The list stays, and a new connection continues where the old one ends. */
  setPreviewLength(length: number): void {
    if (this.#previewLength === length) return;
    this.#previewLength = length;
    this.#connection.abort();
  }

  close(): void {
    this.#controller.abort();
    clearTimeout(this.#timer);
  }

  async #follow(): Promise<void> {
    const { signal } = this.#controller;
    while (!signal.aborted) {
      this.#connection = new AbortController();
      this.#unconfirmed = [];
      try {
        const response = await send(`${this.#path}&maxLength=${this.#previewLength}`, {
          signal: AbortSignal.any([signal, this.#connection.signal]),
          headers: this.#lastId === '' ? {} : { 'last-event-id': this.#lastId },
        });
        this.#change({ isConnected: true, caveats: {} });
        const reader = response.body!.pipeThrough(new TextDecoderStream()).getReader();
        let rest = '';
        for (let read = await reader.read(); !read.done; read = await reader.read()) {
          const events = (rest + read.value).split('\n\n');
          rest = events.pop()!;
          for (const event of events) this.#take(event);
        }
      } catch (error) {
        if (signal.aborted) return;
        if (this.#connection.signal.aborted) continue;
        // Retrying does not help an invalid filter, but does help while the server restarts.
        const status = (error as { status?: number }).status ?? 0;
        if (status >= 400 && status < 500) return this.#change({ isConnected: false, error: error as Error });
        if (status === 503) this.#change({ caveats: { warnings: [(error as Error).message] } });
      }
      this.#change({ isConnected: false });
      await new Promise((resolve) => setTimeout(resolve, RECONNECT_MS));
    }
  }

  #take(event: string): void {
    let [type, data] = ['message', ''];
    for (const line of event.split('\n')) {
      if (line.startsWith('data: ')) data = line.slice(6);
      else if (line.startsWith('event: ')) type = line.slice(7);
      else if (line.startsWith('id: ')) this.#confirm(line.slice(4));
    }
    if (data === '') return;
    const value = JSON.parse(data);
    if (type === 'skipped') {
      this.#counted += value.count;
      this.#tailed = { ...this.#tailed, skipped: this.#tailed.skipped + value.count };
    } else if (type === 'failed') this.#tailed = { ...this.#tailed, error: new Error(value.error) };
    else if (type === 'caveats') this.#tailed = { ...this.#tailed, caveats: value };
    else this.#unconfirmed.push(value);
    this.#timer ??= setTimeout(() => this.#draw(), DRAW_MS);
  }

  #confirm(id: string): void {
    this.#lastId = id;
    this.#counted += this.#unconfirmed.length;
    this.#arrived.push(...this.#unconfirmed.splice(0));
    if (this.#arrived.length > 2 * ROWS_MAX) this.#arrived = this.#arrived.slice(-ROWS_MAX);
    this.#timer ??= setTimeout(() => this.#draw(), DRAW_MS);
  }

  #draw(): void {
    clearTimeout(this.#timer);
    this.#timer = undefined;
    const nowMs = performance.now();
    if (nowMs - this.#countedMs >= 1_000) {
      const perSecond = Math.round((1_000 * this.#counted) / (nowMs - this.#countedMs));
      [this.#counted, this.#countedMs] = [0, nowMs];
      this.#tailed = { ...this.#tailed, perSecond };
      // Draw once more, so that the rate falls when nothing arrives.
      if (perSecond > 0) this.#timer = setTimeout(() => this.#draw(), 1_100);
    }
    if (this.#isHeld) {
      this.#change({ heldCount: this.#arrived.length });
      return;
    }
    const records = [...this.#arrived.reverse(), ...this.#tailed.records].slice(0, ROWS_MAX);
    this.#arrived = [];
    this.#change({ records, heldCount: 0 });
  }

  #change(changes: Partial<Tailed>): void {
    this.#tailed = { ...this.#tailed, ...changes };
    this.#onChange(this.#tailed);
  }
}
