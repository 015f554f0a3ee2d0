// Topics with generated types and values, and the same rows as SQL for a table of DuckDB. Nothing here uses Chronik's decoders.
import avro from 'avsc';
import protobuf from 'protobufjs';
import type { SeededRandom } from '../../../../sim/world/random.ts';

export type Format = 'json' | 'avro' | 'protobuf';
export type Scalar = 'int' | 'long' | 'double' | 'boolean' | 'string' | 'micros' | 'nanos' | 'decimal' | 'date';
export type Shape =
  | { kind: Scalar; whole: number; scale: number; isRare: boolean }
  | { kind: 'list' | 'map'; item: Shape }
  | { kind: 'struct'; name: string; fields: [string, Shape][] };

/** More than a sample has. Rare fields and fractions are only in the middle. */
export const RECORDS = 2_100;
export const MAP_KEYS = ['a', 'b', 'c d'];
const WORDS = ['9', '10', '100', 'Oslo', 'Köln', "it's", '', 'a"b\\c', '😀', 'null', '{x'];
const OFFSETS = [0, 0, 60, -330, 765];
const SCALARS: Record<Format, Scalar[]> = {
  json: ['int', 'long', 'double', 'boolean', 'string', 'micros', 'nanos'],
  avro: ['int', 'long', 'double', 'boolean', 'string', 'micros', 'nanos', 'decimal', 'decimal', 'date'],
  protobuf: ['int', 'long', 'double', 'boolean', 'string', 'micros', 'nanos'],
};

export const pick = <T>(random: SeededRandom, from: readonly T[]): T => from[random.below(from.length)]!;

export class GeneratedTopic {
  readonly name: string;
  readonly format: Format;
  readonly shape: Shape & { kind: 'struct' };
  readonly rows: Record<string, unknown>[];
  readonly #random: SeededRandom;
  #names = 0;

  constructor(name: string, format: Format, random: SeededRandom) {
    this.name = name;
    this.format = format;
    this.#random = random;
    const fields = (['scalar', 'scalar', 'scalar', 'struct', 'list', 'map'] as const).map((kind): [string, Shape] => [
      `f${this.#names++}`,
      this.#shape(1, kind),
    ]);
    this.shape = {
      kind: 'struct',
      name: 'Row',
      fields: [['id', { kind: 'int', whole: 0, scale: 0, isRare: false }], ...fields],
    };
    this.rows = Array.from({ length: RECORDS }, (_, id) => ({
      ...Object.fromEntries(fields.map(([field, shape]) => [field, this.value(shape, id > 700 && id < 1_400)])),
      id: BigInt(id),
    }));
  }

