import { compare, type NamedText, type ParsedSchema, type Tagged } from '../types.ts';
import { AvroResolution } from './compatibility.ts';
import { parseWithReferences } from './parse.ts';
import { avroTags, withAvroTags } from './tags.ts';
import type { AvroType } from './types.ts';
import { writeAvro } from './write.ts';

class AvroSchema implements ParsedSchema {
  readonly type = 'AVRO';
  readonly text: string;
  readonly root: AvroType;
  readonly #known: readonly string[];

  constructor(root: AvroType, known: readonly string[]) {
    this.root = root;
    this.#known = known;
    this.text = writeAvro(root, { known });
  }

  normalized(): string {
    return writeAvro(this.root, { known: this.#known, isNormalized: true });
  }

  /** Inlines referenced types, as a class generated from the schema does. */
  identity(): string {
    return writeAvro(this.root, { isNormalized: true });
  }

  hasField(name: string): boolean {
    return this.root.kind === 'record' && this.root.fields.some((field) => field.name === name);
  }

  tags(): readonly Tagged[] {
    return avroTags(this.text);
  }

  withTags(added: readonly Tagged[], removed: readonly Tagged[]): string {
    return withAvroTags(this.text, added, removed);
  }

  /** The format `resolved` inlines the types of all references. */
  inFormat(format: string): string | undefined {
    return format === 'resolved' ? writeAvro(this.root) : undefined;
  }

  problemsReading(writer: ParsedSchema): ReturnType<ParsedSchema['problemsReading']> {
    return compare((found) => new AvroResolution().check(this.root, (writer as AvroSchema).root, '', found));
  }
}

/** Parses an Avro schema. `references` must be in dependency order. */
export function parse(text: string, references: readonly NamedText[], isNewSchema: boolean): ParsedSchema {
  const { root, known } = parseWithReferences(text, references, { isLenient: !isNewSchema });
  return new AvroSchema(root, known);
}
