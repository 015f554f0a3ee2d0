import type { Json } from './session.ts';

/** The fields, types and choices of a JSON schema as lines that begin with `path`. `root` is the document of its references. */
export function* schemaLines(
  path: string,
  schema: Json,
  root: Json,
  entered: readonly string[] = [],
): Iterable<string> {
  if (typeof schema?.$ref === 'string') {
    const target = schema.$ref
      .split('/')
      .slice(1)
      .reduce((node: Json, key: string) => node[key], root);
    if (!entered.includes(schema.$ref)) yield* schemaLines(path, target, root, [...entered, schema.$ref]);
    return;
  }
  if (typeof schema !== 'object') return;
  const types = [schema.type ?? []].flat();
  const choices = (schema.enum ?? (schema.const === undefined ? [] : [schema.const])).map((each: unknown) =>
    JSON.stringify(each),
  );
  const alternatives = [...(schema.oneOf ?? []), ...(schema.anyOf ?? []), ...(schema.allOf ?? [])];
  if (types.length + choices.length + alternatives.length === 0) yield path;
  for (const each of [...types, ...choices]) yield `${path}: ${each}`;
  for (const each of alternatives) yield* schemaLines(path, each, root, entered);
  for (const [name, each] of Object.entries(schema.properties ?? {}))
    yield* schemaLines(`${path}.${name}`, each, root, entered);
  yield* schemaLines(`${path}[]`, schema.items, root, entered);
  yield* schemaLines(`${path}.*`, schema.additionalProperties, root, entered);
}
