import { fieldsOf } from './option-values.ts';
import {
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

/** Pseudo-options use option syntax, and are printed after the real options. */
const PSEUDO_OPTIONS = ['default', 'json_name'];
const ESCAPES: Readonly<Record<string, string>> = {
  '\x07': 'a',
  '\b': 'b',
  '\f': 'f',
  '\n': 'n',
  '\r': 'r',
  '\t': 't',
  '\v': 'v',
};

/**
 * The text of a .proto file without its comments, laid out as Confluent's registry does: the GUID of a schema is a hash
 * of it.
 */
export function printProto(file: ProtoFile): string {
  const keyword = file.syntax.startsWith('proto') ? 'syntax' : 'edition';
  const imports = (kind: string): string[] =>
    file.imports.filter((each) => each.kind === kind).map(({ path }) => `import ${labelOf(kind)}${quoted(path)};`);
  const lines = [
    ...(file.isSyntaxImplied === true ? [] : [`${keyword} = ${quoted(file.syntax)};`]),
    ...(file.package === '' ? [] : [`package ${file.package};`]),
    ...[
      ['', 'public', 'weak'].flatMap(imports),
      optionLines(file.options),
      [...file.messages.map(message), ...file.enums.map(enumeration)],
      file.extensions.map(extension),
      file.services.map(service),
    ].flatMap((section) => (section.length === 0 ? [] : ['', ...section])),
  ];
  return lines.map((line) => `${line}\n`).join('');
}

function message(definition: Message): string {
  return block(`message ${definition.name}`, bodyOf(definition));
}

function bodyOf({
  reserved,
  options,
  fields,
  oneofs,
  extensionRanges,
  extensions,
  messages,
  enums,
}: Message): string[][] {
  // A group is written where its field is.
  const groups = new Set(fields.filter(({ isGroup }) => isGroup).map(({ type }) => type));
  const members = Map.groupBy(fields, ({ oneof }) => oneof);
  const group = ({ label, type, number, options }: Field): string => {
    const definition = messages.find(({ name }) => name === type);
    const head = `${labelOf(label)}group ${type} = ${number}${inBrackets(options)}`;
    return block(head, definition === undefined ? [] : bodyOf(definition));
  };
  const plain = (oneof?: string): string[] => (members.get(oneof) ?? []).filter((each) => !each.isGroup).map(field);
  const grouped = (oneof?: string): string[] => (members.get(oneof) ?? []).filter((each) => each.isGroup).map(group);
  return [
    reservedLines(reserved),
    optionLines(options),
    plain(),
    oneofs.map(({ name, options }) => block(`oneof ${name}`, [optionLines(options), plain(name), grouped(name)])),
    grouped(),
    extensionRanges.map((each) => `extensions ${ranges(each)};`),
    extensions.map(extension),
    [...messages.filter(({ name }) => !groups.has(name)).map(message), ...enums.map(enumeration)],
  ];
}

function field({ label, type, keyType, name, number, options }: Field): string {
  const whole = keyType === undefined ? type : `map<${keyType}, ${type}>`;
  return `${labelOf(label)}${whole} ${name} = ${number}${inBrackets(options)};`;
}

function enumeration({ name, options, reserved, values }: Enum): string {
  const constants = values.map((each) => `${each.name} = ${each.number}${inBrackets(each.options)};`);
  return block(`enum ${name}`, [[...reservedLines(reserved), ...optionLines(options), ...constants]]);
}

function extension({ type, fields }: Extension): string {
  return block(`extend ${type}`, [fields.map(field)]);
}

function service({ name, options, methods }: Service): string {
  const lines = methods.map((method) => {
    const input = `${method.isInputStream ? 'stream ' : ''}${method.input}`;
    const output = `${method.isOutputStream ? 'stream ' : ''}${method.output}`;
    const head = `rpc ${method.name} (${input}) returns (${output})`;
    return `${method.options.length === 0 ? head : block(head, [optionLines(method.options)])};`;
  });
  return block(`service ${name}`, [optionLines(options), lines]);
}

function reservedLines({ ranges: numbers, names, statements }: Reserved): string[] {
  const lists = statements?.map((each) => ranges(each.ranges) + each.names.map(quoted).join(', ')) ?? [
    ...numbers.map((range) => ranges([range])),
    ...names.map(quoted),
  ];
  return lists.map((list) => `reserved ${list};`);
}

function ranges(list: readonly Range[]): string {
  return list
    .map(([first, last]) => (first === last ? `${first}` : `${first} to ${last >= FIELD_NUMBER_MAX ? 'max' : last}`))
    .join(', ');
}

function optionLines(options: readonly Option[]): string[] {
  return options.map((option) => `option ${optionText(option)};`);
}

function inBrackets(options: readonly Option[]): string {
  if (options.length === 0) return '';
  const inOrder = options.toSorted((a, b) => PSEUDO_OPTIONS.indexOf(a.name) - PSEUDO_OPTIONS.indexOf(b.name));
  return ` ${shortList(inOrder.map(optionText))}`;
}

function optionText({ name, value }: Option): string {
  return `${name} = ${value.kind === 'list' ? shortList(value.items.map(valueText)) : valueText(value)}`;
}

function valueText(value: OptionValue): string {
  if (value.kind === 'plain') return value.text;
  if (value.kind === 'string') return quoted(value.text);
  if (value.kind === 'list') return `[\n${listLines(value.items.map(valueText))}]`;
  return `{\n${listLines(fieldsOf(value).map(([name, each]) => `${name}: ${valueText(each)}`))}}`;
}

function shortList(items: readonly string[]): string {
  return items.length === 1 ? `[${items[0]}]` : `[\n${listLines(items)}]`;
}

function listLines(items: readonly string[]): string {
  return items.length === 0 ? '' : indented(items.join(',\n'));
}

function block(head: string, sections: readonly (readonly string[])[]): string {
  return `${head} {${sections.map((parts) => (parts.length === 0 ? '' : `\n${parts.map(indented).join('')}`)).join('')}}`;
}

function indented(text: string): string {
  return `  ${text.replaceAll('\n', '\n  ')}\n`;
}

function labelOf(label: string): string {
  return label === '' ? '' : `${label} `;
}

function quoted(text: string): string {
  const escaped = text
    .replace(/[\\"']/g, '\\$&')
    // biome-ignore lint/suspicious/noControlCharactersInRegex: these are what must be escaped
    .replace(/[\x00-\x1f\x7f]/g, (each) => `\\${ESCAPES[each] ?? each.charCodeAt(0).toString(8).padStart(3, '0')}`);
  return `"${escaped}"`;
}
