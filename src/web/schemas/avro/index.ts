import { compare, type NamedText, type ParsedSchema } from '../types.ts';
import { AvroResolution } from './compatibility.ts';
import { parseWithReferences } from './parse.ts';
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

  /** `resolved`: with the types of all references. */
  inFormat(format: string): string | undefined {
    return format === 'resolved' ? writeAvro(this.root) : undefined;
  }

  problemsReading(writer: ParsedSchema): ReturnType<ParsedSchema['problemsReading']> {
    return compare((found) => new AvroResolution().check(this.root, (writer as AvroSchema).root, '', found));
  }
}

/** `references` must come after those that they reference themselves. */
export function parse(text: string, references: readonly NamedText[], isNewSchema: boolean): ParsedSchema {
  const { root, known } = parseWithReferences(text, references, { checksDefaults: isNewSchema });
  return new AvroSchema(root, known);
}
