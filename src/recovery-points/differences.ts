type Entries = ReadonlyMap<string, string>;

/** New and changed entries, and removed ones with the value null. */
export type Differences = readonly (readonly [string, string | null])[];

export function differences(base: Entries, entries: Entries): Differences {
  const removed = [...base.keys()].filter((name) => !entries.has(name)).map((name) => [name, null] as const);
  return [...removed, ...[...entries].filter(([name, value]) => base.get(name) !== value)];
}

export function applyDifferences(base: Entries, changes: Differences): Entries {
  const entries = new Map(base);
  for (const [name, value] of changes) {
    if (value === null) entries.delete(name);
    else entries.set(name, value);
  }
  return entries;
}
