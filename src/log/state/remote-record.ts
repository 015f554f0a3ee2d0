import { NO_ITEMS } from '../../base/index.ts';
import { type Entry, EntryKind, type Index } from '../../raft/index.ts';
import type { LinkEntry, LinkNote } from '../link-note.ts';
import { decodeRemoteHead, type RemoteHead } from '../remote-head.ts';
import type { Offset } from '../types.ts';

/** The newest head and the newest note of a link, up to the entry `index`. */
export interface RemoteImage {
  readonly index: Index;
  readonly head: RemoteHead | undefined;
  readonly link?: LinkNote | undefined;
  /** The largest `beginAt` of all heads so far; 0 if none had one. */
  readonly beginAt: Offset;
}

/** The heads in the entries of a log: the newest committed one counts. */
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
    const content = decodeRemoteHead(data) as RemoteHead | LinkEntry;
    const { head, link, beginAt = 0 } = this.#pending.at(-1) ?? this.#committed ?? {};
    const image =
      'link' in content
        ? { index, head, link: content.link, beginAt }
        : { index, head: content, ...(link && { link }), beginAt: Math.max(beginAt, content.beginAt ?? 0) };
    this.#pending = [...this.#pending, image];
  }

  truncateFrom(index: Index): void {
    if (this.#pending.length > 0) this.#pending = this.#pending.filter((each) => each.index < index);
  }

  /** Returns whether another head counts from now on. */
  commitTo(index: Index): boolean {
    if (this.#pending.length === 0 || this.#pending[0]!.index > index) return false;
    this.#committed = this.#pending.findLast((each) => each.index <= index)!;
    this.#pending = this.#pending.filter((each) => each.index > index);
    return true;
  }
}
