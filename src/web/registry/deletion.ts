import { errors, RegistryError } from './errors.ts';
import type { Changes } from './schema-registry.ts';
import type { SchemaState, SchemaVersion } from './state/schema-state.ts';
import { effectiveMode } from './state/settings.ts';
import { canonicalSubject, contextOf } from './state/subject-names.ts';
import type { Change } from './storage/records.ts';

/**
 * Deletes all versions of a subject. Schemas can still be read by id, and registered again, until they are deleted
 * permanently, which also removes the settings of the subject. Returns the versions.
 */
export function deleteSubject(registry: Changes, subject: string, isPermanent: boolean): Promise<number[]> {
  return registry.change(async (state) => {
    const versions = state.versions(subject);
    const active = versions.filter((each) => !each.isDeleted);
    if (versions.length === 0) throw errors.noSubject(subject);
    checkWritable(state, subject);
    if (isPermanent && active.length > 0) throw errors.subjectNotDeleted(subject);
    if (!isPermanent && active.length === 0) throw errors.subjectDeleted(subject);
    // References within the subject do not block the deletion, since its versions are deleted together.
    for (const version of isPermanent ? versions : active) checkUnused(state, version, isPermanent, subject);
    if (isPermanent)
      return {
        changes: [...removals(state, versions), ...settingsRemovals(state, subject)],
        result: versions.map(({ version }) => version),
      };
    const deletion: Change = {
      keytype: 'DELETE_SUBJECT',
      subject,
      value: { subject, version: versions.at(-1)!.version },
    };
    return { changes: [deletion], result: active.map(({ version }) => version) };
  });
}

/** Deletes one version. Returns its number. */
export function deleteVersion(
  registry: Changes,
  subject: string,
  choose: (state: SchemaState) => SchemaVersion,
  isPermanent: boolean,
): Promise<number> {
  return registry.change(async (state) => {
    const chosen = choose(state);
    const { version, isDeleted, value } = chosen;
    checkWritable(state, subject);
    if (isPermanent && !isDeleted) throw errors.versionNotDeleted(subject, version);
    if (!isPermanent && isDeleted) throw errors.versionDeleted(subject, version);
    checkUnused(state, chosen, isPermanent);
    const changes: readonly Change[] = isPermanent
      ? [
          ...removals(state, [chosen]),
          ...(state.versions(subject).length === 1 ? settingsRemovals(state, subject) : []),
        ]
      : [{ keytype: 'SCHEMA', subject, version, value: { ...value, deleted: true } }, highestIds(state)];
    return { changes, result: version };
  });
}

/** Deletes a context that has no subjects any more. */
export function deleteContext(registry: Changes, name: string): Promise<void> {
  const place = canonicalSubject('', name);
  const context = contextOf(place);
  return registry.change(async (state) => {
    const [version] = state.versionsAt(place);
    if (version !== undefined)
      throw new RegistryError(
        42211,
        `The context ${context} is not empty: delete '${version.subject}' permanently first`,
      );
    return {
      changes: state.contexts().includes(context) ? [{ keytype: 'CONTEXT', context, value: null }] : [],
      result: undefined,
    };
  });
}

function settingsRemovals(state: SchemaState, subject: string): Change[] {
  const changes: Change[] = [];
  if (state.config(subject) !== undefined) changes.push({ keytype: 'CONFIG', subject, value: null });
  if (state.mode(subject) !== undefined) changes.push({ keytype: 'MODE', subject, value: null });
  return changes;
}

/** Belongs to each change that removes or overwrites a version: the highest ids may follow from its record. */
export function highestIds(state: SchemaState): Change {
  return { keytype: 'NOOP', value: { highestIds: state.highestIds() } };
}

/** Tombstones for the versions. */
export function removals(state: SchemaState, versions: readonly SchemaVersion[]): Change[] {
  if (versions.length === 0) return [];
  const removed = versions.map(
    ({ subject, version }): Change => ({ keytype: 'SCHEMA', subject, version, value: null }),
  );
  return [...removed, highestIds(state)];
}

export function checkWritable(state: SchemaState, subject: string | null): void {
  if (effectiveMode(state, subject).mode.startsWith('READONLY'))
    throw errors.notPermitted(`${subject === null ? 'The registry' : `Subject '${subject}'`} is in read-only mode`);
}

/**
 * Throws if the version is referenced. Soft-deleted referrers block a permanent deletion: they are still read by id.
 */
function checkUnused(
  state: SchemaState,
  { subject, version }: SchemaVersion,
  isPermanent: boolean,
  exceptSubject?: string,
): void {
  const referrers = state.referrers(subject, version).filter((each) => isPermanent || !each.isDeleted);
  if (referrers.some((each) => each.subject !== exceptSubject)) throw errors.isReferenced(subject, version);
}
