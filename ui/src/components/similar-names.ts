/** The names in `known` that the user may have meant, ranked by common prefix and then by similar length. */
export function similarNames(name: string, known: readonly string[], max: number): readonly string[] {
  return known
    .map((each) => ({ each, same: sameStart(each, name), longer: Math.abs(each.length - name.length) }))
    .toSorted((a, b) => b.same - a.same || a.longer - b.longer)
    .slice(0, max)
    .map(({ each }) => each);
}

function sameStart(a: string, b: string): number {
  const length = Math.min(a.length, b.length);
  for (let at = 0; at < length; at++) if (a[at]!.toLowerCase() !== b[at]!.toLowerCase()) return at;
  return length;
}
