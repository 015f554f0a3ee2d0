import {
  ENUM_NUMBER_MAX,
  type Enum,
  type Extension,
  FIELD_NUMBER_MAX,
  type Field,
  type Message,
  type Option,
  type OptionValue,
  type ProtoFile,
  type Range,
  type Reserved,
  type Service,
} from './types.ts';

interface PrintOptions {
  /** Names of types as they are written at a place; `scope` is the full name of the message around it. */
  readonly typeName: (name: string, scope: string) => string;
  /** Imports, options and fields in a fixed order. */
  readonly isNormalized?: boolean;
}

/** The text of a .proto file in one form, whatever its spaces, comments and order of definitions were. */
export function printProto(file: ProtoFile, options: PrintOptions): string {
  return new Printer(options).file(file);
}

class Printer {
  readonly #typeName: PrintOptions['typeName'];
  readonly #isNormalized: boolean;

  constructor({ typeName, isNormalized = false }: PrintOptions) {
    this.#typeName = typeName;
    this.#isNormalized = isNormalized;
  }

  file(file: ProtoFile): string {
    const { syntax, package: scope } = file;
    const imports = file.imports.map(({ path, kind }) => `import ${kind === '' ? '' : `${kind} `}${quoted(path)};`);
    const keyword = syntax.startsWith('proto') ? 'syntax' : 'edition';
    const parts = [
      [`${keyword} = ${quoted(syntax)};`],
      scope === '' ? [] : [`package ${scope};`],
      this.#isNormalized ? imports.sort() : imports,
      this.#options(file.options),
      ...file.messages.map((each) => this.#message(each, scope)),
      ...file.enums.map((each) => this.#enum(each)),
      ...file.extensions.map((each) => this.#extension(each, scope)),
      ...file.services.map((each) => this.#service(each, scope)),
    ];
    return parts
      .filter((lines) => lines.length > 0)
      .map((lines) => `${lines.join('\n')}\n`)
      .join('\n');
  }

  #message(message: Message, outer: string): string[] {
    const scope = outer === '' ? message.name : `${outer}.${message.name}`;
    const fields = this.#isNormalized ? message.fields.toSorted((a, b) => a.number - b.number) : message.fields;
    // A group is written where its field is.
    const groups = new Set(message.fields.filter((each) => each.isGroup).map(({ type }) => type));
    const print = (field: Field): string[] =>
      field.isGroup ? this.#group(field, message, scope) : [this.#field(field, scope)];
    return block(`message ${message.name}`, [
      ...this.#options(message.options),
      ...this.#reserved(message.reserved, FIELD_NUMBER_MAX),
      ...(message.extensionRanges.length === 0
        ? []
        : [`extensions ${ranges(message.extensionRanges, FIELD_NUMBER_MAX)};`]),
      ...fields.filter(({ oneof }) => oneof === undefined).flatMap(print),
      ...message.oneofs.flatMap(({ name, options }) =>
        block(`oneof ${name}`, [
          ...this.#options(options),
          ...fields.filter(({ oneof }) => oneof === name).flatMap(print),
        ]),
      ),
      ...message.messages.filter(({ name }) => !groups.has(name)).flatMap((each) => this.#message(each, scope)),
      ...message.enums.flatMap((each) => this.#enum(each)),
      ...message.extensions.flatMap((each) => this.#extension(each, scope)),
    ]);
  }

  #field({ label, type, keyType, name, number, options }: Field, scope: string): string {
    const written = this.#typeName(type, scope);
    const whole = keyType === undefined ? written : `map<${keyType}, ${written}>`;
    return `${label === '' ? '' : `${label} `}${whole} ${name} = ${number}${this.#inBrackets(options)};`;
  }

  #group({ label, type, number, options }: Field, { messages }: Message, scope: string): string[] {
    const definition = messages.find(({ name }) => name === type);
    const [, ...body] = definition === undefined ? ['', '}'] : this.#message(definition, scope);
    return [`${label === '' ? '' : `${label} `}group ${type} = ${number}${this.#inBrackets(options)} {`, ...body];
  }

  #enum({ name, options, reserved, values }: Enum): string[] {
    return block(`enum ${name}`, [
      ...this.#options(options),
      ...this.#reserved(reserved, ENUM_NUMBER_MAX),
      ...values.map((each) => `${each.name} = ${each.number}${this.#inBrackets(each.options)};`),
    ]);
  }

  #extension({ type, fields }: Extension, scope: string): string[] {
    return block(
      `extend ${this.#typeName(type, scope)}`,
      fields.map((each) => this.#field(each, scope)),
    );
  }

  #service({ name, options, methods }: Service, scope: string): string[] {
    const lines = methods.flatMap((method) => {
      const input = `${method.isInputStream ? 'stream ' : ''}${this.#typeName(method.input, scope)}`;
      const output = `${method.isOutputStream ? 'stream ' : ''}${this.#typeName(method.output, scope)}`;
      const head = `rpc ${method.name} (${input}) returns (${output})`;
      return method.options.length === 0 ? [`${head};`] : block(head, this.#options(method.options));
    });
    return block(`service ${name}`, [...this.#options(options), ...lines]);
  }

  #reserved({ ranges: numbers, names }: Reserved, max: number): string[] {
    return [
      ...(numbers.length === 0 ? [] : [`reserved ${ranges(numbers, max)};`]),
      ...(names.length === 0 ? [] : [`reserved ${names.map(quoted).join(', ')};`]),
    ];
  }

  #options(options: readonly Option[]): string[] {
    return this.#inOrder(options).map(({ name, value }) => `option ${name} = ${valueText(value)};`);
  }

  #inBrackets(options: readonly Option[]): string {
    if (options.length === 0) return '';
    return ` [${this.#inOrder(options)
      .map(({ name, value }) => `${name} = ${valueText(value)}`)
      .join(', ')}]`;
  }

  #inOrder(options: readonly Option[]): readonly Option[] {
    return this.#isNormalized ? options.toSorted((a, b) => (a.name < b.name ? -1 : 1)) : options;
  }
}

function block(head: string, lines: readonly string[]): string[] {
  return lines.length === 0 ? [`${head} {}`] : [`${head} {`, ...lines.map((line) => `  ${line}`), '}'];
}

function ranges(list: readonly Range[], max: number): string {
  return list
    .map(([first, last]) => (first === last ? `${first}` : `${first} to ${last === max ? 'max' : last}`))
    .join(', ');
}

function valueText(value: OptionValue): string {
  if (value.kind === 'plain') return value.text;
  if (value.kind === 'string') return quoted(value.text);
  if (value.kind === 'list') return `[${value.items.map(valueText).join(', ')}]`;
  return `{ ${value.fields.map(([name, each]) => `${name}: ${valueText(each)}`).join(', ')} }`;
}

function quoted(text: string): string {
  const escaped = text
    .replace(/[\\"]/g, '\\$&')
    .replaceAll('\n', '\\n')
    // Control characters in the octal form that all parsers know.
    // biome-ignore lint/suspicious/noControlCharactersInRegex: these are what must be escaped
    .replace(/[\x00-\x1f\x7f]/g, (each) => `\\${each.charCodeAt(0).toString(8).padStart(3, '0')}`);
  return `"${escaped}"`;
}
