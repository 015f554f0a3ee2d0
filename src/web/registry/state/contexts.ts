import type { SchemaState, SchemaVersion } from './schema-state.ts';
import { canonicalSubject, contextOf, DEFAULT_CONTEXT, plainName, subjectFrom } from './subject-names.ts';

/**
 * The subjects to search. Serializers do not know contexts, so an unqualified subject is looked up in all of them, the
 * default context first.
 */
export function inAnyContext(state: SchemaState, subject: string): readonly string[] {
  if (contextOf(subject) !== DEFAULT_CONTEXT) return [subject];
  return state.contexts().map((context) => canonicalSubject(subject, context));
}

/** Returns the target of an alias, or the subject itself if it is not an alias. */
export function aliased(state: SchemaState, subject: string): string {
  const alias = state.config(subject)?.alias;
  return typeof alias !== 'string' || alias === '' ? subject : subjectFrom(subject, alias);
}

/**
 * Finds a version by id. Ids are unique only within a context, which `subject` selects: it is a subject, a context, or
 * empty for the default context.
 */
export function findById(state: SchemaState, id: number, subject: string): SchemaVersion | undefined {
  const context = contextOf(subject);
  if (plainName(subject) === '') return state.withId(context, id)[0];
  // With other subject name strategies, the reader of a topic cannot know the subject.
  return findInSubject(state, id, subject) ?? (context === DEFAULT_CONTEXT ? state.withId(context, id)[0] : undefined);
}

/** The version of a subject with an id, in the first context that has one. */
export function findInSubject(state: SchemaState, id: number, subject: string): SchemaVersion | undefined {
  return inAnyContext(state, subject)
    .map((name) => state.withId(contextOf(name), id).findLast((each) => each.subject === name))
    .find(Boolean);
}

/** The versions of all subjects with an id or a GUID, also deleted ones. */
export function versionsWith(state: SchemaState, key: number | string): readonly SchemaVersion[] {
  return typeof key === 'string' ? state.withGuid(key) : state.contexts().flatMap((each) => state.withId(each, key));
}

/**
 * A subject's versions with an id or GUID, in the first context that has the subject. In other contexts, the id means
 * another schema.
 */
export function versionsIn(state: SchemaState, subject: string, key: number | string): readonly SchemaVersion[] {
  const names = inAnyContext(state, aliased(state, subject));
  const name =
    names.find((each) => state.latest(each) !== undefined) ?? names.find((each) => state.versions(each).length > 0);
  return versionsWith(state, key).filter((each) => each.subject === name);
}
