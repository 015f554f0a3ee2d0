import { errors, RegistryError } from './errors.ts';
import type { Changes } from './schema-registry.ts';
import type { SchemaState } from './state/schema-state.ts';
import { effectiveMode, LEVELS, type Level, MODES, type Mode } from './state/settings.ts';
import type { ConfigValue } from './storage/records.ts';

/** Sets fields of the configuration of a subject, or of all (null). A field that is null is removed. Returns what is set then. */
export function setConfig(
  registry: Changes,
  subject: string | null,
  { compatibility, compatibilityLevel, ...others }: Readonly<Record<string, unknown>>,
): Promise<ConfigValue> {
  const given = compatibility === undefined ? compatibilityLevel : compatibility;
  const level = given === undefined || given === null ? given : String(given).toUpperCase();
  const isEmpty = level === undefined && Object.keys(others).length === 0;
  if (isEmpty || (typeof level === 'string' && !LEVELS.includes(level as Level)))
    throw new RegistryError(42203, `Invalid compatibility level ${level}. Valid values are ${LEVELS.join(', ')}`);
  const { compatibilityPolicy: policy } = others;
  if (policy !== undefined && policy !== null && policy !== 'STRICT' && policy !== 'LENIENT')
    throw new RegistryError(42203, `Invalid compatibility policy ${policy}. Valid values are STRICT, LENIENT`);
  return registry.change(async (state) => {
    checkWritable(state, subject);
    const changed = level === undefined ? others : { ...others, compatibilityLevel: level };
    const kept = Object.entries({ ...state.config(subject), ...changed }).filter(([, each]) => each !== null);
    const value = Object.fromEntries(kept) as ConfigValue;
    return { changes: [{ keytype: 'CONFIG', subject, value: kept.length === 0 ? null : value }], result: value };
  });
}

/** Removes the configuration of a subject, or of all. Returns what it was. */
export function removeConfig(registry: Changes, subject: string | null): Promise<ConfigValue> {
  return registry.change(async (state) => {
    checkWritable(state, subject);
    const before = state.config(subject);
    if (before === undefined && subject !== null) throw errors.noCompatibility(subject);
    return { changes: before === undefined ? [] : [{ keytype: 'CONFIG', subject, value: null }], result: before ?? {} };
  });
}

/** Sets the mode of a subject, or of all. IMPORT needs an empty place, unless it is forced. */
export function setMode(registry: Changes, subject: string | null, text: unknown, isForced: boolean): Promise<string> {
  const mode = String(text).toUpperCase();
  if (!MODES.includes(mode as Mode))
    throw new RegistryError(42204, `Invalid mode. Valid values are ${MODES.join(', ')}`);
  return registry.change(async (state) => {
    if (mode === 'IMPORT' && state.mode(subject) !== 'IMPORT' && !isForced) {
      const existing = subject === null ? state.subjects()[0] : state.versions(subject)[0]?.subject;
      if (existing !== undefined)
        throw errors.notPermitted(
          `Cannot import since found existing subjects, such as '${existing}'; force=true allows it`,
        );
    }
    return { changes: [{ keytype: 'MODE', subject, value: { mode } }], result: mode };
  });
}

/** Removes the mode of a subject, or of all. Returns what it was. */
export function removeMode(registry: Changes, subject: string | null): Promise<string> {
  return registry.change(async (state) => {
    const mode = state.mode(subject);
    if (mode === undefined && subject !== null) throw errors.noMode(subject);
    const changes = mode === undefined ? [] : ([{ keytype: 'MODE', subject, value: null }] as const);
    return { changes, result: mode ?? 'READWRITE' };
  });
}

function checkWritable(state: SchemaState, subject: string | null): void {
  const mode = subject === null ? state.mode(null) : effectiveMode(state, subject).mode;
  if (mode?.startsWith('READONLY')) throw errors.notPermitted(`${subject ?? 'The registry'} is in read-only mode`);
}
