/** Tests the name of a field. */
export type NameTest = (name: string) => boolean;

/**
 * For a name in which `*` stands for any text. `withBelow`: the fields below a match count too. Unlike a regular
 * expression, it never goes back, so many stars cost no more than few.
 */
export function namePattern(pattern: string, withBelow: boolean): NameTest {
  const [first = '', ...middle] = pattern.split(/\*+/);
  const last = middle.pop();
  if (last === undefined) return (name) => name === first || (withBelow && name.startsWith(`${first}.`));
  return (name) => {
    if (!name.startsWith(first)) return false;
    let at = first.length;
    for (const part of middle) {
      const found = name.indexOf(part, at);
      if (found === -1) return false;
      at = found + part.length;
    }
    return (name.length - last.length >= at && name.endsWith(last)) || (withBelow && name.includes(`${last}.`, at));
  };
}

/** The same, where fields of the value can be named without `value.` in front. */
export function shortNamePattern(pattern: string, withBelow: boolean): NameTest {
  const [plain, inValue] = [namePattern(pattern, withBelow), namePattern(`value.${pattern}`, withBelow)];
  return (name) => plain(name) || inValue(name);
}
