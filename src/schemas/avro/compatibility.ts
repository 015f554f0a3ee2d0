import { Assumptions, Numbering } from '../assumptions.ts';
import type { Comparison } from '../types.ts';
import {
  type AvroType,
  type EnumType,
  type FixedType,
  isNameMatch,
  isPromotion,
  nameOf,
  type RecordType,
} from './types.ts';

/**
 * Whether a reader with one schema understands what a writer with another one has written, by the rules of schema
 * resolution.
 */
export class AvroResolution {
  readonly #assumptions = new Assumptions();
  readonly #numbers = new Numbering();

  check(reader: AvroType, writer: AvroType, path: string, found: Comparison): void {
    found.step(path);
    if (writer.kind === 'union') {
      // Any branch may have been written.
      for (const branch of writer.branches) this.check(reader, branch, path, found);
    } else if (reader.kind === 'union') {
      if (!reader.branches.some((branch) => this.#canRead(branch, writer, path, found)))
        found.add(
          'MISSING_UNION_BRANCH',
          path,
          `The union at path '${path}' in the reading schema has no branch for ${nameOf(writer)}, which may have been written`,
        );
    } else if (reader.kind === 'record' && writer.kind === 'record') this.#records(reader, writer, path, found);
    else if (reader.kind === 'enum' && writer.kind === 'enum') this.#enums(reader, writer, path, found);
    else if (reader.kind === 'fixed' && writer.kind === 'fixed') this.#fixed(reader, writer, path, found);
    else if (reader.kind === 'array' && writer.kind === 'array')
      this.check(reader.items, writer.items, `${path}/items`, found);
    else if (reader.kind === 'map' && writer.kind === 'map')
      this.check(reader.values, writer.values, `${path}/values`, found);
    else if (reader.kind !== writer.kind && !isPromotion(writer.kind, reader.kind))
      found.add(
        'TYPE_MISMATCH',
        path,
        `The type at path '${path}' is ${nameOf(reader)} in the reading schema, which cannot read ${nameOf(writer)}`,
      );
  }

  #canRead(reader: AvroType, writer: AvroType, path: string, found: Comparison): boolean {
    const attempt = found.nested();
    this.check(reader, writer, path, attempt);
    return attempt.count === 0;
  }

  #records(reader: RecordType, writer: RecordType, path: string, found: Comparison): void {
    if (!this.#checkName(reader, writer, path, found)) return;
    this.#assumptions.run(`${this.#numbers.of(reader)}:${this.#numbers.of(writer)}`, () => {
      const before = found.count;
      this.#fields(reader, writer, path, found);
      return found.count === before;
    });
  }

  #fields(reader: RecordType, writer: RecordType, path: string, found: Comparison): void {
    const written = new Map(writer.fields.map((field) => [field.name, field]));
    for (const [index, field] of reader.fields.entries()) {
      const sources = [...new Set([field.name, ...field.aliases])].flatMap((name) => written.get(name) ?? []);
      const fieldPath = `${path}/fields/${index}`;
      if (sources.length > 1)
        found.add(
          'AMBIGUOUS_ALIAS',
          fieldPath,
          `The field '${field.name}' at path '${fieldPath}' in the reading schema matches several fields of the writing schema: ${sources.map(({ name }) => name).join(', ')}`,
        );
      else if (sources[0] !== undefined) this.check(field.type, sources[0].type, `${fieldPath}/type`, found);
      else if (field.defaultValue === undefined)
        found.add(
          'READER_FIELD_MISSING_DEFAULT_VALUE',
          fieldPath,
          `The field '${field.name}' at path '${fieldPath}' of ${reader.fullName} in the reading schema has no default value and is missing in the writing schema`,
        );
    }
  }

  #enums(reader: EnumType, writer: EnumType, path: string, found: Comparison): void {
    if (!this.#checkName(reader, writer, path, found) || reader.defaultSymbol !== undefined) return;
    const missing = writer.symbols.filter((symbol) => !reader.symbols.includes(symbol));
    if (missing.length === 0) return;
    found.add(
      'MISSING_ENUM_SYMBOLS',
      `${path}/symbols`,
      `The enum ${reader.fullName} at path '${path}/symbols' in the reading schema has no default and lacks the symbols [${missing.join(', ')}] of the writing schema`,
    );
  }

  #fixed(reader: FixedType, writer: FixedType, path: string, found: Comparison): void {
    if (!this.#checkName(reader, writer, path, found) || reader.size === writer.size) return;
    found.add(
      'FIXED_SIZE_MISMATCH',
      `${path}/size`,
      `The fixed ${reader.fullName} at path '${path}/size' has ${reader.size} bytes in the reading schema and ${writer.size} in the writing schema`,
    );
  }

  #checkName(
    reader: RecordType | EnumType | FixedType,
    writer: typeof reader,
    path: string,
    found: Comparison,
  ): boolean {
    if (isNameMatch(reader, writer)) return true;
    found.add(
      'NAME_MISMATCH',
      `${path}/name`,
      `The ${reader.kind} at path '${path}/name' is called ${reader.fullName} in the reading schema and ${writer.fullName} in the writing schema`,
    );
    return false;
  }
}
