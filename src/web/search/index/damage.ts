import { DamagedStoreError } from '../../store/index.ts';

const SQLITE_ERROR = 1;
const SQLITE_CORRUPT = 11;
const SQLITE_NOTADB = 26;

/** Whether an error proves that an index file must be built again. Others, such as a lack of memory, do not. */
export function isDamage(error: unknown): boolean {
  return error instanceof DamagedStoreError || [SQLITE_CORRUPT, SQLITE_NOTADB].includes(primaryCode(error));
}

/** Whether SQLite rejects a statement, for example because it names a table that the file lacks. */
export function isRejectedStatement(error: unknown): boolean {
  return primaryCode(error) === SQLITE_ERROR;
}

/** The upper bits of SQLite's result codes only add detail. */
function primaryCode(error: unknown): number {
  return ((error as { readonly errcode?: number }).errcode ?? 0) & 0xff;
}
