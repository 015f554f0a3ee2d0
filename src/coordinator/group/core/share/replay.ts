import type { ShareGroupRecord } from '../../records/share-model.ts';
import type { Group } from '../group.ts';
import { newShareMember, ShareGroup } from './group.ts';

/**
 * Applies one record of a share group to the state. Compaction may have removed earlier records, so a record creates
 * its group or member if it does not exist. Tombstones for what does not exist are ignored.
 */
export function applyShareRecord(groups: Map<string, Group>, record: ShareGroupRecord): void {
  const found = groups.get(record.groupId);
  let group = found?.kind === 'share' ? found : undefined;
  if (record.value === null) {
    if (group !== undefined) applyTombstone(groups, group, record);
    return;
  }
  if (group === undefined) {
    group = new ShareGroup(record.groupId);
    groups.set(record.groupId, group);
  }
  switch (record.kind) {
    case 'share-group-metadata':
      group.groupEpoch = record.value.epoch;
      group.metadataHash = record.value.metadataHash;
      return;
    case 'share-member':
      group.setMember({ ...group.memberOrNew(record.memberId), facts: record.value });
      return;
    case 'share-target-metadata':
      group.assignmentEpoch = record.value.assignmentEpoch;
      group.assignmentTimestampMs = record.value.assignmentTimestampMs;
      return;
    case 'share-target-member':
      group.targets.set(record.memberId, record.value);
      return;
    case 'share-assignment':
      group.setMember({ ...group.memberOrNew(record.memberId), current: record.value });
      return;
    case 'share-states':
      group.states = record.value;
  }
}

function applyTombstone(groups: Map<string, Group>, group: ShareGroup, record: ShareGroupRecord): void {
  switch (record.kind) {
    case 'share-group-metadata':
      groups.delete(group.groupId);
      return;
    case 'share-member':
      group.removeMember(record.memberId);
      return;
    case 'share-target-metadata':
      group.assignmentEpoch = 0;
      group.assignmentTimestampMs = 0;
      return;
    case 'share-target-member':
      group.targets.delete(record.memberId);
      return;
    case 'share-assignment': {
      const member = group.members.get(record.memberId);
      if (member !== undefined) group.setMember({ ...newShareMember(record.memberId), facts: member.facts });
      return;
    }
    case 'share-states':
      group.clearStates();
  }
}