  #shape(depth: number, kind: 'scalar' | 'struct' | 'list' | 'map'): Shape {
    const random = this.#random;
    if (kind === 'scalar' || depth > 3) {
      const [whole, scale] = pick(random, [
        [6, 2],
        [12, 18],
        [19, 0],
        [0, 9],
      ]);
      return { kind: pick(random, SCALARS[this.format]), whole: whole!, scale: scale!, isRare: random.below(4) === 0 };
    }
    // Without a schema, nothing tells a map from a struct. Protobuf has no lists of lists.
    if (kind === 'list' || (kind === 'map' && this.format !== 'json'))
      return {
        kind,
        item: this.#shape(
          depth + 1,
          pick(random, ['scalar', 'struct', this.format === 'protobuf' ? 'struct' : 'list']),
        ),
      };
    const fields = Array.from({ length: 2 + random.below(2) }, (): [string, Shape] => [
      `f${this.#names++}`,
      this.#shape(depth + 1, pick(random, ['scalar', 'scalar', 'scalar', 'struct', 'list'])),
    ]);
    return { kind: 'struct', name: `T${this.#names++}`, fields };
  }

  /** Integers, unscaled decimals, days and nanoseconds are bigint. */
  value(shape: Shape, isMiddle = true, isRequired = false): unknown {
    const random = this.#random;
    const isItem = this.format === 'protobuf';
    const isAbsent = random.below(8) === 0 || ('isRare' in shape && shape.isRare && !isMiddle);
    if (isAbsent && !isRequired && !(isItem && 'item' in shape)) return null;
    const digits = (count: number) =>
      BigInt(`0${Array.from({ length: random.below(count + 1) }, () => random.below(10)).join('')}`);
    const sign = random.below(4) === 0 ? -1n : 1n;
    const seconds = (1_773_000_000n + BigInt(random.below(100_000))) * 1_000_000_000n;
    switch (shape.kind) {
      case 'struct':
        return Object.fromEntries(shape.fields.map(([name, each]) => [name, this.value(each, isMiddle)]));
      case 'list':
        return Array.from({ length: random.below(4) }, () => this.value(shape.item, isMiddle, isItem));
      case 'map':
        return new Map(
          MAP_KEYS.filter(() => random.below(2) === 0).map((key) => [key, this.value(shape.item, isMiddle, isItem)]),
        );
      case 'int':
        return sign * digits(3);
      case 'long':
        return sign * (random.below(2) === 0 ? digits(18) : 1_353_143_788_557_567_200n + digits(1));
      case 'double':
        return (random.below(2_000) - 200) / (isMiddle ? 4 : 1);
      case 'boolean':
        return random.below(2) === 0;
      case 'string':
        return pick(random, WORDS);
      case 'micros':
        return seconds + digits(6) * 1_000n;
      case 'nanos':
        return seconds + (isMiddle ? digits(9) : 0n);
      case 'decimal':
        return sign * digits(shape.whole + shape.scale);
      case 'date':
        return 20_000n + digits(3);
    }
  }

  /** The statements that make the table. */
  tableSql(): string {
    const columns = this.shape.fields.map(([name, shape]) => `${name} ${sqlType(shape)}`);
    const rows = this.rows.map(
      (row) => `(${this.shape.fields.map(([name, shape]) => sqlValue(shape, row[name])).join(',')})`,
    );
    return `create table ${this.name}(${columns.join(',')}); ${rows.map((row) => `insert into ${this.name} values ${row}`).join(';')}`;
  }

  /** The schema to register, and the values without its id. */
  encoded(): { schema?: { schema: string; schemaType: string }; values: Buffer[] } {
    if (this.format === 'json') return { values: this.rows.map((row) => Buffer.from(this.#json(this.shape, row))) };
    if (this.format === 'avro') {
      const schema = JSON.stringify(avroSchema(this.shape));
      const long = avro.types.LongType.__with({
        fromBuffer: (bytes: Buffer) => bytes.readBigInt64LE(),
        toBuffer: (value: bigint) => Buffer.from(BigInt64Array.of(value).buffer),
        fromJSON: BigInt,
        toJSON: Number,
        isValid: (value: unknown) => typeof value === 'bigint',
        compare: () => 0,
      });
      const type = avro.Type.forSchema(JSON.parse(schema), {
        wrapUnions: true,
        typeHook: (each) => ((each as { type?: string }).type === 'long' ? long : undefined),
      });
      return {
        schema: { schema, schemaType: 'AVRO' },
        values: this.rows.map((row) => type.toBuffer(avroValue(this.shape, row))),
      };
    }
    const schema = `syntax = "proto3";\nimport "google/protobuf/timestamp.proto";\n${protoMessages(this.shape)}`;
    const root = protobuf.Root.fromJSON(protobuf.common.get('google/protobuf/timestamp.proto')!);
    const type = protobuf.parse(schema, root).root.lookupType('Row');
    const values = this.rows.map((row) =>
      Buffer.concat([Buffer.of(0), type.encode(type.fromObject(protoValue(this.shape, row) as object)).finish()]),
    );
    return { schema: { schema, schemaType: 'PROTOBUF' }, values };
  }

  #json(shape: Shape, value: unknown): string {
    if (value === null) return 'null';
    if (shape.kind === 'list') return `[${(value as unknown[]).map((each) => this.#json(shape.item, each)).join(',')}]`;
    if (shape.kind === 'struct') {
      const fields = value as Record<string, unknown>;
      const present = shape.fields.filter(([name, its]) => fields[name] !== null || !('isRare' in its && its.isRare));
      return `{${present.map(([name, its]) => `"${name}":${this.#json(its, fields[name])}`).join(',')}}`;
    }
    if (shape.kind === 'micros' || shape.kind === 'nanos')
      return `"${timeText(value as bigint, pick(this.#random, OFFSETS))}"`;
    return typeof value === 'string' ? JSON.stringify(value) : String(value);
  }
}

export function timeText(nanos: bigint, offsetMinutes = 0): string {
  const local = new Date(Number(nanos / 1_000_000n) + offsetMinutes * 60_000).toISOString().slice(0, 19);
  const offset = new Date(Math.abs(offsetMinutes) * 60_000).toISOString().slice(11, 16);
  const zone = offsetMinutes === 0 ? 'Z' : `${offsetMinutes < 0 ? '-' : '+'}${offset}`;
  return `${local}.${String(nanos % 1_000_000_000n).padStart(9, '0')}${zone}`;
}

/** A scalar as a query or a parameter has it, without quotes. */
export function scalarText(shape: Shape, value: unknown): string {
  if (shape.kind === 'micros' || shape.kind === 'nanos') return timeText(value as bigint);
  if (shape.kind === 'date') return new Date(Number(value) * 86_400_000).toISOString().slice(0, 10);
  if (shape.kind !== 'decimal' || shape.scale === 0) return String(value);
  const digits = String(value)
    .replace('-', '')
    .padStart(shape.scale + 1, '0');
  return `${(value as bigint) < 0n ? '-' : ''}${digits.slice(0, -shape.scale)}.${digits.slice(-shape.scale)}`;
}

function sqlType(shape: Shape): string {
  if (shape.kind === 'struct')
    return `struct(${shape.fields.map(([name, each]) => `${name} ${sqlType(each)}`).join(',')})`;
  if ('item' in shape)
    return shape.kind === 'list' ? `${sqlType(shape.item)}[]` : `map(varchar, ${sqlType(shape.item)})`;
  const types = { int: 'bigint', long: 'bigint', string: 'varchar', micros: 'timestamp', nanos: 'timestamp_ns' };
  if (shape.kind === 'decimal') return `decimal(${shape.whole + shape.scale}, ${shape.scale})`;
  return types[shape.kind as keyof typeof types] ?? shape.kind;
}

export const quoted = (text: string): string => `'${text.replaceAll("'", "''")}'`;

function sqlValue(shape: Shape, value: unknown): string {
  if (value === null) return 'null';
  if (shape.kind === 'struct')
    return `{${shape.fields.map(([name, each]) => `${name}:${sqlValue(each, (value as Record<string, unknown>)[name])}`).join(',')}}`;
  if (shape.kind === 'list') return `[${(value as unknown[]).map((each) => sqlValue(shape.item, each)).join(',')}]`;
  if (shape.kind === 'map')
    return `map{${[...(value as Map<string, unknown>)].map(([key, each]) => `'${key}':${sqlValue(shape.item, each)}`).join(',')}}`;
  return quoted(scalarText(shape, value));
}

function avroSchema(shape: Shape): unknown {
  if (shape.kind === 'struct')
    return {
      type: 'record',
      name: shape.name,
      fields: shape.fields.map(([name, each]) => ({ name, type: ['null', avroSchema(each)] })),
    };
  if ('item' in shape) {
    const item = ['null', avroSchema(shape.item)];
    return shape.kind === 'list' ? { type: 'array', items: item } : { type: 'map', values: item };
  }
  if (shape.kind === 'decimal')
    return { type: 'bytes', logicalType: 'decimal', precision: shape.whole + shape.scale, scale: shape.scale };
  if (shape.kind === 'date') return { type: 'int', logicalType: 'date' };
  if (shape.kind === 'micros' || shape.kind === 'nanos')
    return { type: 'long', logicalType: `timestamp-${shape.kind}` };
  return { type: shape.kind };
}

function avroValue(shape: Shape, value: unknown): unknown {
  const member = (its: Shape, each: unknown) => {
    const { type, name } = avroSchema(its) as { type: string; name?: string };
    return each === null ? null : { [name ?? type]: avroValue(its, each) };
  };
  switch (shape.kind) {
    case 'struct':
      return Object.fromEntries(
        shape.fields.map(([name, its]) => [name, member(its, (value as Record<string, unknown>)[name])]),
      );
    case 'list':
      return (value as unknown[]).map((each) => member(shape.item, each));
    case 'map':
      return Object.fromEntries(
        [...(value as Map<string, unknown>)].map(([key, each]) => [key, member(shape.item, each)]),
      );
    case 'decimal':
      return Buffer.from(
        BigInt.asUintN(128, value as bigint)
          .toString(16)
          .padStart(32, '0'),
        'hex',
      );
    case 'micros':
      return (value as bigint) / 1_000n;
    default:
      return shape.kind === 'int' || shape.kind === 'date' ? Number(value) : value;
  }
}

function protoMessages(shape: Shape): string {
  if ('item' in shape) return protoMessages(shape.item);
  if (shape.kind !== 'struct') return '';
  const types = {
    int: 'sint32',
    long: 'int64',
    boolean: 'bool',
    micros: 'google.protobuf.Timestamp',
    nanos: 'google.protobuf.Timestamp',
  };
  const type = (its: Shape): string =>
    its.kind === 'struct' ? its.name : (types[its.kind as keyof typeof types] ?? its.kind);
  const fields = shape.fields.map(([name, its], index) => {
    const declared =
      'item' in its
        ? its.kind === 'list'
          ? `repeated ${type(its.item)}`
          : `map<string, ${type(its.item)}>`
        : `optional ${type(its)}`;
    return `  ${declared} ${name} = ${index + 1};\n`;
  });
  return `message ${shape.name} {\n${fields.join('')}}\n${shape.fields.map(([, its]) => protoMessages(its)).join('')}`;
}

function protoValue(shape: Shape, value: unknown): unknown {
  if (value === null) return undefined;
  if (shape.kind === 'struct')
    return Object.fromEntries(
      shape.fields.map(([name, its]) => [name, protoValue(its, (value as Record<string, unknown>)[name])]),
    );
  if (shape.kind === 'list') return (value as unknown[]).map((each) => protoValue(shape.item, each));
  if (shape.kind === 'map')
    return Object.fromEntries(
      [...(value as Map<string, unknown>)].map(([key, each]) => [key, protoValue(shape.item, each)]),
    );
  if (shape.kind === 'micros' || shape.kind === 'nanos')
    return { seconds: String((value as bigint) / 1_000_000_000n), nanos: Number((value as bigint) % 1_000_000_000n) };
  return typeof value === 'bigint' ? String(value) : value;
}
