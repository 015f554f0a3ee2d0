import { deleteSubject, deleteVersion } from '../deletion.ts';
import { errors, INCOMPATIBLE, RegistryError } from '../errors.ts';
import type { SchemaRequest } from '../lookup.ts';
import { decideRegistration, register } from '../registration.ts';
import type { SchemaRegistry } from '../schema-registry.ts';
import { removeMode, setConfig, setMode } from '../settings.ts';
import type { SchemaState } from '../state/schema-state.ts';
import { effectiveConfig } from '../state/settings.ts';

/** What a change would do: the answer to `?dryRun=true`, and to the change itself. */
interface Preview {
  readonly effects: readonly string[];
  readonly warnings?: readonly string[];
  readonly refusal?: string;
  /** Must be typed first, because the change can't be taken back. */
  readonly confirm?: string;
}

export async function registerInConsole(
  registry: SchemaRegistry,
  subject: string,
  request: SchemaRequest,
  isDryRun: boolean,
): Promise<Preview & { readonly version?: number }> {
  if (!isDryRun) {
    const { version, id } = await register(registry, subject, request);
    return { version, effects: [`Version ${version} of ${subject} has the id ${id}.`] };
  }
  const state = await registry.store.read();
  const { compatibilityLevel: level } = effectiveConfig(state, subject, registry.store.defaultLevel).config;
  try {
    const { changes, result } = await decideRegistration(registry, state, subject, request);
    if (changes.length === 0)
      return { effects: [], warnings: [`It is version ${result.version} of ${subject} already.`] };
    const isKnown = state.versions(subject).some((each) => !each.isDeleted);
    const check =
      level === 'NONE' ? 'Nothing is checked, because the level is NONE.' : `It is compatible: the level is ${level}.`;
    return {
      effects: [
        `Registers version ${result.version} of ${subject} with the id ${result.id}.`,
        isKnown ? check : 'It is the first version of this subject.',
      ],
    };
  } catch (error) {
    // While somebody types, a schema is wrong most of the time: that is no error of the request.
    if (!(error instanceof RegistryError)) throw error;
    if (error.errorCode !== INCOMPATIBLE) return { effects: ['This cannot be registered.'], refusal: error.message };
    const problems = [...error.message.matchAll(/description:'(.*?)', additionalInfo:/gs)].map(
      ([, text]) => `${text}.`,
    );
    return {
      effects: [`The schema is not compatible, and the level is ${level}.`],
      refusal: problems.join('\n') || error.message,
    };
  }
}

export interface Deletion {
  readonly dryRun: boolean;
  /** Removes for good what was deleted before. */
  readonly permanent: boolean;
}

export async function deleteSubjectInConsole(
  registry: SchemaRegistry,
  subject: string,
  { dryRun: isDryRun, permanent: isPermanent }: Deletion,
): Promise<Preview> {
  const state = await registry.store.read();
  const versions = state.versions(subject);
  return refusable(isDryRun, async () => {
    const deleted = await deleteSubject(isDryRun ? registry.dryRun : registry, subject, isPermanent);
    const what = deleted.length === 1 ? 'the only version' : `all ${deleted.length} versions`;
    const hasSettings = state.config(subject) !== undefined || state.mode(subject) !== undefined;
    if (isPermanent)
      return { ...forGood(`${what} of ${subject}${hasSettings ? ' and its settings' : ''}`), confirm: subject };
    return {
      effects: [
        `Deletes ${what} of ${subject}.`,
        'Consumers can still read existing records: schemas stay readable by their id until they are deleted for good.',
      ],
      ...(versions.length > 0 ? { warnings: ['Producers that register their schemas create the subject again.'] } : {}),
    };
  });
}

export function deleteVersionInConsole(
  registry: SchemaRegistry,
  subject: string,
  version: number,
  { dryRun: isDryRun, permanent: isPermanent }: Deletion,
): Promise<Preview> {
  const choose = (state: SchemaState) => {
    const found = state.versions(subject).find((each) => each.version === version);
    if (found === undefined) throw errors.noVersion(version);
    return found;
  };
  return refusable(isDryRun, async () => {
    await deleteVersion(isDryRun ? registry.dryRun : registry, subject, choose, isPermanent);
    if (isPermanent) return { ...forGood(`version ${version} of ${subject}`), confirm: String(version) };
    return {
      effects: [
        `Deletes version ${version} of ${subject}. New schemas are no longer compared with it.`,
        'Consumers can still read existing records: the schema stays readable by its id until it is deleted for good.',
      ],
    };
  });
}

function forGood(what: string): Preview {
  return {
    effects: [`Removes ${what} for good.`],
    warnings: [
      'Records that were written with it can no longer be decoded, unless another subject has the same schema.',
    ],
  };
}

export interface SettingsChange {
  /** null: as for all subjects. */
  readonly compatibility?: string | null;
  readonly mode?: string | null;
}

/** Changes level and mode of a subject, or of all (null). */
export function changeSettingsInConsole(
  registry: SchemaRegistry,
  subject: string | null,
  { compatibility, mode }: SettingsChange,
  isDryRun: boolean,
): Promise<Preview> {
  const target = isDryRun ? registry.dryRun : registry;
  const whose = subject ?? 'all subjects of the default context without their own';
  return refusable(isDryRun, async () => {
    const state = await registry.store.read();
    const effects: string[] = [];
    let confirm: string | undefined;
    const changeLevel = async (): Promise<void> => {
      const own = state.config(subject)?.compatibilityLevel ?? null;
      if (compatibility === undefined || compatibility === own) return;
      const sets = `Sets the compatibility level of ${whose} to ${compatibility}. Existing versions are not checked again.`;
      effects.push(compatibility === null ? `Removes the compatibility level of ${whose}.` : sets);
      // Only the mode that goes would refuse it.
      if (isDryRun && isOpened) return;
      await setConfig(target, subject, { compatibility });
    };
    const changeMode = async (): Promise<void> => {
      if (mode === undefined || mode === (state.mode(subject) ?? null)) return;
      effects.push(mode === null ? `Removes the mode of ${whose}.` : `Sets the mode of ${whose} to ${mode}.`);
      if (mode === 'IMPORT' && state.versionsAt(subject).some(({ isDeleted }) => isDeleted)) {
        effects.push('Removes deleted versions for good, so that their ids can be imported.');
        confirm = subject ?? mode;
      }
      if (mode === null) await removeMode(target, subject);
      else await setMode(target, subject, mode, false);
    };
    // In a read-only mode nothing else can be changed: it comes last, and goes first.
    const isOpened = mode !== undefined && mode?.startsWith('READONLY') !== true;
    for (const step of isOpened ? [changeMode, changeLevel] : [changeLevel, changeMode]) await step();
    return { effects, ...(confirm !== undefined && { confirm }) };
  });
}

/** In a preview, why a change is refused belongs into the form, not into an error. */
async function refusable(isDryRun: boolean, work: () => Promise<Preview>): Promise<Preview> {
  try {
    return await work();
  } catch (error) {
    if (!isDryRun || !(error instanceof RegistryError) || error.errorCode < 42205) throw error;
    return { effects: ['The registry refuses this.'], refusal: error.message };
  }
}
