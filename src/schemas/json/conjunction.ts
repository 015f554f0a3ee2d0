import type { JsonObject } from '../json-text.ts';
import type { Documents, Node } from './document.ts';

/** Schemas that all hold for a value; null: no value is possible. */
export type Conjunction = readonly JsonObject[] | null;

const ALTERNATIVES = ['anyOf', 'oneOf'] as const;

/** Splits schemas into unconditional parts and alternatives. */
export class Conjunctions {
  readonly #documents: Documents;
  /** Cache of schemas without their alternatives. Stable object identity lets comparisons of recursive schemas end. */
  readonly #plain = new WeakMap<JsonObject, JsonObject>();

  constructor(documents: Documents) {
    this.#documents = documents;
  }

  /** Builds the conjunction of schemas, following references and `allOf`. */
  of(nodes: readonly Node[]): Conjunction {
    const found = new Set<JsonObject>();
    const visit = (node: Node): boolean => {
      if (typeof node === 'boolean') return node;
      if (found.has(node)) return true;
      found.add(node);
      const target = referenceIn(node);
      if (target !== undefined && !visit(this.#documents.resolve(node, target))) return false;
      return !Array.isArray(node['allOf']) || (node['allOf'] as Node[]).every(visit);
    };
    return nodes.every(visit) ? [...found] : null;
  }

  /** Expands the first `anyOf` or `oneOf` into one conjunction for each branch; undefined if there is none. */
  alternatives(all: readonly JsonObject[]): readonly Conjunction[] | undefined {
    for (const node of all) {
      const keyword = ALTERNATIVES.find((each) => Array.isArray(node[each]));
      if (keyword === undefined) continue;
      // Do not expand the other schemas again: one of them may have led to this node.
      const rest = [...all.filter((each) => each !== node), this.#without(node, keyword)];
      return (node[keyword] as Node[]).map((branch) => both(rest, this.of([branch])));
    }
    return undefined;
  }

  resolve(node: JsonObject, target: string): Node {
    return this.#documents.resolve(node, target);
  }

  #without(node: JsonObject, keyword: string): JsonObject {
    const known = this.#plain.get(node);
    if (known !== undefined) return known;
    // References were followed before, and cannot be resolved from a copy.
    const { [keyword]: _, $ref: _ref, $dynamicRef: _dynamic, allOf: _all, ...rest } = node;
    this.#plain.set(node, rest);
    return rest;
  }
}

export function both(left: Conjunction, right: Conjunction): Conjunction {
  return left && right && [...new Set([...left, ...right])];
}

export function referenceIn(node: JsonObject): string | undefined {
  const target = node['$ref'] ?? node['$dynamicRef'];
  return typeof target === 'string' ? target : undefined;
}
