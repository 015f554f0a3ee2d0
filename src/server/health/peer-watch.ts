import type { Clock, Symptom } from '../../base/index.ts';
import type { PeerEvent, Transport } from '../../transport/index.ts';

/** A peer is still sending if it was heard within this time, and this long after the connection to it has failed. */
const HEARD_MS = 2_000;
/** A network that drops only large packets lets each new connection open, so it shows as repeated breaks. */
const BREAKS_MIN = 3;
const BREAKS_WINDOW_MS = 30_000;

/** Judges the connections of this node to each peer. */
export class PeerWatch {
  readonly #transport: Pick<Transport, 'peer'>;
  readonly #clock: Pick<Clock, 'monotonicMs'>;
  /** Since when each peer is not up. */
  readonly #lostMs = new Map<number, number>();
  /** The times of the latest breaks. */
  readonly #breaks = new Map<number, readonly number[]>();
  readonly close: () => void;

  constructor(transport: Pick<Transport, 'peer' | 'onPeer'>, clock: Pick<Clock, 'monotonicMs'>) {
    this.#transport = transport;
    this.#clock = clock;
    this.close = transport.onPeer((event) => this.#note(event));
  }

  symptomOf(peer: number): Omit<Symptom, 'peerId'> | undefined {
    const nowMs = this.#clock.monotonicMs();
    const { state, reason = 'it is not connected yet', lastHeardMs } = this.#transport.peer(peer);
    if (state !== 'up') {
      const isHeard = lastHeardMs > Math.max(nowMs - HEARD_MS, (this.#lostMs.get(peer) ?? 0) + HEARD_MS);
      return { kind: isHeard ? 'one-way-peer' : 'unreachable-peer', detail: reason };
    }
    const firstBreakMs = this.#breaks.get(peer)?.at(-BREAKS_MIN) ?? Number.NEGATIVE_INFINITY;
    if (nowMs - firstBreakMs > BREAKS_WINDOW_MS) return undefined;
    return { kind: 'unreachable-peer', detail: 'connections open, but break again and again, as with a wrong MTU' };
  }

  #note({ peer, state }: PeerEvent): void {
    const nowMs = this.#clock.monotonicMs();
    if (state === 'up') this.#lostMs.delete(peer);
    else if (!this.#lostMs.has(peer)) this.#lostMs.set(peer, nowMs);
    // The end of a process breaks connections too.
    if (state === 'dead') this.#breaks.delete(peer);
    if (state === 'connecting') this.#breaks.set(peer, [...(this.#breaks.get(peer) ?? []), nowMs].slice(-BREAKS_MIN));
  }
}
