/** Exists for the whole run; all clients write and read it. */
export const EVENTS = 'events';
/** Deleted and created again under the same name, while clients write and read it. */
export const ROUNDS = 'rounds';
/** Compacted: must keep the newest record of each key. */
export const LATEST = 'latest';
/** Written in transactions only. */
export const ORDERS = 'orders';
/** Has one record for each order, written in the transaction that commits the offset of the order. */
export const INVOICES = 'invoices';
/** The only topic whose records expire. One idempotent producer writes it, so timestamps rise with offsets. */
export const EXPIRING = 'expiring';
/** Has `write.caching` in runs in which a majority may crash. */
export const CACHED = 'cached';
