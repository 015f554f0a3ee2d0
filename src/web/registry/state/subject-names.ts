/** The context of subjects without one. Ids are unique within a context. */
export const DEFAULT_CONTEXT = '.';
/** Has the settings for all contexts, and no subjects. */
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

/** The one spelling of a subject: `:.:orders` is `orders`. `context` counts if the subject names none. */
export function canonicalSubject(subject: string, context = DEFAULT_CONTEXT): string {
  const name = QUALIFIED.exec(subject)?.[1] ?? `.${context.replace(/^:?\.?|:$/g, '')}`;
  return name === DEFAULT_CONTEXT ? plainName(subject) : `:${name}:${plainName(subject)}`;
}

/** The subject that a reference or an alias of `parent` names: without a context of its own, it is in that of the parent. */
export function subjectFrom(parent: string, name: string): string {
  return canonicalSubject(name, contextOf(parent));
}

/** Whether a subject is at a place that has settings: null and `:.__GLOBAL:` have all subjects, a context those in it. */
export function isAt(subject: string, place: string | null): boolean {
  if (place === null || place === ALL_CONTEXTS || place === subject) return true;
  return plainName(place) === '' && contextOf(place) === contextOf(subject);
}

/** A prefix is for one context. `:*:` before it stands for all. */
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
