/**
 * Returns cycles that can be reached from `roots`, at least one if there is any. Visits each import once; the rule
 * `circular` of dependency-cruiser searches the whole graph again for each import.
 */
export function importCycles(imports: ReadonlyMap<string, readonly string[]>, roots: readonly string[]): string[][] {
  const cycles: string[][] = [];
  const visited = new Set<string>();
  const path: string[] = [];
  const visit = (file: string): void => {
    const at = path.indexOf(file);
    if (at >= 0) cycles.push([...path.slice(at), file]);
    if (visited.has(file)) return;
    visited.add(file);
    path.push(file);
    for (const imported of imports.get(file) ?? []) visit(imported);
    path.pop();
  };
  for (const root of roots) visit(root);
  return cycles;
}
