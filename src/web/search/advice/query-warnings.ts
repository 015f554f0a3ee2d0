import type { QueryHint } from './hints.ts';

/** The members of an answer that say that its query probably means something else. */
export interface QueryWarnings {
  readonly warnings: readonly string[];
  /** The first correction that the warnings name, for programs. `reason` is the start of its warning. */
  readonly correction?: NonNullable<QueryHint['fix']> & { readonly reason: string };
}

export function warningsOf(hints: readonly (QueryHint | undefined)[]): QueryWarnings {
  const given = hints.filter((hint) => hint !== undefined);
  const first = given.find(({ fix }) => fix !== undefined);
  const warnings = [...new Set(given.map(sentenceOf))];
  return first === undefined ? { warnings } : { warnings, correction: { reason: first.text, ...first.fix! } };
}

export function sentenceOf({ text, fix }: QueryHint): string {
  return fix === undefined ? text : `${text} Try ${fix.kind === 'filter' ? 'this' : 'the query'}: ${fix.text}`;
}
