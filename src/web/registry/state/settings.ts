import type { ConfigValue } from '../storage/records.ts';
import type { SchemaState } from './schema-state.ts';
import { ALL_CONTEXTS, canonicalSubject, contextOf, DEFAULT_CONTEXT } from './subject-names.ts';

export const LEVELS = [
  'NONE',
  'BACKWARD',
  'BACKWARD_TRANSITIVE',
  'FORWARD',
  'FORWARD_TRANSITIVE',
  'FULL',
  'FULL_TRANSITIVE',
] as const;
export type Level = (typeof LEVELS)[number];

export const MODES = ['READWRITE', 'READONLY', 'READONLY_OVERRIDE', 'IMPORT', 'FORWARD'] as const;
export type Mode = (typeof MODES)[number];

/** The scope from which a subject's effective setting comes. */
export type Source = 'subject' | 'context' | 'global' | 'default';

/**
 * Settings that a subject with a configuration of its own still inherits. An alias, metadata and rules are not among
 * them.
 */
const INHERITED = [
  'normalize',
  'validateFields',
  'validateNewSchemas',
  'compatibilityPolicy',
  'compatibilityGroup',
] as const;
/** Settings that Chronik 0.2 passed on to named contexts. */
const SHARED = ['compatibilityLevel', 'compatibilityPolicy', 'normalize'];

export type EffectiveConfig = ConfigValue & { readonly compatibilityLevel: string };

/**
 * Scopes that may hold a subject's settings, the nearest first. null is the scope of the default context, a named
 * context has its own, and `:.__GLOBAL:` applies to all.
 */
function scopesOf(subject: string | null): (readonly [Source, string | null])[] {
  const context = contextOf(subject ?? '');
  const outer =
    context === DEFAULT_CONTEXT ? (['global', null] as const) : (['context', canonicalSubject('', context)] as const);
  return [...(subject === null ? [] : [['subject', subject] as const]), outer, ['global', ALL_CONTEXTS]];
}

function inheritsShared(state: SchemaState, subject: string | null, setting: 'CONFIG' | 'MODE'): boolean {
  return state.isShared(setting) && contextOf(subject ?? '') !== DEFAULT_CONTEXT;
}

/** The effective configuration of a subject. */
export function effectiveConfig(
  state: SchemaState,
  subject: string | null,
  defaultLevel: string,
): { readonly config: EffectiveConfig; readonly source: Source } {
  const found = scopesOf(subject).flatMap(([source, place]) => {
    const config = state.config(place);
    return config === undefined ? [] : [{ source, config }];
  });
  if (inheritsShared(state, subject, 'CONFIG')) {
    const shared = Object.entries(state.config(null) ?? {}).filter(([name]) => SHARED.includes(name));
    found.push({ source: 'global', config: Object.fromEntries(shared) });
  }
  const nearest = (name: keyof ConfigValue) => found.find(({ config }) => config[name] !== undefined);
  const inherited = INHERITED.map((name) => [name, nearest(name)?.config[name]]).filter(
    ([, each]) => each !== undefined,
  );
  const level = nearest('compatibilityLevel');
  const config = {
    ...found[0]?.config,
    ...Object.fromEntries(inherited),
    compatibilityLevel: level?.config.compatibilityLevel ?? defaultLevel,
  };
  return { config, source: level?.source ?? 'default' };
}

export function effectiveMode(
  state: SchemaState,
  subject: string | null,
): { readonly mode: string; readonly source: Source } {
  const found = scopesOf(subject).map(([source, place]) => ({ mode: state.mode(place), source }));
  if (inheritsShared(state, subject, 'MODE')) found.push({ mode: state.mode(null), source: 'global' });
  const { mode = 'READWRITE', source = 'default' } =
    found.findLast((each) => each.mode === 'READONLY_OVERRIDE') ?? found.find((each) => each.mode !== undefined) ?? {};
  return { mode, source };
}
