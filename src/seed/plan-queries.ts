import type { Definition } from '../saved-queries/index.ts';
import type { SeedQuery } from './seed.ts';
import { at, type Step } from './step.ts';

/** The saved queries of a cluster, in this process or over HTTP. */
export interface SeedQueries {
  list(): Promise<readonly { readonly name: string; readonly definition: Definition; readonly owner: string }[]>;
  save(query: SeedQuery): Promise<unknown>;
}

export async function planQueries(queries: readonly SeedQuery[], target: SeedQueries): Promise<Step[]> {
  if (queries.length === 0) return [];
  const present = new Map((await at(queries[0]!.place, () => target.list())).map((each) => [each.name, each]));
  return queries.map((query): Step => {
    const { name, definition, owner, place } = query;
    const step = {
      kind: 'query',
      name,
      detail: definition.every === undefined ? '' : `every ${definition.every}`,
      place,
    } as const;
    const known = present.get(name);
    const isSame =
      JSON.stringify(known?.definition) === JSON.stringify(definition) && (owner ?? known!.owner) === known!.owner;
    return isSame
      ? { ...step, action: 'none' }
      : { ...step, action: known ? 'change' : 'create', run: () => target.save(query) };
  });
}
