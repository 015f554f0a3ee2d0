import { NO_ITEMS } from '../../base/index.ts';
import { type Entry, EntryKind, type Index } from '../../raft/index.ts';
import type { LinkEntry, LinkNote } from '../link-note.ts';
import type { LogStart, LogStartEntry } from '../log-start.ts';
import { decodeRemoteHead, type RemoteHead } from '../remote-head.ts';
import type { Offset } from '../types.ts';

/** The newest head, note of a link and log start, up to the entry `index`. */
export interface RemoteImage {
  readonly index: Index;
  readonly head: RemoteHead | undefined;
  readonly link?: LinkNote | undefined;
  readonly start?: LogStart;
  /** The largest `beginAt` of all heads so far; 0 if none had one. */
  readonly beginAt: Offset;
}

const NOTHING: RemoteImage = { index: 0, head: undefined, beginAt: 0 };

/** What the entries of kind `Remote` in a log say: the newest committed one of each sort counts. */
export class RemoteRecord {
  #committed: RemoteImage | undefined;
  /** Oldest first. */
  #pending: readonly RemoteImage[] = NO_ITEMS;

  get head(): RemoteHead | undefined {
    return this.#committed?.head;
  }

  /** The offset at which this log begins, if it continues another one; else 0. */
  get beginAt(): Offset {
    return this.#committed?.beginAt ?? 0;
  }

  /** The newest note, committed or not: it describes the end of this log. */
  get linkNote(): LinkNote | undefined {
    return (this.#pending.at(-1) ?? this.#committed)?.link;
  }

  /** The committed state; the object stays the same until another head is committed. */
  get image(): RemoteImage | undefined {
    return this.#committed;
  }

  load(image: RemoteImage | undefined): void {
    this.#committed = image;
    this.#pending = NO_ITEMS;
  }

  append({ index, kind, data }: Entry): void {
    if (kind !== EntryKind.Remote || index <= (this.#committed?.index ?? 0)) return;
    const before = this.#pending.at(-1) ?? this.#committed ?? NOTHING;
    const content = decodeRemoteHead(data) as RemoteHead | LinkEntry | LogStartEntry;
    this.#pending = [...this.#pending, imageAfter({ ...before, index }, content)];
  }

  truncateFrom(index: Index): void {
    if (this.#pending.length > 0) this.#pending = this.#pending.filter((each) => each.index < index);
  }

  get awaitsCommit(): boolean {
    return this.#pending.length > 0;
  }

  /** Returns whether another head counts from now on. */
  commitTo(index: Index): boolean {
    if (this.#pending.length === 0 || this.#pending[0]!.index > index) return false;
    this.#committed = this.#pending.findLast((each) => each.index <= index)!;
    this.#pending = this.#pending.filter((each) => each.index > index);
    return true;
  }
}

function imageAfter(image: RemoteImage, content: RemoteHead | LinkEntry | LogStartEntry): RemoteImage {
  if ('link' in content) return { ...image, link: content.link };
  if (!('logStart' in content))
    return { ...image, head: content, beginAt: Math.max(image.beginAt, content.beginAt ?? 0) };
  const isHigher = content.logStart > (image.start?.offset ?? 0);
  return isHigher ? { ...image, start: { offset: content.logStart, index: image.index } } : image;
}
