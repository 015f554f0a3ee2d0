import { InvalidSchemaError } from '../errors.ts';
import { sorted } from '../json-text.ts';
import { compare, type NamedText, type ParsedSchema, type Policy, type Tagged } from '../types.ts';
import { JsonInclusion } from './compatibility.ts';
import { named } from './content.ts';
import { type Documents, type Node, readDocuments } from './document.ts';
import { EvolutionRules } from './evolution-rules.ts';
import { type Shape, Shapes } from './shapes.ts';
import { jsonTags, withJsonTags } from './tags.ts';

class JsonSchema implements ParsedSchema {
  readonly type = 'JSON';
  readonly text: string;
  readonly #root: Node;
  readonly #documents: Documents;

  constructor(root: Node, documents: Documents) {
    this.#root = root;
    this.#documents = documents;
    this.text = JSON.stringify(root);
  }

  normalized(): string {
    return JSON.stringify(sorted(this.#root));
  }

  /** The order of properties matters, because Kafka Connect derives the order of its fields from it. */
  identity(): string {
    return this.text;
  }

  hasField(name: string): boolean {
    return typeof this.#root === 'object' && Object.hasOwn(named(this.#root, 'properties'), name);
  }

  checkFields(): void {
    const names = typeof this.#root === 'object' ? Object.keys(named(this.#root, 'properties')) : [];
    const name = names.find((each) => each.startsWith('$$'));
    if (name !== undefined) throw new InvalidSchemaError(`the name of the property ${name} cannot start with $$`);
  }

  tags(): readonly Tagged[] {
    return jsonTags(this.#root);
  }

  withTags(added: readonly Tagged[], removed: readonly Tagged[]): string {
    return withJsonTags(this.text, added, removed);
  }

  /**
   * A change must follow Confluent's rules and, unless the policy is lenient, keep every value valid, which those rules
   * alone do not ensure.
   */
  problemsReading(writer: ParsedSchema, policy?: Policy): ReturnType<ParsedSchema['problemsReading']> {
    const other = writer as JsonSchema;
    if (policy !== 'LENIENT') {
      const inclusion = new JsonInclusion(this.#documents, other.#documents);
      const problems = compare((found) => inclusion.check(this.#root, inclusion.written([other.#root]), '#', found));
      if (problems.length > 0) return problems;
    }
    return compare((found) => new EvolutionRules().check(this.#shape(), other.#shape(), '#', found), policy);
  }

  #shape(): Shape {
    return new Shapes(this.#documents, this.#root).of(this.#root);
  }
}

export function parse(text: string, references: readonly NamedText[], isNewSchema: boolean): ParsedSchema {
  const { root, documents } = readDocuments(text, references, isNewSchema);
  if (isNewSchema) documents.checkReferences();
  return new JsonSchema(root, documents);
}
