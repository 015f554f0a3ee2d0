import type { Side } from '../../../decoding/index.ts';
import { SqlError } from '../sql-error.ts';
import { partsOf } from '../types/field-type.ts';
import type { Syntax } from './syntax.ts';
import { DECODED_KEY, DECODED_VALUE, type TopicTable } from './topic-table.ts';
import { Uses } from './uses.ts';

/** The first key or value of a topic that a query has read and could not decode. */
export interface Undecoded {
  readonly topic: string;
  readonly side: Side;
  readonly place: string;
  readonly reason: string;
}

export function undecodedWarning({ topic, side, place, reason }: Undecoded): string {
  return `some ${side}s of ${topic} cannot be decoded and count as NULL; the first is at ${place}: ${reason}`;
}

/**
 * Throws SqlError if the query filters, sorts or computes with such a key or value: a sum without it would look like the
 * right one. A query that only lists the records has them all, with NULL.
 */
export function assertOnlyListed({ topic, side, place, reason }: Undecoded, table: TopicTable, syntax: Syntax): void {
  const uses = new Uses(syntax.statement, syntax.hasHiddenUses, false);
  const isNeeded = (name: string): boolean =>
    uses.has(name, 'json', 'text', 'printed') || (uses.has(name, 'whole') && !uses.isUntyped(name));
  const type = side === 'key' ? table.key : ({ kind: 'struct', fields: table.fields } as const);
  const names = [
    side === 'key' ? DECODED_KEY : DECODED_VALUE,
    ...[...partsOf(type)].map(([path]) => path.at(-1) ?? ''),
    ...[...table.schemas.formerNames.keys()].map((name) => name.split('.').at(-1)!),
    ...(side === 'key' ? [] : table.columnNames().values()),
  ];
  // No name is empty, so that one is typed only if whole rows are computed with.
  if (uses.isUntyped('') && !names.some((name) => isNeeded(name.toLowerCase()))) return;
  throw new SqlError({
    status: 422,
    type: 'UndecodableRecord',
    message: `the ${side} of ${topic} at ${place} cannot be decoded: ${reason}`,
    hint: 'to count such records as NULL, allow a partial result: allow_partial in a request, --allow-partial in the command',
  });
}
