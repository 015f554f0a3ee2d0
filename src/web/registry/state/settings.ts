import type { ConfigValue } from '../storage/records.ts';
import type { SchemaState } from './schema-state.ts';
import { canonicalSubject, contextOf, DEFAULT_CONTEXT } from './subject-names.ts';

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

/** Where a value comes from that is in force for a subject. */
export type Source = 'subject' | 'context' | 'global' | 'default';

/** Places where settings of a subject may be, the nearest first. */
function placesOf(subject: string): (readonly [Source, string | null])[] {
  const context = contextOf(subject);
  const ofContext = context === DEFAULT_CONTEXT ? [] : [['context', canonicalSubject('', context)] as const];
  return [['subject', subject], ...ofContext, ['global', null]];
}

/** What is in force for a subject. Settings that it does not have itself come from its context, or from all subjects. */
export function effectiveConfig(
  state: SchemaState,
  subject: string,
  defaultLevel: string,
): { readonly config: ConfigValue & { readonly compatibilityLevel: string }; readonly source: Source } {
  const found = placesOf(subject).map(([source, place]) => ({ source, config: state.config(place) }));
  const nearest = found.find(({ config }) => config?.compatibilityLevel !== undefined);
  // An alias or a group is meant for the place where it is set.
  const { normalize } = found.find(({ config }) => config?.normalize !== undefined)?.config ?? {};
  const { compatibilityPolicy } = found.find(({ config }) => config?.compatibilityPolicy !== undefined)?.config ?? {};
  const config = {
    ...(normalize === undefined ? {} : { normalize }),
    ...(compatibilityPolicy === undefined ? {} : { compatibilityPolicy }),
    ...state.config(subject),
    compatibilityLevel: nearest?.config?.compatibilityLevel ?? defaultLevel,
  };
  return { config, source: nearest?.source ?? 'default' };
}

export function effectiveMode(state: SchemaState, subject: string): { readonly mode: string; readonly source: Source } {
  const all = state.mode(null);
  if (all === 'READONLY_OVERRIDE') return { mode: all, source: 'global' };
  for (const [source, place] of placesOf(subject)) {
    const mode = state.mode(place);
    if (mode !== undefined) return { mode, source };
  }
  return { mode: 'READWRITE', source: 'default' };
}
