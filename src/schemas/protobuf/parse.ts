import { pushAll } from '../../base/index.ts';
import { InvalidSchemaError } from '../errors.ts';
import { DEPTH_MAX, option, options, TYPE_NAME } from './parse-options.ts';
import { Tokens } from './tokens.ts';
import {
  ENUM_NUMBER_MAX,
  type Enum,
  type Extension,
  FIELD_NUMBER_MAX,
  type Field,
  type Message,
  type Method,
  type Option,
  type ProtoFile,
  type Range,
  type Reserved,
  type Service,
} from './types.ts';

const NAME = /^[A-Za-z_]\w*$/;
const LABELS = ['optional', 'required', 'repeated'] as const;

type Mutable<Type> = { -readonly [Key in keyof Type]: Type[Key] extends readonly (infer Item)[] ? Item[] : Type[Key] };

/** Reads a .proto file. Throws InvalidSchemaError with line and column. */
export function parseProto(text: string): ProtoFile {
  const tokens = new Tokens(text);
  const file: Mutable<ProtoFile> = {
    syntax: 'proto2',
    isSyntaxImplied: true,
    package: '',
    imports: [],
    messages: [],
    enums: [],
    services: [],
    extensions: [],
    options: [],
  };
  while (!tokens.isAtEnd) {
    if (tokens.skip(';')) continue;
    const word = tokens.word('a definition', NAME);
    if (word === 'syntax' || word === 'edition') {
      tokens.expect('=');
      file.syntax = tokens.string();
      file.isSyntaxImplied = false;
      tokens.expect(';');
    } else if (word === 'package') {
      file.package = tokens.word('a name', TYPE_NAME);
      tokens.expect(';');
    } else if (word === 'import') {
      const kind = tokens.skip('public') ? 'public' : tokens.skip('weak') ? 'weak' : '';
      file.imports.push({ path: tokens.string(), kind });
      tokens.expect(';');
    } else if (word === 'option') file.options.push(option(tokens, ';'));
    else if (word === 'message') file.messages.push(message(tokens, 0));
    else if (word === 'enum') file.enums.push(enumeration(tokens));
    else if (word === 'service') file.services.push(service(tokens));
    else if (word === 'extend') file.extensions.push(extension(tokens, file.messages, 0));
    else throw new InvalidSchemaError(`"${word}" is no definition of a .proto file`);
  }
  return file;
}

function message(tokens: Tokens, depth: number): Message {
  return messageBody(tokens, tokens.word('the name of a message', NAME), depth);
}

function messageBody(tokens: Tokens, name: string, depth: number): Message {
  if (depth > DEPTH_MAX) throw new InvalidSchemaError(`messages are nested more than ${DEPTH_MAX} deep`);
  const statements: Reserved[] = [];
  const found: Mutable<Omit<Message, 'reserved'>> = {
    name,
    fields: [],
    oneofs: [],
    messages: [],
    enums: [],
    extensions: [],
    extensionRanges: [],
    options: [],
  };
  tokens.expect('{');
  while (!tokens.skip('}')) {
    if (tokens.skip(';')) continue;
    // Fields may have types and names that are keywords elsewhere.
    const isBlock = tokens.peek(2) === '{';
    const word = tokens.peek();
    if (isBlock && tokens.skip('message')) found.messages.push(message(tokens, depth + 1));
    else if (isBlock && tokens.skip('enum')) found.enums.push(enumeration(tokens));
    else if (isBlock && tokens.skip('extend')) found.extensions.push(extension(tokens, found.messages, depth));
    else if (isBlock && tokens.skip('oneof')) oneof(tokens, found, depth);
    else if (tokens.skip('option')) found.options.push(option(tokens, ';'));
    else if (word === 'reserved' && tokens.peek(2) !== '=') {
      tokens.skip('reserved');
      statements.push(reserved(tokens, FIELD_NUMBER_MAX));
    } else if (word === 'extensions' && tokens.peek(2) !== '=') {
      tokens.skip('extensions');
      found.extensionRanges.push(rangesIn(tokens, FIELD_NUMBER_MAX));
      if (tokens.peek() === '[') options(tokens);
      tokens.expect(';');
    } else found.fields.push(field(tokens, found.messages, undefined, depth));
  }
  return { ...found, reserved: allReserved(statements) };
}

function oneof(tokens: Tokens, owner: Mutable<Omit<Message, 'reserved'>>, depth: number): void {
  const name = tokens.word('the name of a oneof', NAME);
  const found: Option[] = [];
  tokens.expect('{');
  while (!tokens.skip('}')) {
    if (tokens.skip(';')) continue;
    if (tokens.skip('option')) found.push(option(tokens, ';'));
    else owner.fields.push(field(tokens, owner.messages, name, depth));
  }
  owner.oneofs.push({ name, options: found });
}

