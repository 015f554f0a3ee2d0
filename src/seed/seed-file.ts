import { readFileSync } from 'node:fs';
import { dirname } from 'node:path';
import type { ErrorCode } from 'yaml';
import { strictText, withoutComments } from '../base/index.ts';
import { InputError, type Path } from './fields.ts';
import { type Environment, type Seed, seedOf } from './seed.ts';

const { rawJSON } = JSON as unknown as { rawJSON(text: string): unknown };

const JSON_NUMBER = /^-?(0|[1-9]\d*)(\.\d+)?(e[+-]?\d+)?$/i;
/** The parser of YAML takes a second for each MB. Above this length, messages about JSON name a path instead of a line. */
const LARGE_SEED_LENGTH = 1 << 20;
/** YAML's types that JSON does not have. */
const YAML_ONLY_TAG = /^tag:yaml.org,2002:(binary|set|omap)$/;
/** For all but the first, the parser's messages quote the source, which may be a password without quotes. */
const OWN_MESSAGES: Partial<Record<ErrorCode, string>> = {
  MULTIPLE_DOCS: 'a seed is one YAML document; join the parts',
  BAD_DIRECTIVE: '% begins a directive, and this one is not valid; remove it, or put text in quotes',
  BAD_DQ_ESCAPE: 'a backslash in double quotes begins an escape, and this one is not valid; use single quotes',
  BAD_SCALAR_START: 'a value begins with a character that YAML reserves; put text in quotes',
  TAG_RESOLVE_FAILED: '! begins a tag, and this one is unknown or does not fit its value; put text in quotes',
  UNEXPECTED_TOKEN: 'YAML does not allow this here; check brackets, commas and indentation, and put text in quotes',
};

/** Reads a seed in YAML or JSON. Throws InputError. */
export async function readSeedFile(path: string, environment: Environment): Promise<Seed> {
  let text: string;
  try {
    // YAML counts a carriage return alone as a line break, but its parser does not.
    text = strictText(readFileSync(path)).replaceAll(/\r(?!\n)/g, '\n');
  } catch (error) {
    throw new InputError(`${path}: cannot read the seed file: ${(error as Error).message}`);
  }
  const seed = await parseSeed(text, path, environment, dirname(path));
  if (Object.values(seed).every(({ length }) => length === 0))
    throw new InputError(`${path}: the seed declares nothing; it may have ${Object.keys(seed).join(', ')}`);
  return seed;
}

/** `name` begins the messages. Files of schemas are relative to `folder`. Throws InputError. */
export async function parseSeed(text: string, name: string, environment: Environment, folder = '.'): Promise<Seed> {
  // Editors allow comments in JSON. In YAML, two slashes can be part of a URL without quotes.
  const blanked = /^\s*[{/]/.test(text) ? withoutComments(text, { trailingCommas: true }) : '';
  const json = jsonOf(blanked);
  if (json !== undefined && text.length > LARGE_SEED_LENGTH)
    return seedOf(json, (path) => [name, ...path].join('/'), environment, folder);
  const { isMap, isNode, isPair, isScalar, isSeq, LineCounter, parseDocument, visit } = (await import('yaml')).default;
  const lineCounter = new LineCounter();
  const document = parseDocument(json === undefined ? text : blanked, {
    lineCounter,
    merge: true,
    prettyErrors: false,
    stringKeys: true,
  });
  const placeAt = (position: number): string => `${name}:${lineCounter.linePos(position).line}`;
  const [error] = [...document.errors, ...document.warnings];
  if (error !== undefined) {
    throw new InputError(`${placeAt(error.pos[0])}: ${OWN_MESSAGES[error.code] ?? error.message}`);
  }
  visit(document, {
    Alias(_, alias) {
      if (alias.resolve(document) === undefined)
        throw new InputError(
          `${placeAt(alias.range![0])}: * refers to an anchor that does not exist; put text in quotes`,
        );
    },
    Value(_, node, parents) {
      const mistake = (message: string): InputError => new InputError(`${placeAt(node.range![0])}: ${message}`);
      const [, type] = YAML_ONLY_TAG.exec(node.tag ?? '') ?? [];
      if (type !== undefined)
        throw mistake(
          `!!${type} has no form in JSON; use ${type === 'binary' ? 'keyBase64 or valueBase64' : 'a list'}`,
        );
      if (!isScalar(node)) return;
      const { value, source = '' } = node;
      if (typeof value !== 'number' || String(value) === source) return;
      // Records keep the digits of 9007199254740993 and 1.50. JSON has no such numbers as 007, +49, 0x1F and .inf.
      if (JSON_NUMBER.test(source)) node.value = rawJSON(source);
      else if (parents.some((each) => isPair(each) && String(each.key) === 'records'))
        throw mistake(`${source} would become ${JSON.stringify(value)}; put it in quotes, or write it as in JSON`);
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

/** Undefined if the text is not JSON. Numbers keep their digits. */
function jsonOf(text: string): unknown {
  try {
    return JSON.parse(text, (_, value: unknown, context?: { readonly source: string }) =>
      typeof value === 'number' && String(value) !== context!.source ? rawJSON(context!.source) : value,
    );
  } catch {
    return undefined;
  }
}
