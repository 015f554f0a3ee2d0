import { HttpError } from '../../../base/index.ts';
import type { ScanRange } from '../../scan/index.ts';

export type Order = 'newest' | 'oldest';

/** Where a page begins: at an offset in each partition, towards older or newer records. */
export interface Cursor {
  readonly order: Order;
  readonly offsets: ReadonlyMap<number, number>;
}

/** Characters of the topic id in a cursor, which tell a topic from one that had its name. */
const ID_LENGTH = 8;

const DIRECTIONS: Readonly<Record<string, Order>> = { o: 'newest', n: 'oldest' };

/** As text for an address: short, because a topic may have a thousand partitions. */
export function formatCursor(order: Order, topicId: string, offsets: ReadonlyMap<number, number>): string {
  let last = -1;
  const parts = [...offsets]
    .sort(([a], [b]) => a - b)
    .map(([partition, offset]) => {
      const text = `${partition === last + 1 ? '' : `${partition.toString(36)}-`}${offset.toString(36)}`;
      last = partition;
      return text;
    });
  return `${order === 'newest' ? 'o' : 'n'}${topicId.slice(0, ID_LENGTH)}.${parts.join('.')}`;
}

/** A cursor of a deleted topic stands before all records of the present one. Throws HttpError. */
export function parseCursor(text: string, topicId: string): Cursor {
  const [head = '', ...parts] = text.split('.');
  const [, direction = '', id = ''] = /^([on])([\w-]{8})$/.exec(head) ?? [];
  const order = DIRECTIONS[direction];
  const offsets = new Map<number, number>();
  let last = -1;
  for (const part of parts) {
    const [, partition, offset = ''] = /^(?:([\da-z]+)-)?([\da-z]+)$/.exec(part) ?? [];
    last = partition === undefined ? last + 1 : Number.parseInt(partition, 36);
    offsets.set(last, Number.parseInt(offset, 36));
  }
  const isValid = order !== undefined && [...offsets].every((each) => each.every(Number.isSafeInteger));
  if (!isValid)
    throw new HttpError(400, `${text.slice(0, 60)} is no cursor: take it from an earlier answer, unchanged`);
  return { order, offsets: topicId.startsWith(id) ? offsets : new Map() };
}

/** The part of each partition that lies in the direction of the cursor. */
export function beyond({ order, offsets }: Cursor, bounds: readonly ScanRange[]): ScanRange[] {
  return bounds.map((range) => {
    const { partition, from, to } = range;
    // A partition that was added since then has only newer records.
    const offset = Math.min(Math.max(offsets.get(partition) ?? from, from), to);
    return order === 'newest' ? { ...range, to: offset } : { ...range, from: offset };
  });
}
