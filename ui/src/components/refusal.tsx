import { access, type Permission, partsOf, resourcesOf } from '../access.ts';
import { place } from '../navigation.ts';
import { grantCommand, type NamedPermission, permissionIn, permissionText } from '../permission-words.ts';
import { Command } from './copy.tsx';

/** How a user gets a permission. */
export function Grant({ permission }: { permission: NamedPermission }) {
  const grant = access.value?.grant;
  if (grant === undefined) return null;
  return (
    <div class="grant">
      <p>An administrator can grant it:</p>
      <Command text={grantCommand(grant, permission)} />
    </div>
  );
}

/** Shows how to get the permission that a server message names, if it names one. */
export function GrantFor({ sentence }: { sentence: string }) {
  const permission = permissionIn(sentence.replace(/\.$/, ''));
  return permission === undefined ? null : <Grant permission={permission} />;
}

/** Shown instead of a view that the user may not see. */
export function Refusal({ lacks }: { lacks: Permission }) {
  const [operation, scope] = partsOf(lacks);
  const names: Readonly<Record<string, string | undefined>> = {
    ...resourcesOf(place.value),
    schemas: access.value?.schemasTopic,
  };
  const permission = { operation, kind: scope === 'schemas' ? 'topic' : scope.replace('any ', ''), name: names[scope] };
  return (
    <div class="empty refusal">
      <p>
        To see this, you need the permission <strong>{permissionText(permission)}</strong>.
      </p>
      <Grant permission={permission} />
    </div>
  );
}
