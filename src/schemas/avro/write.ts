import { sorted } from '../json-text.ts';
import {
  type AvroType,
  type EnumType,
  type Field,
  type FixedType,
  namespaceOf,
  type Properties,
  type RecordType,
  shortName,
} from './types.ts';

interface WriteOptions {
  /** Sorts properties, aliases and the keys of default values. */
  readonly isNormalized?: boolean;
  /** Full names of types that are defined elsewhere. */
  readonly known?: Iterable<string>;
}

/**
 * The text of a schema as Avro's Java library writes it, which is what registries store: attributes in a fixed order,
 * names as short as possible, each type defined where it is first used.
 */
export function writeAvro(type: AvroType, options: WriteOptions = {}): string {
  return JSON.stringify(new AvroWriter(options).type(type, ''));
}

class AvroWriter {
  readonly #written: Set<string>;
  readonly #isNormalized: boolean;

  constructor({ isNormalized = false, known = [] }: WriteOptions) {
    this.#isNormalized = isNormalized;
    this.#written = new Set(known);
  }

  type(type: AvroType, namespace: string): unknown {
    switch (type.kind) {
      case 'union':
        return type.branches.map((branch) => this.type(branch, namespace));
      case 'array':
        return this.#object(
          [
            ['type', 'array'],
            ['items', this.type(type.items, namespace)],
          ],
          type.properties,
        );
      case 'map':
        return this.#object(
          [
            ['type', 'map'],
            ['values', this.type(type.values, namespace)],
          ],
          type.properties,
        );
      case 'record':
      case 'enum':
      case 'fixed':
        return this.#named(type, namespace);
      default:
        return type.properties.length === 0 ? type.kind : this.#object([['type', type.kind]], type.properties);
    }
  }

  #named(type: RecordType | EnumType | FixedType, outer: string): unknown {
    const { fullName } = type;
    const namespace = namespaceOf(fullName);
    if (this.#written.has(fullName)) return namespace === outer ? shortName(fullName) : fullName;
    this.#written.add(fullName);
    const attributes: [string, unknown][] = [
      ['type', type.kind === 'record' && type.isError ? 'error' : type.kind],
      ['name', shortName(fullName)],
    ];
    if (namespace !== outer) attributes.push(['namespace', namespace]);
    if (type.doc !== undefined && !(this.#isNormalized && type.doc === '')) attributes.push(['doc', type.doc]);
    if (type.kind === 'record') attributes.push(['fields', type.fields.map((field) => this.#field(field, namespace))]);
    if (type.kind === 'enum') {
      attributes.push(['symbols', type.symbols]);
      if (type.defaultSymbol !== undefined) attributes.push(['default', type.defaultSymbol]);
    }
    if (type.kind === 'fixed') attributes.push(['size', type.size]);
    return this.#object(attributes, type.properties, relative(this.#aliases(type.aliases), namespace));
  }

  #field({ name, type, doc, defaultValue, order, aliases, properties }: Field, namespace: string): unknown {
    const attributes: [string, unknown][] = [
      ['name', name],
      ['type', this.type(type, namespace)],
    ];
    if (doc !== undefined) attributes.push(['doc', doc]);
    if (defaultValue !== undefined)
      attributes.push(['default', this.#isNormalized ? sorted(defaultValue) : defaultValue]);
    if (order !== undefined) attributes.push(['order', order]);
    if (aliases.length > 0) attributes.push(['aliases', this.#aliases(aliases)]);
    return this.#object(attributes, properties);
  }

  #aliases(aliases: readonly string[]): readonly string[] {
    const distinct = [...new Set(aliases)];
    return this.#isNormalized ? distinct.sort() : distinct;
  }

  #object(attributes: readonly [string, unknown][], properties: Properties, aliases: readonly string[] = []): unknown {
    const more = this.#isNormalized ? inOrder(properties) : properties;
    const last: [string, unknown][] = aliases.length > 0 ? [['aliases', aliases]] : [];
    return Object.fromEntries([...attributes, ...more, ...last]);
  }
}

/** Sorts properties by name, with a logical type and its parameters first. */
function inOrder(properties: Properties): Properties {
  const all = Object.entries(sorted(Object.fromEntries(properties)) as object);
  const isDecimal = all.some(([name, value]) => name === 'logicalType' && value === 'decimal');
  const isFirst = (name: string, value: unknown): boolean =>
    name === 'logicalType' || (isDecimal && (name === 'precision' || (name === 'scale' && value !== 0)));
  return [...all.filter((each) => isFirst(...each)), ...all.filter((each) => !isFirst(...each))];
}

/** Shortens the aliases that are in `namespace`. */
function relative(aliases: readonly string[], namespace: string): readonly string[] {
  return aliases.map((alias) => (namespaceOf(alias) === namespace ? shortName(alias) : alias));
}
