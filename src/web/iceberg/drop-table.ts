import { HttpError } from '../../base/index.ts';
import type { ObjectStore } from '../../object-store/index.ts';
import type { IcebergTable, TablePointer } from '../api/index.ts';
import { isInStore, type Remove, TableFolder } from './table-folder.ts';

/** Replaces the pointer of one table; see the request `icebergSwap`. */
export type Swap = (from: TablePointer | null, to: TablePointer | null) => Promise<boolean>;

/**
 * Removes a table, or completes an interrupted removal. Files in another store, or of another cluster, are left alone.
 * Returns false if somebody else has changed the table meanwhile.
 */
export async function dropTable(
  store: ObjectStore | undefined,
  table: IcebergTable,
  swap: Swap,
  remove: Remove,
): Promise<boolean> {
  const pointer = table.pointer!;
  const marked = { ...pointer, isDropped: true };
  // The mark comes first, so that no writer commits to a table whose files are gone.
  if (!pointer.isDropped && !(await swap(pointer, marked))) return false;
  if (ownsFiles(store, table) && !(await new TableFolder(store!, pointer.location).sweep(remove, () => true))) {
    throw new HttpError(503, 'the node has just started, and deletes no files yet: try again in a few minutes');
  }
  return swap(marked, null);
}

export function ownsFiles(store: ObjectStore | undefined, { isForeign, pointer }: IcebergTable): boolean {
  return store !== undefined && !isForeign && isInStore(store, pointer!.location);
}
