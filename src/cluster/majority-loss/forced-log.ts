import { encodeLinkNote, encodeLogStart, type PartitionLog } from '../../log/index.ts';
import { batchHeader } from '../../protocol/index.ts';
import {
  changesToSoleVoter,
  decodeConfChange,
  type Entry,
  EntryKind,
  encodeConfChange,
  type NodeId,
  type Term,
} from '../../raft/index.ts';

/**
 * Makes `survivor` the only member of a log's group, appends the batches, and commits the whole log in `term`. Entries
 * that were not known to be committed are kept, because the lost leader may have acknowledged them. No Raft node may
 * use the log meanwhile. May be repeated with a higher term after a crash. Rejects with LogError.
 * `replacesRecords`: the log starts with the batches.
 */
export async function forceSoleVoter(
  log: PartitionLog,
  survivor: NodeId,
  term: Term,
  batches: readonly Buffer[] = [],
  replacesRecords = false,
): Promise<void> {
  const entries: Entry[] = [];
  const add = (kind: EntryKind, data: Buffer): void => {
    entries.push({ index: log.lastIndex + entries.length + 1, term, kind, data });
  };
  const pending = log.confChangesAfter(log.membershipIndex).map(({ data }) => decodeConfChange(data));
  for (const change of changesToSoleVoter(log.membership, pending, survivor, log.replicaId)) {
    add(EntryKind.ConfChange, encodeConfChange(change));
  }
  // The term needs an entry even if the members stay the same.
  add(EntryKind.NoOp, Buffer.alloc(0));
  // The log would take batches in the place of its lost entries for those, and ignore their transactions.
  const { trackedEnd } = log;
  while (log.lastIndex + entries.length < trackedEnd.index) add(EntryKind.NoOp, Buffer.alloc(0));
  let { offset } = trackedEnd;
  for (const batch of batches) {
    // An empty batch for a gap that is too large for it takes the last offsets.
    batchHeader.setBaseOffset(batch, 0, Math.max(offset, batchHeader.baseOffset(batch, 0)));
    batchHeader.setPartitionLeaderEpoch(batch, 0, term);
    offset = batchHeader.lastOffset(batch, 0) + 1;
    add(EntryKind.Data, batch);
  }
  if (replacesRecords) add(EntryKind.Remote, encodeLogStart(trackedEnd.offset));
  // A snapshot can bring the fence of a mirror without the records before it. The mirror would wait for them.
  if (log.linkNote?.fence !== undefined && log.linkNote.fence.endOffset > offset) {
    const { fence: _, ...note } = log.linkNote;
    add(EntryKind.Remote, encodeLinkNote(note));
  }
  const commit = log.lastIndex + entries.length;
  await new Promise<void>((resolve, reject) => {
    const onDurable = (): void => {
      if (log.durableHardState.commit >= commit) resolve();
    };
    log.setProgressListener({ onWritten: () => {}, onDurable, onFailed: reject });
    // The WAL can split an append. After a crash, a part of it must not count as committed.
    log.append(entries, { term, vote: 0, commit: log.commitIndex });
    log.append([], { term, vote: 0, commit });
  });
  log.commitTo(commit);
}
