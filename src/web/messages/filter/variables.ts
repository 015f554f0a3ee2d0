/** What a filter in JavaScript can use, in the order of its parameters. */
export const VARIABLES = ['value', 'key', 'headers', 'offset', 'partition', 'timestamp', 'topic'] as const;
export type Variable = (typeof VARIABLES)[number];
export type Variables = Readonly<Record<Variable, unknown>>;