function field(tokens: Tokens, messages: Message[], oneofName: string | undefined, depth: number): Field {
  const label = LABELS.find((each) => tokens.peek(1) !== '=' && tokens.skip(each)) ?? '';
  const shared = { label, oneof: oneofName } as const;
  if (tokens.peek() === 'group' && tokens.peek(2) === '=') {
    tokens.skip('group');
    const type = tokens.word('the name of a group', NAME);
    const number = fieldNumber(tokens);
    const found = tokens.peek() === '[' ? options(tokens) : [];
    messages.push(messageBody(tokens, type, depth + 1));
    return { ...shared, type, name: type.toLowerCase(), number, isGroup: true, options: found };
  }
  let keyType: string | undefined;
  if (tokens.peek() === 'map' && tokens.peek(1) === '<') {
    tokens.skip('map');
    tokens.expect('<');
    keyType = tokens.word('the type of the keys', NAME);
    tokens.expect(',');
  }
  const type = tokens.word('a type', TYPE_NAME);
  if (keyType !== undefined) tokens.expect('>');
  const name = tokens.word('the name of a field', NAME);
  const number = fieldNumber(tokens);
  const found = tokens.peek() === '[' ? options(tokens) : [];
  tokens.expect(';');
  return { ...shared, type, keyType, name, number, options: found };
}

function fieldNumber(tokens: Tokens): number {
  tokens.expect('=');
  const number = tokens.integer();
  if (number >= 1 && number <= FIELD_NUMBER_MAX) return number;
  throw new InvalidSchemaError(`${number} is no valid number of a field`);
}

function enumeration(tokens: Tokens): Enum {
  const name = tokens.word('the name of an enum', NAME);
  const statements: Reserved[] = [];
  const found: Mutable<Omit<Enum, 'reserved'>> = { name, values: [], options: [] };
  tokens.expect('{');
  while (!tokens.skip('}')) {
    if (tokens.skip(';')) continue;
    const word = tokens.word('a value', NAME);
    if (word === 'option' && tokens.peek() !== '=') found.options.push(option(tokens, ';'));
    else if (word === 'reserved' && tokens.peek() !== '=') statements.push(reserved(tokens, ENUM_NUMBER_MAX));
    else {
      tokens.expect('=');
      const number = tokens.integer();
      found.values.push({ name: word, number, options: tokens.peek() === '[' ? options(tokens) : [] });
      tokens.expect(';');
    }
  }
  return { ...found, reserved: allReserved(statements) };
}

function service(tokens: Tokens): Service {
  const found: Mutable<Service> = { name: tokens.word('the name of a service', NAME), methods: [], options: [] };
  tokens.expect('{');
  while (!tokens.skip('}')) {
    if (tokens.skip(';')) continue;
    if (tokens.skip('option')) found.options.push(option(tokens, ';'));
    else found.methods.push(method(tokens));
  }
  return found;
}

function method(tokens: Tokens): Method {
  tokens.expect('rpc');
  const name = tokens.word('the name of a method', NAME);
  const [isInputStream, input] = parameter(tokens);
  tokens.expect('returns');
  const [isOutputStream, output] = parameter(tokens);
  const found: Option[] = [];
  if (tokens.skip('{')) {
    while (!tokens.skip('}')) {
      if (tokens.skip(';')) continue;
      tokens.expect('option');
      found.push(option(tokens, ';'));
    }
  } else tokens.expect(';');
  return { name, input, output, isInputStream, isOutputStream, options: found };
}

function parameter(tokens: Tokens): [isStream: boolean, type: string] {
  tokens.expect('(');
  const isStream = tokens.peek(1) !== ')' && tokens.skip('stream');
  const type = tokens.word('a type', TYPE_NAME);
  tokens.expect(')');
  return [isStream, type];
}

function extension(tokens: Tokens, messages: Message[], depth: number): Extension {
  const type = tokens.word('a type', TYPE_NAME);
  const fields: Field[] = [];
  tokens.expect('{');
  while (!tokens.skip('}')) if (!tokens.skip(';')) fields.push(field(tokens, messages, undefined, depth));
  return { type, fields };
}

function allReserved(statements: readonly Reserved[]): Reserved {
  return {
    ranges: statements.flatMap(({ ranges }) => ranges),
    names: statements.flatMap(({ names }) => names),
    statements,
  };
}

function reserved(tokens: Tokens, max: number): Reserved {
  const ranges: Range[] = [];
  const names: string[] = [];
  if (tokens.isString || NAME.test(tokens.peek() ?? '')) {
    do names.push(tokens.isString ? tokens.string() : tokens.word('a name', NAME));
    while (tokens.skip(','));
  } else pushAll(ranges, rangesIn(tokens, max));
  tokens.expect(';');
  return { ranges, names };
}

function rangesIn(tokens: Tokens, max: number): Range[] {
  const ranges: Range[] = [];
  do {
    const first = tokens.integer();
    const last = !tokens.skip('to') ? first : tokens.skip('max') ? max : tokens.integer();
    ranges.push([first, last]);
  } while (tokens.skip(','));
  return ranges;
}
