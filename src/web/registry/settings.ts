import { readMetadata, readRuleSet } from './contract-checks.ts';
import { checkWritable, removals } from './deletion.ts';
import { errors, RegistryError } from './errors.ts';
import type { Changes } from './schema-registry.ts';
import type { SchemaState } from './state/schema-state.ts';
import { effectiveMode, LEVELS, MODES } from './state/settings.ts';
import { ALL_CONTEXTS, isAt, nameProblem, plainName } from './state/subject-names.ts';
import type { Change, ConfigValue } from './storage/records.ts';

type Reader = (value: unknown, name: string) => unknown;

const invalid = (message: string): RegistryError => new RegistryError(42203, message);

const choice =
  (what: string, choices: readonly string[]): Reader =>
  (value) => {
    const chosen = String(value).toUpperCase();
    if (choices.includes(chosen)) return chosen;
    throw invalid(`Invalid compatibility ${what} ${chosen}. Valid values are ${choices.join(', ')}`);
  };
const flag: Reader = (value, name) => {
  if (/^(true|false)$/.test(String(value))) return String(value) === 'true';
  throw invalid(`${name} must be true or false`);
};
const text: Reader = (value, name) => {
  if (typeof value === 'string') return value;
  throw invalid(`${name} must be a text`);
};

const READERS: Readonly<Record<keyof ConfigValue, Reader>> = {
  compatibilityLevel: choice('level', LEVELS),
  compatibilityPolicy: choice('policy', ['STRICT', 'LENIENT']),
  compatibilityGroup: text,
  alias: text,
  normalize: flag,
  validateFields: flag,
  validateNewSchemas: flag,
  defaultMetadata: readMetadata,
  overrideMetadata: readMetadata,
  defaultRuleSet: readRuleSet,
  overrideRuleSet: readRuleSet,
};

/** The default context (null) and `:.__GLOBAL:` have settings even if none are set. */
export function isOutermost(place: string | null): boolean {
  return place === null || place === ALL_CONTEXTS;
}

/**
 * Sets fields of the configuration of a subject or context. A field that is null is removed. Returns the resulting
 * configuration.
 */
export function setConfig(
  registry: Changes,
  subject: string | null,
  body: Readonly<Record<string, unknown>>,
): Promise<ConfigValue> {
  checkName(subject);
  const changed = Object.entries(body).map(([field, value]) => {
    const name = field === 'compatibility' ? 'compatibilityLevel' : field;
    // An unsupported setting is accepted when it is switched off.
    if (value === null || (name === 'validateRules' && value === false)) return [name, value];
    if (Object.hasOwn(READERS, name)) return [name, READERS[name as keyof ConfigValue](value, name)];
    throw invalid(
      `The setting ${name} is not supported. There are ${Object.keys(READERS).join(', ').replace('Level', '')}`,
    );
  });
  if (changed.length === 0) throw invalid(`Nothing is set. Give compatibility, one of ${LEVELS.join(', ')}`);
  return registry.change(async (state) => {
    checkWritable(state, subject);
    const kept = Object.entries({ ...state.config(subject), ...Object.fromEntries(changed) }).filter(
      ([, each]) => each !== null,
    );
    const value = Object.fromEntries(kept) as ConfigValue;
    const isShared = state.isShared('CONFIG');
    return {
      changes: [{ keytype: 'CONFIG', subject, value: kept.length === 0 ? null : value, isShared }],
      result: value,
    };
  });
}

/** Removes the configuration of a subject or context. Returns the previous one. */
export function removeConfig(registry: Changes, subject: string | null): Promise<ConfigValue> {
  return registry.change(async (state) => {
    const before = state.config(subject);
    if (before === undefined && !isOutermost(subject)) throw errors.noSubject(subject!);
    checkWritable(state, subject);
    return { changes: before === undefined ? [] : [{ keytype: 'CONFIG', subject, value: null }], result: before ?? {} };
  });
}

/** Sets the mode of a subject or context; null removes it. Unless forced, IMPORT requires an empty scope. */
export function setMode(
  registry: Changes,
  subject: string | null,
  given: unknown,
  isForced: boolean,
): Promise<string | undefined> {
  checkName(subject);
  const mode = given === null ? undefined : String(given).toUpperCase();
  if (mode !== undefined && !(MODES as readonly string[]).includes(mode))
    throw new RegistryError(42204, `Invalid mode. Valid values are ${MODES.join(', ')}`);
  if (mode === 'FORWARD' && subject !== ALL_CONTEXTS)
    throw new RegistryError(42204, 'Forward mode only supported on global level');
  return registry.change(async (state) => {
    const isEmptied = mode === 'IMPORT' && effectiveMode(state, subject).mode !== 'IMPORT' && !isForced;
    const value = mode === undefined ? null : { mode };
    const change: Change = { keytype: 'MODE', subject, value, isShared: state.isShared('MODE') };
    return { changes: [...(isEmptied ? makeRoom(state, subject) : []), change], result: mode };
  });
}

/** Permanently removes the soft-deleted versions in a scope, because imported schemas may need their ids. */
function makeRoom(state: SchemaState, place: string | null): Change[] {
  const versions = state.versionsAt(place);
  const existing = versions.find(({ isDeleted }) => !isDeleted);
  if (existing !== undefined)
    throw errors.notPermitted(
      `Cannot import since found existing subjects, such as '${existing.subject}'; force=true allows it`,
    );
  for (const { subject, version } of versions)
    if (state.referrers(subject, version).length > 0) throw errors.isReferenced(subject, version);
  return removals(state, versions);
}

/**
 * Removes the mode of a subject or context, and if it is recursive, of the subjects in the context. Returns the
 * previous mode.
 */
export function removeMode(
  registry: Changes,
  subject: string | null,
  isRecursive = false,
): Promise<string | undefined> {
  return registry.change(async (state) => {
    const mode = state.mode(subject) ?? (isOutermost(subject) ? 'READWRITE' : undefined);
    if (mode === undefined && !isRecursive) throw errors.noSubject(subject!);
    const context = subject ?? ':.:';
    const isWhole = isRecursive && plainName(context) === '' && subject !== ALL_CONTEXTS;
    const places = new Set([subject, ...(isWhole ? state.withMode().filter((each) => isAt(each, context)) : [])]);
    const set = [...places].filter((place) => state.mode(place) !== undefined);
    return { changes: set.map((place) => ({ keytype: 'MODE', subject: place, value: null })), result: mode };
  });
}

function checkName(subject: string | null): void {
  const problem = nameProblem(subject ?? '', true);
  if (problem !== undefined) throw errors.invalidSubject(subject!, problem);
}
