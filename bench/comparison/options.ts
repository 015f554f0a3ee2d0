/** The names in an option's comma-separated lists. Throws if one is unknown. */
export function namesAmong<Name extends string>(lists: readonly string[], known: readonly Name[]): Name[] {
  const names = lists.flatMap((list) => list.split(','));
  const unknown = names.find((name) => !known.includes(name as Name));
  if (unknown !== undefined) throw new Error(`"${unknown}" is none of ${known.join(', ')}`);
  return [...new Set(names as Name[])];
}

export function numberOf(option: string, text: string | undefined, usual: number, lowest: number): number {
  const value = Number(text ?? usual);
  if (!(value >= lowest)) throw new Error(`--${option} must be a number of at least ${lowest}`);
  return value;
}
