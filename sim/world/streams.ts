import { assert } from '../../src/base/index.ts';
import type { Machine } from './machine.ts';
import type { SimNetwork } from './network.ts';
import type { Scheduler, TimeUs } from './scheduler.ts';

/**
 * A lost segment is sent again after `RETRANSMIT_US`. A connection on which nothing gets through for `RESET_US` is
 * reset.
 */
const RETRANSMIT_US = 200_000;
const RESET_US = 15_000_000;
/** With this many bytes in transit in one direction, `write` asks the sender to wait. */
const WINDOW_BYTES = 256 * 1024;
/** On a slowed link, a write arrives in parts of this size. */
const SLOW_SEGMENT_BYTES = 16 * 1024;

type Links = Pick<SimNetwork<unknown>, 'isOpen' | 'transitUs' | 'isLost' | 'bytesPerMs'>;

/**
 * Why a connection ended: closed by the other end, broken, refused because nothing listens, or given up after silence.
 */
export type StreamEnd = 'closed' | 'reset' | 'refused' | 'timed-out';

/** Events of one end of a connection. They run on its machine, and never from within one of its own calls. */
export interface StreamEvents {
  /** The other end has accepted. Writing is allowed before that. */
  connected?(): void;
  data(bytes: Buffer): void;
  /** The window has room again after `write` returned false. */
  drain(): void;
  /** Nothing more will arrive. Called once, and not after this end called `close`. */
  closed(end: StreamEnd): void;
}

/** One end of a connection. Bytes arrive in order, each once, until it is closed or breaks. */
export interface SimStream {
  readonly remoteNode: number;
  /** Takes ownership of the bytes. False: wait for `drain`. Ignored once closed. */
  write(bytes: Buffer): boolean;
  close(): void;
}

export type Accept = (stream: SimStream) => StreamEvents;

/**
 * Connections between machines that behave like TCP over the simulated network: late, stalled or reset, but never
 * corrupt.
 */
export class SimStreams {
  readonly scheduler: Scheduler;
  private readonly network: Links;
  private readonly machines: ReadonlyMap<number, Machine>;
  private readonly listeners = new Map<string, { readonly incarnation: number; readonly accept: Accept }>();
  /** Open ends by machine, in the order in which they were opened. */
  private readonly open = new Map<number, Set<Endpoint>>();

  constructor(scheduler: Scheduler, network: Links, machines: ReadonlyMap<number, Machine>) {
    this.scheduler = scheduler;
    this.network = network;
    this.machines = machines;
  }

  /** Listens until the machine stops or the returned function is called. */
  listen(node: number, port: number, accept: Accept): () => void {
    const key = `${node}:${port}`;
    const { incarnation } = this.machine(node);
    assert(this.listeners.get(key)?.incarnation !== incarnation, `port ${key} is free`);
    this.listeners.set(key, { incarnation, accept });
    return () => this.listeners.delete(key);
  }

  /** Opens a connection, which can be written to at once. If it is refused or unreachable, `closed` is called. */
  connect(from: number, to: number, port: number, events: StreamEvents): SimStream {
    const near = new Endpoint(this, this.machine(from), to);
    const far = new Endpoint(this, this.machine(to), from);
    near.pair(far);
    near.events = events;
    near.sendToPeer(0, () => {
      const listener = this.listeners.get(`${to}:${port}`);
      if (listener?.incarnation !== far.machine.incarnation) {
        far.reset('refused');
        return;
      }
      far.events = listener.accept(far);
      if (near.events?.connected !== undefined) far.sendToPeer(0, () => near.events?.connected?.());
    });
    return near;
  }

  /** Resets all connections of a process that died while its host keeps running, so the other ends need no timeout. */
  resetAll(node: number): void {
    for (const endpoint of [...(this.open.get(node) ?? [])]) endpoint.reset('reset');
  }

  /** Forgets the connections of a process that has ended, without notifying it. */
  forgetAll(node: number): void {
    this.open.delete(node);
  }

  opened(endpoint: Endpoint): void {
    const { id } = endpoint.machine;
    const ends = this.open.get(id) ?? new Set();
    this.open.set(id, ends.add(endpoint));
  }

  ended(endpoint: Endpoint): void {
    this.open.get(endpoint.machine.id)?.delete(endpoint);
  }

  isOpen(from: number, to: number, sizeBytes = 0): boolean {
    return this.network.isOpen(from, to, sizeBytes);
  }

  bytesPerMs(from: number, to: number): number {
    return this.network.bytesPerMs(from, to);
  }

  /** Draws the transit time of one segment, which is sent again if it is lost. */
  transitUs(): TimeUs {
    let delayUs = this.network.transitUs();
    for (let tries = 0; tries < 10 && this.network.isLost(); tries++) delayUs += RETRANSMIT_US;
    return delayUs;
  }

  private machine(node: number): Machine {
    const machine = this.machines.get(node);
    assert(machine !== undefined, `there is a machine ${node}`);
    return machine;
  }
}

