/** Tests the name of a field, a topic or a group. */
export type NameTest = (name: string) => boolean;

/**
 * Compiles a name pattern in which `*` matches any text. `withBelow`: fields nested under a match also match. Unlike a
 * regular expression, it never backtracks, so many stars cost no more than few.
 */
export function namePattern(pattern: string, withBelow = false): NameTest {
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
