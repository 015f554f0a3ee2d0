import { toJson } from '../../src/decoding/index.ts';
import type { Group } from '../../test/decoding/support/recorded.ts';
import type { Dice } from './dice.ts';
import { googleTypes } from './google-types.ts';

type Make = (depth: number) => unknown;

interface Field {
  readonly text: string;
  readonly names: readonly string[];
  readonly value: Make;
  readonly isRequired: boolean;
  readonly isInOneof: boolean;
}

const INTEGERS = ['int', 'uint', 'sint', 'fixed', 'sfixed'].flatMap((kind) => [`${kind}32`, `${kind}64`]);
const SYNTAXES = ['proto3', 'proto3', 'proto2', '2023'];
const NUMBERS = [3, 1, 16, 2, 2047, 536_870_911];

export function protobufGroup(dice: Dice, count: number): Group {
  const file = new File(dice);
  const [type, make] = dice.pick([...file.messages]);
  const cases = dice.list(count, count, (index) => ({ json: toJson(index % 5 === 4 ? dice.spoil(make(2)) : make(2)) }));
  return { schema: file.text, type: `shop.${type}`, cases };
}

class File {
  readonly text: string;
  readonly messages = new Map<string, Make>();
  readonly #dice: Dice;
  readonly #syntax: string;
  readonly #imports = new Set<string>();

  constructor(dice: Dice) {
    this.#dice = dice;
    this.#syntax = dice.pick(SYNTAXES);
    const body = [
      'enum State { option allow_alias = true; OPEN = 0; PAID = 1; SETTLED = 1; LOST = -2; }',
      this.#message('First', this.#message('First.Inner')),
      this.#message('Second'),
    ];
    const start = this.#syntax === '2023' ? 'edition = "2023";' : `syntax = "${this.#syntax}";`;
    this.text = [start, 'package shop;', ...[...this.#imports].map((path) => `import "${path}";`), ...body].join('\n');
  }

  #message(name: string, inner = ''): string {
    const dice = this.#dice;
    const oneofFrom = dice.chance(0.4) ? dice.below(4) : NUMBERS.length;
    const fields = dice.list(1, NUMBERS.length, (index) => this.#field(index, index >= oneofFrom));
    const [plain, oneof] = [fields.filter((each) => !each.isInOneof), fields.filter((each) => each.isInOneof)];
    this.messages.set(name, (depth) => {
      // Now and then two of a oneof, or a required field less.
      const chosen =
        oneof.length === 0 ? [] : [...new Set(dice.list(0, dice.chance(0.05) ? 2 : 1, () => dice.pick(oneof)))];
      const given = [
        ...plain.filter(({ isRequired }) => dice.chance(isRequired ? 0.98 : depth > 0 ? 0.6 : 0)),
        ...(depth > 0 ? chosen : []),
      ];
      return Object.fromEntries(
        given.map(({ names, value }) => [dice.pick(names), dice.chance(0.02) ? null : value(depth - 1)]),
      );
    });
    const texts = (some: readonly Field[]): string => some.map(({ text }) => text).join(' ');
    return `message ${name.split('.').at(-1)} { ${inner} ${texts(plain)} ${oneof.length === 0 ? '' : `oneof kind { ${texts(oneof)} }`} }`;
  }

  #field(index: number, isInOneof: boolean): Field {
    const dice = this.#dice;
    const syntax = this.#syntax;
    const [type, single] = this.#type();
    const isScalar = /^[a-z\d]+$/.test(type);
    const name = `field_${'abcdef'[index]}`;
    const hasOwnName = dice.chance(0.1);
    const names = [name, hasOwnName ? `Other${index}` : `field${'ABCDEF'[index]}`];
    const options = hasOwnName ? [`json_name = "Other${index}"`] : [];
    const shape = isInOneof ? 'single' : dice.pick(['single', 'single', 'optional', 'repeated', 'map']);
    const isRequired = shape === 'single' && !isInOneof && syntax === 'proto2' && isScalar && dice.chance(0.3);
    let [declared, value] = [type, single];
    if (shape === 'map') {
      const keyType = dice.pick([...INTEGERS, 'string', 'string', 'bool']);
      const key = this.#scalar(keyType);
      declared = `map<${keyType}, ${type}>`;
      value = (depth) => Object.fromEntries(dice.list(0, 2, () => [String(key(0)), single(depth)]));
    } else if (shape === 'repeated') {
      declared = `repeated ${type}`;
      value = (depth) => dice.list(0, 3, () => single(depth));
      if (isScalar && !/string|bytes/.test(type) && dice.chance(0.4))
        options.push(
          syntax === '2023' ? 'features.repeated_field_encoding = EXPANDED' : `packed = ${syntax === 'proto2'}`,
        );
    } else if (syntax === '2023') {
      if (isScalar && shape === 'single' && !isInOneof) options.push('features.field_presence = IMPLICIT');
      if (this.messages.has(type) && dice.chance(0.5)) options.push('features.message_encoding = DELIMITED');
    } else if (!isInOneof && (syntax === 'proto2' || shape === 'optional'))
      declared = `${isRequired ? 'required' : 'optional'} ${type}`;
    const text = `${declared} ${name} = ${NUMBERS[index]}${options.length === 0 ? '' : ` [${options.join(', ')}]`};`;
    return { text, names, value, isRequired, isInOneof };
  }

  #type(): readonly [string, Make] {
    const dice = this.#dice;
    const kind = dice.below(10);
    if (kind === 0)
      return ['State', () => dice.pick(['OPEN', 'PAID', 'SETTLED', 'LOST', 1, -2, ...(dice.chance(0.3) ? [7] : [])])];
    if (kind < 3) {
      const name = dice.pick(['First', 'First.Inner', 'Second']);
      return [name, (depth) => this.messages.get(name)!(depth)];
    }
    if (kind < 7) {
      const own = (depth: number) => ({
        '@type': 'type.googleapis.com/shop.Second',
        ...(this.messages.get('Second')!(depth) as object),
      });
      const [path, name, make] = dice.pick(googleTypes(dice, own));
      this.#imports.add(path);
      return [name, make];
    }
    const type = dice.pick([...INTEGERS, 'string', 'string', 'bytes', 'bool', 'float', 'double']);
    return [type, this.#scalar(type)];
  }

  #scalar(type: string): Make {
    const dice = this.#dice;
    if (type === 'string') return () => dice.text();
    if (type === 'bytes') return () => dice.bytes().toString(dice.pick(['base64', 'base64url'] as const));
    if (type === 'bool') return () => dice.chance(0.5);
    const number = (): unknown =>
      /float|double/.test(type)
        ? dice.double(type === 'float' ? 32 : 64)
        : dice.integer(Number(type.slice(-2)), /^(u|fixed)/.test(type));
    return () => (dice.chance(0.3) ? String(number()) : number());
  }
}
