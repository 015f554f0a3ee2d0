/** The context of subjects without one. Ids are unique within a context. */
export const DEFAULT_CONTEXT = '.';
/** The global scope: holds settings for all contexts, and no subjects. */
export const ALL_CONTEXTS = ':.__GLOBAL:';

const QUALIFIED = /^:(\.[^:]*)(?::(.*))?$/s;
const RESERVED = ['__GLOBAL', '__EMPTY'];

/** The subject `:.sales:orders` is `orders` in the context `.sales`. */
export function contextOf(subject: string): string {
  return QUALIFIED.exec(subject)?.[1] ?? DEFAULT_CONTEXT;
}

/** The name in its context, as record names in schemas use it. Empty for a context itself, such as `:.sales:`. */
export function plainName(subject: string): string {
  const found = QUALIFIED.exec(subject);
  return found === null ? subject : (found[2] ?? '');
}

/** Canonical spelling of a subject: `:.:orders` becomes `orders`. `context` applies if the subject is unqualified. */
export function canonicalSubject(subject: string, context = DEFAULT_CONTEXT): string {
  const name = QUALIFIED.exec(subject)?.[1] ?? `.${context.replace(/^:?\.?|:$/g, '')}`;
  return name === DEFAULT_CONTEXT ? plainName(subject) : `:${name}:${plainName(subject)}`;
}

/** Resolves the subject in a reference or alias of `parent`. An unqualified name is in the parent's context. */
export function subjectFrom(parent: string, name: string): string {
  return canonicalSubject(name, contextOf(parent));
}

/** Whether a subject is in a scope. null and `:.__GLOBAL:` contain all subjects; a context contains its own. */
export function isAt(subject: string, place: string | null): boolean {
  if (place === null || place === ALL_CONTEXTS || place === subject) return true;
  return plainName(place) === '' && contextOf(place) === contextOf(subject);
}

/** A prefix matches within one context, or in all contexts if it starts with `:*:`. */
export function hasPrefix(subject: string, prefix: string): boolean {
  if (prefix.startsWith(':*:')) return plainName(subject).startsWith(prefix.slice(3));
  if (/^:\.[^:]+$/.test(prefix)) return subject.startsWith(prefix);
  return contextOf(subject) === contextOf(prefix) && plainName(subject).startsWith(plainName(prefix));
}

/** Why schemas, or only settings, cannot be stored under a name; undefined if they can. */
export function nameProblem(subject: string, isForSettings = false): string | undefined {
  if (/\p{Cc}/u.test(subject)) return 'it has a control character';
  if (RESERVED.includes(plainName(subject))) return 'the name is reserved';
  return !isForSettings && subject.startsWith(ALL_CONTEXTS) ? 'this context has only settings' : undefined;
}
