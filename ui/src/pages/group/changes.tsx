import { ChangeDialog, useRedriveOptions } from '../../components/index.ts';
import type { Member } from './types.ts';

interface ChangeProps {
  readonly group: string;
  readonly onClose: () => void;
  readonly onDone: () => void;
}

const pathOf = (group: string): string => `_api/groups/${encodeURIComponent(group)}`;

export function DeleteGroup({ group, onClose, onDone }: ChangeProps) {
  return (
    <ChangeDialog
      title={`Delete ${group}`}
      method="DELETE"
      path={pathOf(group)}
      action="Delete group"
      isDangerous
      done={`${group} is deleted`}
      onClose={onClose}
      onDone={onDone}
    />
  );
}

export function DeleteOffsets({ group, topic, onClose, onDone }: ChangeProps & { readonly topic: string }) {
  return (
    <ChangeDialog
      title={`Forget the offsets of ${topic}`}
      method="DELETE"
      path={`${pathOf(group)}/topics/${encodeURIComponent(topic)}/offsets`}
      action="Forget offsets"
      isDangerous
      done={`${group} has no offsets of ${topic} any more`}
      onClose={onClose}
      onDone={onDone}
    />
  );
}

export function RemoveMember({ group, member, onClose, onDone }: ChangeProps & { readonly member: Member }) {
  return (
    <ChangeDialog
      title={`Remove ${member.client}`}
      method="DELETE"
      path={`${pathOf(group)}/members/${encodeURIComponent(member.member)}`}
      action="Remove member"
      isDangerous
      done={`${member.client} was taken out of ${group}`}
      onClose={onClose}
      onDone={onDone}
    />
  );
}

export function Redrive({ group, onClose, onDone }: ChangeProps) {
  const { fields, query } = useRedriveOptions();
  return (
    <ChangeDialog
      title="Send dead letters back"
      method="POST"
      path={`${pathOf(group)}/redrive?${query}`}
      body={{}}
      action="Send back"
      done="The dead letters were sent back"
      onClose={onClose}
      onDone={onDone}
    >
      {fields}
    </ChangeDialog>
  );
}
