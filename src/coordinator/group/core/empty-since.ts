import type { Group } from './group.ts';

/** When the last member left, as the log has it. Undefined if the group has members, or never had any. */
export function emptySinceMs(group: Group): number | undefined {
  if (group.state !== 'Empty') return undefined;
  if (group.kind === 'classic')
    return group.generationId > 0 && group.currentStateTimestampMs > 0 ? group.currentStateTimestampMs : undefined;
  // The other protocols store an empty assignment when the last member leaves.
  return group.assignmentTimestampMs > 0 ? group.assignmentTimestampMs : undefined;
}
