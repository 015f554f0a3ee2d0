import { readFile } from 'node:fs/promises';
import { dirname } from 'node:path';
import { InputError, type Path } from './fields.ts';
import { type Environment, type Seed, seedOf } from './seed.ts';

const JSON_NUMBER = /^-?(0|[1-9]\d*)(\.\d+)?(e[+-]?\d+)?$/i;

/** Reads a seed in YAML or JSON. Throws InputError. */
export async function readSeedFile(path: string, environment: Environment): Promise<Seed> {
  const text = await readFile(path, 'utf8').catch((error: Error) => {
    throw new InputError(`${path}: cannot read the seed file: ${error.message}`);
  });
  return parseSeed(text, path, environment, dirname(path));
}

/** `name` begins the messages. Files of schemas are relative to `folder`. Throws InputError. */
export async function parseSeed(text: string, name: string, environment: Environment, folder = '.'): Promise<Seed> {
  const { isMap, isNode, isSeq, LineCounter, parseDocument, visit } = (await import('yaml')).default;
  const lineCounter = new LineCounter();
  const document = parseDocument(text, { lineCounter, merge: true, prettyErrors: false, stringKeys: true });
  const placeAt = (position: number): string => `${name}:${lineCounter.linePos(position).line}`;
  const [error] = [...document.errors, ...document.warnings];
  if (error !== undefined) throw new InputError(`${placeAt(error.pos[0])}: ${error.message}`);
  visit(document, {
    Alias(_, alias) {
      if (alias.resolve(document) === undefined)
        throw new InputError(`${placeAt(alias.range![0])}: there is no anchor ${alias.source}; put text in quotes`);
    },
    // Records keep the digits of 9007199254740993 and 1.50.
    Scalar(_, scalar) {
      const { value, source = '' } = scalar;
      if (typeof value === 'number' && String(value) !== source && JSON_NUMBER.test(source))
        scalar.value = (JSON as unknown as { rawJSON(text: string): unknown }).rawJSON(source);
    },
  });
  /** The line of the last key or item of the path that exists. */
  const locate = (path: Path): string => {
    let node: unknown = document.contents;
    let position = document.contents?.range[0] ?? 0;
    for (const part of path) {
      const pair = isMap(node) ? node.items.find(({ key }) => String(key) === part) : undefined;
      const start = isSeq(node) ? node.items[part as number] : pair?.key;
      if (!isNode(start)) break;
      position = start.range![0];
      node = pair?.value ?? start;
    }
    return placeAt(position);
  };
  return seedOf(document.toJS({ maxAliasCount: 10_000 }) ?? {}, locate, environment, folder);
}
