import { path, type Routes } from '../routes.ts';

/**
 * Says where an open transaction keeps records from being read. `isRead` selects the partitions that count.
 * Ask before reading: afterwards the transaction may have ended, although it has hidden records.
 */
export async function heldGap(routes: Routes, topic: string, isRead = (_: number) => true): Promise<string | false> {
  const { partitions } = await routes.get<{ partitions: { partition: number }[] }>(path`/_api/topics/${topic}/held`);
  const held = partitions.map(({ partition }) => partition).filter(isRead);
  return (
    held.length > 0 && `An open transaction hides the newest records of ${topic} in the partitions ${held.join(', ')}.`
  );
}
