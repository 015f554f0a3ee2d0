import { isObject, type JsonObject } from '../json-text.ts';
import { referenceIn } from './conjunction.ts';
import type { Documents, Node } from './document.ts';

/**
 * A schema as Confluent's rules see it, with exactly one kind. A schema with several, such as a type and an enum,
 * becomes `allOf`; a list of types becomes `anyOf`.
 */
export interface Shape {
  readonly kind: string;
  /** The schema object with the keywords of this kind. */
  readonly node: JsonObject;
  /** The subschemas of `allOf`, `anyOf` or `oneOf`. */
  readonly parts: () => readonly Shape[];
  /** The shape of a schema in `node`. */
  readonly of: (node: unknown) => Shape;
}

export const COMBINATIONS = ['allOf', 'anyOf', 'oneOf'];

/** Keywords that give a schema its kind without `type`. */
const KEYWORDS: Readonly<Record<string, readonly string[]>> = {
  array: ['items', 'additionalItems', 'minItems', 'maxItems', 'uniqueItems', 'contains'],
  object: [
    'properties',
    'required',
    'minProperties',
    'maxProperties',
    'dependencies',
    'patternProperties',
    'additionalProperties',
    'propertyNames',
  ],
  number: ['minimum', 'maximum', 'exclusiveMinimum', 'exclusiveMaximum', 'multipleOf'],
  string: ['minLength', 'maxLength', 'pattern', 'format'],
  conditional: ['if', 'then', 'else'],
};
/** Additional such keywords from draft 2019-09 on. */
const NEWER_KEYWORDS: Readonly<Record<string, readonly string[]>> = {
  array: ['prefixItems', 'unevaluatedItems'],
  object: ['dependentRequired', 'dependentSchemas', 'unevaluatedProperties'],
};

export class Shapes {
  readonly #documents: Documents;
  readonly #isNewer: boolean;
  /** Cache of shapes. Stable object identity lets comparisons of recursive schemas end. */
  readonly #known = new Map<unknown, Shape>();

  constructor(documents: Documents, root: Node) {
    this.#documents = documents;
    this.#isNewer = isObject(root) && /\/draft\/20\d\d-/.test(String(root['$schema']));
  }

  readonly of = (node: unknown): Shape => {
    const known = this.#known.get(node);
    if (known !== undefined) return known;
    // Store a placeholder first, for circular references.
    this.#known.set(node, this.#shape('empty', {}));
    const shape = isObject(node) ? this.#read(node) : this.#shape(node === false ? 'false' : 'empty', {});
    this.#known.set(node, shape);
    return shape;
  };

  #read(node: JsonObject): Shape {
    const target = referenceIn(node);
    const referenced = target === undefined ? [] : [this.of(this.#documents.resolve(node, target))];
    // In the older drafts, a reference hides the keywords beside it.
    if (referenced.length > 0 && !this.#isNewer) return referenced[0]!;
    const has = (keyword: string): boolean => node[keyword] !== undefined;
    const types = [node['type'] ?? []].flat().map((type) => this.#typed(String(type), node));
    const implied = Object.keys(KEYWORDS).filter(
      (kind) =>
        !types.some((each) => each.kind === kind) &&
        (KEYWORDS[kind]!.some(has) || (this.#isNewer && NEWER_KEYWORDS[kind]?.some(has))),
    );
    const parts = [
      ...referenced,
      ...COMBINATIONS.filter(has).map((kind) => this.#shape(kind, node, () => (node[kind] as Node[]).map(this.of))),
      ...(Array.isArray(node['type']) ? [this.#shape('anyOf', node, () => types)] : types),
      ...[...['enum', 'not', 'const'].filter(has), ...implied].map((kind) => this.#shape(kind, node)),
    ];
    return parts.length > 1 ? this.#shape('allOf', node, () => parts) : (parts[0] ?? this.#shape('empty', node));
  }

  #typed(type: string, node: JsonObject): Shape {
    return this.#shape(type === 'integer' ? 'number' : type, { ...node, type });
  }

  #shape(kind: string, node: JsonObject, parts: Shape['parts'] = () => []): Shape {
    return { kind, node, parts, of: this.of };
  }
}
