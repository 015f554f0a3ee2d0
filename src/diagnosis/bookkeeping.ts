export const BOOKKEEPING = 'This group has no consumers: its offsets record which dead letters were sent back';
export const KEEP_BOOKKEEPING = 'Without these offsets, the next redrive sends all dead letters back again.';

/** Whether this is a group in which a redrive stores its progress. */
export function isBookkeeping(group: string, members: number): boolean {
  return members === 0 && group.endsWith('.redrive');
}
