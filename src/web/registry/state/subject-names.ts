/** The context of subjects without one. Ids are unique within a context. */
export const DEFAULT_CONTEXT = '.';

const QUALIFIED = /^:(\.[^:]*):(.*)$/s;

/** The subject `:.sales:orders` is `orders` in the context `.sales`. */
export function contextOf(subject: string): string {
  return QUALIFIED.exec(subject)?.[1] ?? DEFAULT_CONTEXT;
}

/** The name in its context, as record names in schemas use it. */
export function plainName(subject: string): string {
  return QUALIFIED.exec(subject)?.[2] ?? subject;
}

/** The one spelling of a subject: `:.:orders` is `orders`. */
export function canonicalSubject(subject: string, context = DEFAULT_CONTEXT): string {
  const found = QUALIFIED.exec(subject);
  const name = found?.[1] ?? (context.startsWith('.') ? context : `.${context}`);
  const plain = found?.[2] ?? subject;
  return name === DEFAULT_CONTEXT ? plain : `:${name}:${plain}`;
}
