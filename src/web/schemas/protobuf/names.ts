import { InvalidSchemaError } from '../errors.ts';
import { type Enum, type Message, type ProtoFile, SCALARS } from './types.ts';
import { wellKnownFiles } from './well-known.ts';

/** What a full name stands for. Well-known types have no definition here: they do not change. */
export type Definition =
  | { readonly kind: 'message'; readonly message?: Message }
  | { readonly kind: 'enum'; readonly enum?: Enum };

/** The types that a file can use, by full name without a dot at the beginning. */
export class Names {
  readonly #definitions = new Map<string, Definition>();

  constructor(files: Iterable<ProtoFile>) {
    for (const file of files) {
      for (const { path } of file.imports) this.#addWellKnown(path);
      this.#addAll(file, file.package);
    }
  }

  find(fullName: string): Definition | undefined {
    return this.#definitions.get(fullName);
  }

  /** The full name that a name means within a message or package; undefined if there is no such type. */
  resolve(name: string, scope: string): string | undefined {
    return resolveName(name, scope, (fullName) => this.#definitions.has(fullName));
  }

  /** The shortest way to write a type at a place, so that all ways lead to one text. */
  shorten(name: string, scope: string): string {
    if (SCALARS.has(name)) return name;
    const fullName = this.resolve(name, scope);
    if (fullName === undefined)
      throw new InvalidSchemaError(`"${name}" is not defined in "${scope}". Is a reference missing?`);
    for (let at = fullName.lastIndexOf('.'); at !== -1; at = at === 0 ? -1 : fullName.lastIndexOf('.', at - 1)) {
      const short = fullName.slice(at + 1);
      if (this.resolve(short, scope) === fullName) return short;
    }
    return this.resolve(fullName, scope) === fullName ? fullName : `.${fullName}`;
  }

  #addAll({ messages, enums }: Pick<Message, 'messages' | 'enums'>, scope: string): void {
    const full = (name: string): string => (scope === '' ? name : `${scope}.${name}`);
    for (const each of enums) this.#add(full(each.name), { kind: 'enum', enum: each });
    for (const message of messages) {
      this.#add(full(message.name), { kind: 'message', message });
      this.#addAll(message, full(message.name));
    }
  }

  #add(fullName: string, definition: Definition): void {
    if (this.#definitions.has(fullName)) throw new InvalidSchemaError(`"${fullName}" is defined twice`);
    this.#definitions.set(fullName, definition);
  }

  #addWellKnown(path: string): void {
    const { messages = [], enums = [] } = wellKnownFiles.get(path) ?? {};
    for (const each of messages) this.#definitions.set(each, { kind: 'message' });
    for (const each of enums) this.#definitions.set(each, { kind: 'enum' });
  }
}

/** Protobuf's rule for names: the innermost scope that defines one counts. */
export function resolveName(name: string, scope: string, isDefined: (fullName: string) => boolean): string | undefined {
  if (name.startsWith('.')) return isDefined(name.slice(1)) ? name.slice(1) : undefined;
  for (let outer = scope; outer !== ''; outer = outer.slice(0, Math.max(0, outer.lastIndexOf('.')))) {
    const candidate = `${outer}.${name}`;
    if (isDefined(candidate)) return candidate;
  }
  return isDefined(name) ? name : undefined;
}
