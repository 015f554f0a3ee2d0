import { InvalidSchemaError } from '../errors.ts';
import { compare, type NamedText, type ParsedSchema } from '../types.ts';
import { checkFile } from './check.ts';
import { ProtobufCompatibility, type Side } from './compatibility.ts';
import { Names } from './names.ts';
import { parseProto } from './parse.ts';
import { printProto } from './print.ts';
import { isSerialized, readDescriptor } from './read-descriptor.ts';
import type { ProtoFile } from './types.ts';
import { wellKnownFiles } from './well-known.ts';
import { writeDescriptor } from './write-descriptor.ts';

class ProtobufSchema implements ParsedSchema {
  readonly type = 'PROTOBUF';
  readonly text: string;
  readonly #side: Side;

  constructor(side: Side) {
    this.#side = side;
    this.text = this.#print(false);
  }

  normalized(): string {
    return this.#print(true);
  }

  /** `serialized`: a FileDescriptorProto in Base64, which some clients also send instead of a text. */
  inFormat(format: string): string | undefined {
    return format === 'serialized' ? writeDescriptor(this.#side) : undefined;
  }

  problemsReading(writer: ParsedSchema): ReturnType<ParsedSchema['problemsReading']> {
    return compare((found) => new ProtobufCompatibility(this.#side, (writer as ProtobufSchema).#side, found).check());
  }

  #print(isNormalized: boolean): string {
    const { file, names } = this.#side;
    return printProto(file, { isNormalized, typeName: (name, scope) => names.shorten(name, scope) });
  }
}

export function parse(text: string, references: readonly NamedText[], isNewSchema: boolean): ParsedSchema {
  const read = (each: string): ProtoFile => (isSerialized(each) ? readDescriptor(each) : parseProto(each));
  const file = read(text);
  if (isNewSchema) checkFile(file);
  // A file may be referenced under several names, but only one of them is imported.
  const files = new Map<string, ProtoFile>();
  for (const { name, schema } of references) if (!wellKnownFiles.has(name)) files.set(name, read(schema));
  for (const { path } of file.imports)
    if (!files.has(path) && !wellKnownFiles.has(path))
      throw new InvalidSchemaError(
        `the import "${path}" is no reference: give name, subject and version of its schema`,
      );
  return new ProtobufSchema({ file, names: new Names([...new Set(files.values()), file]) });
}
