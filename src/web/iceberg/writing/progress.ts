import type { TableMetadata } from '../format/table-metadata.ts';

/** Table properties. They change in the same commit as the files, so that each record is written once. */
const OFFSETS = 'chronik.next-offsets';
const GAPS = 'chronik.missed-offsets';
/** Only the newest gaps are listed; the pointer counts all. */
const GAPS_MAX = 100;

/** The offsets [from, to) were deleted before the table got them. */
export interface Gap {
  readonly partition: number;
  readonly from: number;
  readonly to: number;
}

/** The next offset of each partition. Partitions that were added later are missing until they are read. */
export function offsetsOf({ properties }: TableMetadata): number[] {
  return JSON.parse(properties[OFFSETS]!) as number[];
}

export function withProgress(metadata: TableMetadata, offsets: readonly number[], gaps: readonly Gap[]): TableMetadata {
  const all = [...(JSON.parse(metadata.properties[GAPS] ?? '[]') as Gap[]), ...gaps].slice(-GAPS_MAX);
  const properties = { ...metadata.properties, [OFFSETS]: JSON.stringify(offsets), [GAPS]: JSON.stringify(all) };
  return { ...metadata, properties };
}
