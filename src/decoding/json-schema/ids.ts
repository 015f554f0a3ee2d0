import { isObject } from '../values/byte-writer.ts';

/** Keywords whose value is data, not a schema. */
const WITH_DATA = new Set(['const', 'enum', 'default', 'examples']);
/** Keywords whose value maps names to schemas. */
const WITH_NAMES = new Set([
  'properties',
  'patternProperties',
  'definitions',
  '$defs',
  'dependencies',
  'dependentSchemas',
  'dependentRequired',
]);

/** The objects directly within a schema that may be schemas. Unknown keywords count, since a `$ref` can lead there. */
export function subschemas(node: Record<string, unknown>): Record<string, unknown>[] {
  return Object.entries(node)
    .filter(([keyword]) => !WITH_DATA.has(keyword))
    .flatMap(([keyword, part]): unknown => (WITH_NAMES.has(keyword) && isObject(part) ? Object.values(part) : part))
    .filter(isObject);
}

/**
 * Makes the ids and anchors of a schema and its references unique, as Ajv requires. Generators give each property an
 * id, and copying a property repeats it. A `$ref` to a repeated id leads to its first use.
 */
export class UniqueIds {
  /** Maps the resolved URI of each `$ref` to the URI as written. */
  readonly targets = new Map<string, string>();
  readonly #keyword: string;
  readonly #resolve: (base: string, id: string) => string;
  readonly #seen = new Set<string>();

  /** `keyword` is `id` or `$id`, depending on the draft. */
  constructor(keyword: string, resolve: (base: string, id: string) => string) {
    this.#keyword = keyword;
    this.#resolve = resolve;
  }

  /** Changes a document in place. `name` is its URI unless it has an id. */
  add(document: unknown, name: string): void {
    if (isObject(document)) this.#visit(document, this.#identify(document, '', document[this.#keyword] ?? name));
  }

  #visit(node: Record<string, unknown>, base: string): void {
    const [target = ''] = typeof node['$ref'] === 'string' ? node['$ref'].split('#') : [];
    if (target !== '') this.targets.set(this.#resolve(base, target), target);
    for (const keyword of ['$dynamicAnchor', '$anchor']) {
      const anchor = node[keyword];
      if (typeof anchor === 'string' && !this.#isNew(this.#resolve(base, `#${anchor}`))) delete node[keyword];
    }
    for (const part of subschemas(node)) this.#visit(part, this.#identify(part, base, part[this.#keyword]));
  }

  /** Returns the base URI for the ids within `node`. */
  #identify(node: Record<string, unknown>, outer: string, id: unknown): string {
    if (typeof id !== 'string') return outer;
    const own = id.replace(/#\/?$/, '');
    const address = this.#resolve(outer, own);
    if (this.#isNew(address)) return address;
    if (own === '' || own.includes('#')) {
      delete node[this.#keyword];
      return outer;
    }
    // The duplicate keeps an id, so that `#/definitions/…` resolves within it. A query does not affect relative URIs.
    const unique = `${own}${own.includes('?') ? '&' : '?'}copy=${this.#seen.size}`;
    node[this.#keyword] = unique;
    return this.#identify(node, outer, unique);
  }

  #isNew(address: string): boolean {
    if (this.#seen.has(address)) return false;
    this.#seen.add(address);
    return true;
  }
}
