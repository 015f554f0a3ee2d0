import type { AuditChange, AuditValue } from '../../api/index.ts';
import type { SchemaState } from './state/schema-state.ts';
import type { Change } from './storage/records.ts';

/** Describes changes of the registry for the audit. `state` is the one before them. Names schemas by their ids. */
export function auditChanges(state: SchemaState, changes: readonly Change[]): AuditChange[] {
  return changes.flatMap((change): AuditChange[] => {
    if (change.keytype === 'NOOP' || change.keytype === 'CONTEXT') return [];
    const entry = (action: string, values: readonly AuditValue[]): AuditChange[] => [
      { kind: 'schema', name: change.subject ?? '(global)', action, values },
    ];
    switch (change.keytype) {
      case 'SCHEMA': {
        const { subject, version, value } = change;
        const known = state.versions(subject).find((each) => each.version === version);
        const before = known === undefined ? null : `id ${known.id}`;
        const after = value === null || value.deleted === true ? null : `id ${value.id}`;
        const action = value === null ? 'delete-permanently' : after === null ? 'delete' : 'register';
        return entry(action, [{ name: `version ${version}`, before, after }]);
      }
      case 'CONFIG':
        return entry('alter', differences(state.config(change.subject) ?? {}, change.value ?? {}));
      case 'MODE':
        return entry('alter', differences({ mode: state.mode(change.subject) }, { mode: change.value?.mode }));
      case 'DELETE_SUBJECT': {
        if (change.value === null) return [];
        const live = state.versions(change.subject).filter(({ isDeleted }) => !isDeleted);
        const values = live.map(({ version, id }) => ({ name: `version ${version}`, before: `id ${id}`, after: null }));
        return entry('delete', values);
      }
      default:
        return change.value === null ? [] : entry('clear', []);
    }
  });
}

function differences(before: object, after: object): AuditValue[] {
  const old = new Map<string, unknown>(Object.entries(before));
  const wanted = new Map<string, unknown>(Object.entries(after));
  return [...new Set([...old.keys(), ...wanted.keys()])]
    .filter((name) => JSON.stringify(old.get(name)) !== JSON.stringify(wanted.get(name)))
    .map((name) => ({ name, before: shown(old.get(name)), after: shown(wanted.get(name)) }));
}

/** Hides metadata and rules, whose parameters may be secrets. */
function shown(value: unknown): string | null {
  if (value === undefined || value === null) return null;
  return typeof value === 'object' ? '(hidden)' : String(value);
}
