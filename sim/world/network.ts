import { assert } from '../../src/base/index.ts';
import type { SeededRandom } from './random.ts';
import type { Scheduler, TimeUs } from './scheduler.ts';

/** Current conditions on all links. Chances per thousand, delays in microseconds. */
export interface LinkQuality {
  readonly lossPermille: number;
  readonly duplicatePermille: number;
  /** The usual one-way delay; the heavy tail reaches up to `delayUsMax`. */
  readonly delayUs: number;
  readonly delayUsMax: number;
  /** Whether messages of one link keep their order, as on one connection. */
  readonly ordered: boolean;
  /**
   * Chance of a second copy that arrives seconds later: from an old term, before a restart, or from an old connection.
   */
  readonly lateCopyPermille: number;
}

export const GOOD_LINKS: LinkQuality = {
  lossPermille: 0,
  duplicatePermille: 0,
  delayUs: 500,
  delayUsMax: 2_000,
  ordered: true,
  lateCopyPermille: 0,
};

/** Maximum delay of such a late copy. */
const LATE_COPY_US_MAX = 20_000_000;
/** Maximum queue of a slow link; further messages are dropped. */
const SLOW_LINK_QUEUE_BYTES_MAX = 64 * 1024;
/**
 * Maximum number of messages in transit on a link that reorders them; further ones are dropped. Reordering makes a leader
 * send its window again and again, so that a run could take hours. Ordered links, which the transport has, are not
 * limited: there, such a flood is a defect.
 */
export const REORDERED_MESSAGES_MAX = 1024;

interface Link {
  /** Number of faults that keep the link shut; 0: open. */
  shutBy: number;
  /** Larger segments of a connection are dropped, as with a wrong MTU. */
  segmentBytesMax: number;
  /** 0: not slowed. */
  bytesPerMs: number;
  /** When a slowed link has sent everything queued. */
  busyUntilUs: TimeUs;
  /** The latest arrival so far, to keep the order. */
  lastArrivalUs: TimeUs;
  inTransit: number;
}

/** Reverts one fault; has no effect after {@link SimNetwork.heal}. */
export type Release = () => void;

/**
 * Delivers messages between nodes with ids up to `nodeMax`. They can be lost, duplicated, delayed, reordered or many seconds
 * late, and links can be shut or slowed.
 */
export class SimNetwork<Message> {
  linkQuality: LinkQuality = GOOD_LINKS;
  sentCount = 0;
  droppedCount = 0;
  private readonly scheduler: Scheduler;
  private readonly random: SeededRandom;
  private readonly nodeMax: number;
  /** By receiver and sender; a link is created with its first message. */
  private readonly links = new Map<number, Map<number, Link>>();
  private readonly deliver: (from: number, to: number, message: Message) => void;
  private healCount = 0;

  constructor(
    scheduler: Scheduler,
    random: SeededRandom,
    nodeMax: number,
    deliver: (from: number, to: number, message: Message) => void,
  ) {
    this.scheduler = scheduler;
    this.random = random;
    this.deliver = deliver;
    this.nodeMax = nodeMax;
  }

  /** Returns false if the message was dropped at once, as a refused or reset connection would reveal. */
  send(from: number, to: number, message: Message, sizeBytes: number): boolean {
    const link = this.link(from, to);
    this.sentCount++;
    const isFull = !this.linkQuality.ordered && link.inTransit >= REORDERED_MESSAGES_MAX;
    if (link.shutBy > 0 || isFull || this.isLost()) {
      this.droppedCount++;
      return false;
    }
    const queuedUs = this.queueOnSlowLink(link, sizeBytes);
    if (queuedUs === undefined) {
      this.droppedCount++;
      return false;
    }
    this.scheduleArrival(from, to, link, message, queuedUs + this.transitUs());
    if (this.random.permille(this.linkQuality.duplicatePermille)) {
      this.scheduleArrival(from, to, link, message, queuedUs + this.transitUs());
    }
    if (this.random.permille(this.linkQuality.lateCopyPermille)) {
      this.scheduler.after(this.random.between(1_000_000, LATE_COPY_US_MAX), () => this.deliver(from, to, message));
    }
    return true;
  }

