import type { TimeUs } from '../world/scheduler.ts';
import type { Excuse } from './excuses.ts';
import type { RareState } from './rare-states.ts';

/** Maximum number of lines kept for a failure report. */
const LINES_MAX = 20_000;

/** In place of a node id: the event does not belong to one node. */
export const WORLD = -1;

/**
 * Keeps what happened: as a hash, which is equal for two runs of one seed, and optionally as text. Text costs far more
 * than the run itself, so a failing seed is run again with `keepsLines`.
 */
export class Trace {
  readonly keepsLines: boolean;
  /** How often the run has reached each rare state. */
  readonly reached = new Map<RareState, number>();
  /** How often a check has used each excuse. */
  readonly excused = new Map<Excuse, number>();
  private readonly lines: string[] = [];
  private readonly kindHashes = new Map<string, number>();
  private low = 0x243f6a88;
  private high = 0x13198a2e;

  constructor(keepsLines = false) {
    this.keepsLines = keepsLines;
  }

  /**
   * Adds one event of `kind` on `node`, or on {@link WORLD}, with up to three integers; `describe` is only called for
   * text.
   */
  event(atUs: TimeUs, kind: string, node: number, a = 0, b = 0, c = 0, describe?: () => string): void {
    this.mix(this.hashOfKind(kind) ^ node);
    this.mix(atUs);
    this.mix(Math.floor(atUs / 2 ** 32));
    this.mix(a);
    this.mix(b);
    this.mix(c);
    if (!this.keepsLines) return;
    const who = node === WORLD ? '  ' : `n${node}`;
    const what = describe === undefined ? `${a} ${b} ${c}` : describe();
    this.lines.push(`${(atUs / 1000).toFixed(3).padStart(11)} ms ${who} ${kind} ${what}`);
    if (this.lines.length > LINES_MAX) this.lines.splice(0, LINES_MAX / 2);
  }

  reach(state: RareState): void {
    this.reached.set(state, (this.reached.get(state) ?? 0) + 1);
  }

  /** Counts an excuse. Returns true, so that it can end the condition of a check. */
  excuse(excuse: Excuse): true {
    this.excused.set(excuse, (this.excused.get(excuse) ?? 0) + 1);
    return true;
  }

  /** Returns 16 hexadecimal digits that cover all events so far. */
  hash(): string {
    return (this.high >>> 0).toString(16).padStart(8, '0') + (this.low >>> 0).toString(16).padStart(8, '0');
  }

  /** Returns the newest `count` lines, oldest first; none unless `keepsLines`. */
  tail(count: number): readonly string[] {
    return this.lines.slice(-count);
  }

  private mix(value: number): void {
    this.low = Math.imul(this.low ^ value, 0x9e3779b1);
    this.low ^= this.low >>> 15;
    this.high = Math.imul((this.high ^ this.low) + 0x7f4a7c15, 0x85ebca77);
    this.high = (this.high << 13) | (this.high >>> 19);
  }

  private hashOfKind(kind: string): number {
    let hash = this.kindHashes.get(kind);
    if (hash === undefined) {
      hash = 0x811c9dc5;
      for (let position = 0; position < kind.length; position++) {
        hash = Math.imul(hash ^ kind.charCodeAt(position), 0x01000193);
      }
      this.kindHashes.set(kind, hash);
    }
    return hash;
  }
}
