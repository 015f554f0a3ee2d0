import { InvalidSchemaError } from '../errors.ts';
import { compare, type NamedText, type ParsedSchema, type Tagged } from '../types.ts';
import { checkFile } from './check.ts';
import { ProtobufCompatibility, type Side } from './compatibility.ts';
import { withMaps } from './maps.ts';
import { Names } from './names.ts';
import { parseProto } from './parse.ts';
import { printProto } from './print.ts';
import { isSerialized, readDescriptor } from './read-descriptor.ts';
import { inOneSpelling, normalize, withoutExtensions } from './rewrite.ts';
import { protobufTags, withProtobufTags } from './tags.ts';
import type { ProtoFile } from './types.ts';
import { wellKnownFiles } from './well-known.ts';
import { writeDescriptor } from './write-descriptor.ts';

class ProtobufSchema implements ParsedSchema {
  readonly type = 'PROTOBUF';
  readonly text: string;
  readonly #side: Side;
  readonly #referenced: ReadonlyMap<string, ProtoFile>;
  /** The schema with all maps normalized to `map<…>`, for comparisons. */
  readonly #compared: Side;

  constructor(file: ProtoFile, referenced: ReadonlyMap<string, ProtoFile>, isNewSchema: boolean) {
    const files = [...referenced.values(), file].map((each) => withMaps(each, 'keep'));
    const names = new Names(files, isNewSchema);
    this.#side = { file, names };
    this.#compared = { file: files.at(-1)!, names };
    this.#referenced = referenced;
    this.text = printProto(file);
  }

  normalized(): string {
    return printProto(normalize(withMaps(this.#side.file, 'drop'), this.#side.names));
  }

  /** A source text and its compiled descriptor have the same identity, unless their messages have different indexes. */
  identity(): string {
    return printProto(inOneSpelling(withMaps(this.#side.file, 'drop last'), this.#side.names));
  }

  hasField(name: string): boolean {
    return this.#side.file.messages.some(({ fields }) => fields.some((field) => field.name === name));
  }

  /** Like a compiler, requires each type to come from an imported file, not just a referenced one. */
  checkFields(): void {
    const { file } = this.#side;
    const visible = new Set([file]);
    for (const each of visible)
      for (const { path, kind } of each.imports) {
        const imported = this.#referenced.get(path);
        if (imported !== undefined && (each === file || kind === 'public')) visible.add(imported);
      }
    inOneSpelling(file, new Names(visible, true));
  }

  tags(): readonly Tagged[] {
    return protobufTags(this.#side.file);
  }

  withTags(added: readonly Tagged[], removed: readonly Tagged[]): string {
    return printProto(withProtobufTags(this.#side.file, added, removed));
  }

  /** The format `serialized` is a FileDescriptorProto in Base64, which some clients also send instead of text. */
  inFormat(format: string): string | undefined {
    if (format === 'ignore_extensions') return printProto(withoutExtensions(this.#side.file));
    return format === 'serialized' ? writeDescriptor(this.#side) : undefined;
  }

  problemsReading(writer: ParsedSchema): ReturnType<ParsedSchema['problemsReading']> {
    const other = (writer as ProtobufSchema).#compared;
    return compare((found) => new ProtobufCompatibility(this.#compared, other, found).check());
  }
}

export function parse(text: string, references: readonly NamedText[], isNewSchema: boolean): ParsedSchema {
  const read = (each: string): ProtoFile => (isSerialized(each) ? readDescriptor(each) : parseProto(each));
  const file = read(text);
  // A file may be referenced under several names, but only one of them is imported.
  const files = new Map<string, ProtoFile>();
  for (const { name, schema } of references) if (!wellKnownFiles.has(name)) files.set(name, read(schema));
  const schema = new ProtobufSchema(file, files, isNewSchema);
  if (!isNewSchema) return schema;
  checkFile(file);
  const missing = file.imports.find(({ path }) => !files.has(path) && !wellKnownFiles.has(path));
  if (missing !== undefined)
    throw new InvalidSchemaError(
      `the import "${missing.path}" is no reference: give name, subject and version of its schema`,
    );
  // Called for its check: throws if a type is not defined.
  schema.identity();
  return schema;
}