class Endpoint implements SimStream {
  readonly remoteNode: number;
  readonly machine: Machine;
  events: StreamEvents | undefined;
  private readonly streams: SimStreams;
  private readonly incarnation: number;
  private peer!: Endpoint;
  private isClosed = false;
  /** Closed by its owner, which gets no more events. */
  private isGivenUp = false;
  private isWaiting = false;
  private unreadBytes = 0;
  /** Segments in transit, oldest first. The window limits them, as far as the sender respects it. */
  private readonly underway: { readonly sizeBytes: number; readonly action: () => void }[] = [];
  /** When the newest segment arrives at the peer; later ones arrive after it. */
  private lastArrivalUs: TimeUs = 0;

  constructor(streams: SimStreams, machine: Machine, remoteNode: number) {
    this.streams = streams;
    this.machine = machine;
    this.incarnation = machine.incarnation;
    this.remoteNode = remoteNode;
    streams.opened(this);
  }

  pair(peer: Endpoint): void {
    this.peer = peer;
    peer.peer = this;
  }

  write(bytes: Buffer): boolean {
    if (this.isClosed) return false;
    this.unreadBytes += bytes.length;
    const bytesPerMs = this.streams.bytesPerMs(this.machine.id, this.remoteNode);
    if (bytesPerMs === 0) this.sendData(bytes);
    else {
      for (let at = 0; at < bytes.length; at += SLOW_SEGMENT_BYTES) {
        const segment = bytes.subarray(at, at + SLOW_SEGMENT_BYTES);
        const startUs = Math.max(this.lastArrivalUs, this.streams.scheduler.nowUs);
        this.lastArrivalUs = startUs + Math.ceil((segment.length * 1000) / bytesPerMs);
        this.sendData(segment);
      }
    }
    this.isWaiting = this.unreadBytes >= WINDOW_BYTES;
    return !this.isWaiting;
  }

  private sendData(bytes: Buffer): void {
    this.sendToPeer(bytes.length, () => {
      this.peer.events?.data(bytes);
      this.delivered(bytes.length);
    });
  }

  close(): void {
    this.isGivenUp = true;
    if (this.isClosed) return;
    const { peer } = this;
    this.sendToPeer(0, () => peer.end('closed'));
    this.shut();
  }

  /** Breaks the connection and notifies the peer when the network permits. */
  reset(end: StreamEnd): void {
    const { peer } = this;
    this.shut();
    this.tell(peer, end, this.streams.scheduler.nowUs + RESET_US);
  }

  /** Notifies the peer of the end when the network permits; after `giveUpUs`, the peer times out. */
  private tell(peer: Endpoint, end: StreamEnd, giveUpUs: TimeUs): void {
    const { scheduler } = this.streams;
    peer.machine.after(this.streams.transitUs(), () => {
      if (this.streams.isOpen(this.machine.id, peer.machine.id)) peer.end(end);
      else if (scheduler.nowUs < giveUpUs) peer.machine.after(RETRANSMIT_US, () => this.tell(peer, end, giveUpUs));
      else peer.end('timed-out');
    });
  }

  private shut(): void {
    this.isClosed = true;
    this.streams.ended(this);
  }

  /**
   * Runs `action` on the peer's machine, in order. If the peer's process has restarted, the connection is reset
   * instead.
   */
  sendToPeer(sizeBytes: number, action: () => void): void {
    assert(sizeBytes >= 0, 'sizes are not negative');
    const { scheduler } = this.streams;
    const arrivalUs = Math.max(this.lastArrivalUs, scheduler.nowUs + this.streams.transitUs());
    this.lastArrivalUs = arrivalUs;
    this.underway.push({ sizeBytes, action });
    scheduler.after(arrivalUs - scheduler.nowUs, () => this.arrive(scheduler.nowUs + RESET_US));
  }

  /** Delivers one segment, always the oldest, so that nothing overtakes a segment that had to be sent again. */
  private arrive(giveUpUs: TimeUs): void {
    const { peer, streams } = this;
    const { scheduler } = streams;
    const isOpen = streams.isOpen(this.machine.id, peer.machine.id, this.underway[0]?.sizeBytes);
    if (isOpen && peer.machine.isPowered && (peer.isGone() || !peer.machine.isUp)) {
      this.end(peer.events === undefined ? 'refused' : 'reset');
      return;
    }
    if (!isOpen || !peer.machine.isUp) {
      if (scheduler.nowUs >= giveUpUs) this.end('timed-out');
      else scheduler.after(RETRANSMIT_US, () => this.arrive(giveUpUs));
      return;
    }
    const action = this.underway.shift()?.action;
    peer.machine.run(() => {
      if (!peer.isClosed) action?.();
    });
  }

  private isGone(): boolean {
    return this.machine.incarnation !== this.incarnation;
  }

  private end(end: StreamEnd): void {
    if (this.isClosed || this.isGone()) return;
    this.shut();
    // A suspended machine may close the connection before it receives this event.
    this.machine.run(() => {
      if (!this.isGivenUp) this.events?.closed(end);
    });
  }

  private delivered(sizeBytes: number): void {
    this.unreadBytes -= sizeBytes;
    if (!this.isWaiting || this.unreadBytes >= WINDOW_BYTES / 2 || this.isGone()) return;
    this.isWaiting = false;
    this.machine.run(() => this.events?.drain());
  }
}
