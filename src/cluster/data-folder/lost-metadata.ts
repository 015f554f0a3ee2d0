import type { NodeId } from '../../raft/index.ts';

/** Whether each member has the log of `__meta` in its data folder; undefined for releases that do not report it. */
export type MetadataAnswers = ReadonlyMap<NodeId, { readonly hasMetadata?: boolean }>;

/**
 * Returns an error message, with remedies, if all members have lost the metadata, so that none can accept another one
 * any more. Undefined if a member still has it or has not responded. While a majority has the metadata, a node that
 * lost its data folder receives everything from the others.
 */
export function lostMetadataProblem(members: readonly NodeId[], answers: MetadataAnswers): string | undefined {
  if (!members.every((member) => answers.has(member))) return undefined;
  const kept = members.filter((member) => answers.get(member)!.hasMetadata !== false);
  if (kept.length > 0) return undefined;
  return (
    `None of the nodes ${members.join(', ')} has the metadata of the cluster any more (the folder __meta-0 in its data folder), so none can get it from another. ` +
    'Restore the data folders of a majority of the nodes from a backup or their former disks. Or begin a new cluster without the old records: ' +
    'stop all nodes, move all data folders away, and start them again'
  );
}
