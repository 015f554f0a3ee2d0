import { sorted } from '../json-text.ts';
import { compare, type NamedText, type ParsedSchema, type Policy } from '../types.ts';
import { JsonInclusion } from './compatibility.ts';
import { type Documents, type Node, readDocuments } from './document.ts';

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

  problemsReading(writer: ParsedSchema, policy?: Policy): ReturnType<ParsedSchema['problemsReading']> {
    const other = writer as JsonSchema;
    const inclusion = new JsonInclusion(this.#documents, other.#documents);
    return compare((found) => inclusion.check(this.#root, inclusion.written([other.#root]), '#', found), policy);
  }
}

export function parse(text: string, references: readonly NamedText[], isNewSchema: boolean): ParsedSchema {
  const { root, documents } = readDocuments(text, references);
  if (isNewSchema) documents.checkReferences();
  return new JsonSchema(root, documents);
}
