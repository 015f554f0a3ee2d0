/** The fields of an object that are needed; `true`: all of it. */
export type Fields = { readonly [name: string]: Fields } | true;

const USE = /(?<![\w$.]|\?\.)value(?![\w$])((?:\s*\??\.\s*[A-Za-z_$][\w$]*)*)/g;

/**
 * Which fields of `value` a filter can look at, so that only they are copied into the sandbox. All of it wherever the name stands for more
 * than the beginning of a path, also within a string.
 */
export function usedFields(code: string): Fields {
  const fields: Record<string, Fields> = {};
  // Names can be made up there.
  if (/\b(?:eval|Function|constructor|arguments)\b|\\u|\.\.\./.test(code)) return true;
  for (const [, path = ''] of code.matchAll(USE)) {
    const names = path
      .split('.')
      .slice(1)
      .map((name) => name.replace(/[\s?]/g, ''));
    if (names.length === 0 || names.some((name) => name in Object.prototype)) return true;
    let inside = fields;
    for (const [index, name] of names.entries()) {
      const known = inside[name];
      if (known === true) break;
      const next: Record<string, Fields> = known ?? {};
      inside[name] = index === names.length - 1 ? true : next;
      inside = next;
    }
  }
  return fields;
}

/** A copy with the needed fields. What is no object is needed as it is: the rest of the path is a method, or a length. */
export function pick(value: unknown, fields: Fields): unknown {
  if (fields === true || typeof value !== 'object' || value === null || value.constructor !== Object) return value;
  const picked: Record<string, unknown> = {};
  for (const name of Object.keys(fields))
    if (Object.hasOwn(value, name)) picked[name] = pick((value as Record<string, unknown>)[name], fields[name]!);
  return picked;
}
