import { InvalidSchemaError } from '../errors.ts';
import { type Enum, type Message, type ProtoFile, SCALARS } from './types.ts';
import { wellKnownFiles } from './well-known.ts';

/** The definition behind a full name. Well-known types have none here, since they do not change. */
export type Definition =
  | { readonly kind: 'message'; readonly message?: Message; readonly file?: ProtoFile }
  | { readonly kind: 'enum'; readonly enum?: Enum };

/** The types that a file can use, by full name without a dot at the beginning. */
export class Names {
  readonly #definitions = new Map<string, Definition>();

  /** Extension fields, including custom options, and whether each is repeated. */
  readonly #extensions = new Map<string, boolean>();
  readonly #isStrict: boolean;

  /**
   * Without `isStrict`, the last definition of a name wins, since other registries have stored schemas with duplicates.
   */
  constructor(files: Iterable<ProtoFile>, isStrict: boolean) {
    this.#isStrict = isStrict;
    for (const file of files) {
      for (const { path } of file.imports) this.#addWellKnown(path);
      this.#addAll(file, file.package, file);
    }
  }

  find(fullName: string): Definition | undefined {
    return this.#definitions.get(fullName);
  }

  /** The full name that a name means within a message or package; undefined if there is no such type. */
  resolve(name: string, scope: string): string | undefined {
    return resolveName(name, scope, (fullName) => this.#definitions.has(fullName));
  }

  /** Returns the fully qualified name with a leading dot, so that all spellings of a type yield the same text. */
  qualify(name: string, scope: string): string {
    if (SCALARS.has(name)) return name;
    const fullName = this.resolve(name, scope);
    if (fullName !== undefined) return `.${fullName}`;
    if (!this.#isStrict) return name;
    throw new InvalidSchemaError(`"${name}" is not defined in "${scope}". Is a reference missing?`);
  }

  /** The name of an option with the full name of its extension, if that is known. */
  optionName(name: string, scope: string): string {
    return name.replace(
      /^\(([^)]*)\)/,
      (_, inner: string) => `(${resolveName(inner, scope, (each) => this.#extensions.has(each)) ?? inner})`,
    );
  }

  isRepeatedOption(name: string): boolean {
    return this.#extensions.get(name.slice(1, -1)) === true;
  }

  #addAll({ messages, enums, extensions }: Message | ProtoFile, scope: string, file: ProtoFile): void {
    const full = (name: string): string => (scope === '' ? name : `${scope}.${name}`);
    for (const { name, label } of extensions.flatMap(({ fields }) => fields))
      this.#extensions.set(full(name), label === 'repeated');
    for (const each of enums) this.#add(full(each.name), { kind: 'enum', enum: each });
    for (const message of messages) {
      this.#add(full(message.name), { kind: 'message', message, file });
      this.#addAll(message, full(message.name), file);
    }
  }

  #add(fullName: string, definition: Definition): void {
    if (this.#isStrict && this.#definitions.has(fullName))
      throw new InvalidSchemaError(`"${fullName}" is defined twice`);
    this.#definitions.set(fullName, definition);
  }

  #addWellKnown(path: string): void {
    const { messages = [], enums = [] } = wellKnownFiles.get(path) ?? {};
    for (const each of messages) this.#definitions.set(each, { kind: 'message' });
    for (const each of enums) this.#definitions.set(each, { kind: 'enum' });
  }
}

/** Resolves a name by Protobuf's rule: the innermost scope that defines it wins. */
export function resolveName(name: string, scope: string, isDefined: (fullName: string) => boolean): string | undefined {
  if (name.startsWith('.')) return isDefined(name.slice(1)) ? name.slice(1) : undefined;
  for (let outer = scope; outer !== ''; outer = outer.slice(0, Math.max(0, outer.lastIndexOf('.')))) {
    const candidate = `${outer}.${name}`;
    if (isDefined(candidate)) return candidate;
  }
  return isDefined(name) ? name : undefined;
}
