import type { Definition } from '../../../../src/saved-queries/definition.ts';
import type { Change, Labels, ListedQuery } from '../../../../src/saved-queries/types.ts';

export type { Change, Definition, ListedQuery };

export interface QueryList {
  readonly queries: readonly ListedQuery[];
  readonly receivers: readonly { readonly name: string; readonly kind: string }[];
}

export const CONDITIONS = ['above', 'below', 'silent'] as const;

export function queryPath(name: string): string {
  return `_api/queries/${encodeURIComponent(name)}`;
}

export function conditionOf(definition: Definition): (typeof CONDITIONS)[number] | undefined {
  return CONDITIONS.find((name) => definition[name] !== undefined);
}

export function groupText(labels: Labels): string {
  return Object.entries(labels)
    .map((label) => label.join('='))
    .join(' ');
}