  /** Whether no fault shuts the link in this direction, for a segment of this size. */
  isOpen(from: number, to: number, sizeBytes = 0): boolean {
    const { shutBy, segmentBytesMax } = this.link(from, to);
    return shutBy === 0 && sizeBytes <= segmentBytesMax;
  }

  /** The speed of a slowed link; 0 if it is not slowed. */
  bytesPerMs(from: number, to: number): number {
    return this.link(from, to).bytesPerMs;
  }

  /** Draws the transit time of a message under the current conditions. */
  transitUs(): number {
    return this.random.heavyTailed(this.linkQuality.delayUs, this.linkQuality.delayUsMax);
  }

  /** Draws whether a message is lost under the current conditions. */
  isLost(): boolean {
    return this.random.permille(this.linkQuality.lossPermille);
  }

  /**
   * Shuts the link in one direction, also for messages in transit. Faults may overlap: it opens when all are released.
   */
  shut(from: number, to: number): Release {
    const link = this.link(from, to);
    const healCount = this.healCount;
    let isReleased = false;
    link.shutBy++;
    return () => {
      if (isReleased || healCount !== this.healCount) return;
      isReleased = true;
      link.shutBy--;
    };
  }

  /** Drops segments above `bytesMax`. Each stalls its connection, while other connections go on. */
  dropLarge(from: number, to: number, bytesMax: number): Release {
    const link = this.link(from, to);
    link.segmentBytesMax = bytesMax;
    return () => {
      link.segmentBytesMax = Infinity;
    };
  }

  /** Limits the link to `bytesPerMs`; messages beyond a small queue are dropped. Each connection has that speed. */
  slowDown(from: number, to: number, bytesPerMs: number): Release {
    const link = this.link(from, to);
    link.bytesPerMs = bytesPerMs;
    return () => {
      this.open(link);
    };
  }

  /** Opens every link and restores calm conditions. Late copies in transit still arrive. */
  heal(): void {
    this.healCount++;
    this.linkQuality = GOOD_LINKS;
    for (const row of this.links.values()) {
      for (const link of row.values()) {
        link.shutBy = 0;
        link.segmentBytesMax = Infinity;
        this.open(link);
      }
    }
  }

  /** Ends the speed limit: messages already queued arrive late, but new ones do not wait for them. */
  private open(link: Link): void {
    link.bytesPerMs = 0;
    link.busyUntilUs = 0;
    link.lastArrivalUs = this.scheduler.nowUs;
  }

  private link(from: number, to: number): Link {
    const known = this.links.get(to)?.get(from);
    if (known !== undefined) return known;
    assert(Math.max(from, to) <= this.nodeMax, `nodes ${from} and ${to} are on this network`);
    const link: Link = {
      shutBy: 0,
      segmentBytesMax: Infinity,
      bytesPerMs: 0,
      busyUntilUs: 0,
      lastArrivalUs: 0,
      inTransit: 0,
    };
    const row = this.links.get(to) ?? new Map<number, Link>();
    this.links.set(to, row.set(from, link));
    return link;
  }

  private queueOnSlowLink(link: Link, sizeBytes: number): number | undefined {
    if (link.bytesPerMs === 0) return 0;
    const nowUs = this.scheduler.nowUs;
    const startUs = Math.max(nowUs, link.busyUntilUs);
    const waitingBytes = ((startUs - nowUs) * link.bytesPerMs) / 1000;
    if (waitingBytes > SLOW_LINK_QUEUE_BYTES_MAX) return undefined;
    link.busyUntilUs = startUs + Math.ceil((sizeBytes * 1000) / link.bytesPerMs);
    return link.busyUntilUs - nowUs;
  }

  private scheduleArrival(from: number, to: number, link: Link, message: Message, delayUs: number): void {
    let arrivalUs = this.scheduler.nowUs + delayUs;
    if (this.linkQuality.ordered) {
      arrivalUs = Math.max(arrivalUs, link.lastArrivalUs);
      link.lastArrivalUs = arrivalUs;
    }
    link.inTransit++;
    this.scheduler.after(arrivalUs - this.scheduler.nowUs, () => {
      link.inTransit--;
      if (link.shutBy > 0) this.droppedCount++;
      else this.deliver(from, to, message);
    });
  }
}
