import type { Choices } from './choices.ts';

/** A type, and a value that can be its default. */
type Typed = readonly [type: unknown, value: unknown];

const SIMPLE: readonly Typed[] = [
  ['null', null],
  ['boolean', true],
  ['int', 1],
  ['long', 2],
  ['float', 1.5],
  ['double', 2.5],
  ['string', 'ä'],
  ['bytes', '\u00ff'],
  [{ type: 'int', logicalType: 'date' }, 3],
  [{ logicalType: 'timestamp-millis', type: 'long' }, 4],
  [{ type: 'bytes', scale: 2, note: 'money', precision: 9, logicalType: 'decimal' }, '\u0001'],
  [{ type: 'string', 'avro.java.string': 'String' }, ''],
];

export function avroSchema(choices: Choices): string {
  return JSON.stringify((choices.chance('record', 85) ? record(choices, 'R', []) : typeOf(choices, 'T', []))[0]);
}

/** `name` is unique for the place; `around` are the full names of the records around it. */
function typeOf(choices: Choices, name: string, around: readonly string[], isBranch = false): Typed {
  const kind = choices.below('kind', around.length > 2 || name.length > 5 ? 10 : 17);
  const inner = (): unknown => typeOf(choices.at('inner'), `${name}i`, around)[0];
  if (kind === 8) return enumeration(choices, name);
  if (kind === 9) return [{ type: 'fixed', ...named(choices, name), size: choices.pick('size', [2, 4]) }, 'ab'];
  if (kind === 10) return [{ type: 'array', items: inner() }, []];
  if (kind === 11) return [{ type: 'map', values: inner() }, {}];
  if (kind === 12 || kind === 13) return record(choices, name, around);
  if (kind === 14 && around.length > 0) return [{ type: 'array', items: choices.pick('outer', around) }, []];
  if (kind < 15 || isBranch) return choices.pick('simple', SIMPLE);
  const branches = choices.some('branch', [0, 1, 2], 60).map((index) => typeOf(choices.at(index), `${name}${index}`, around, true));
  const all: Typed[] = choices.chance('nullable', 60) || branches.length === 0 ? [['null', null], ...branches] : branches;
  const keyOf = (type: unknown): unknown => (type as { name?: string }).name ?? (type as { type?: string }).type ?? type;
  const distinct = [...new Map(all.map((each) => [keyOf(each[0]), each])).values()];
  return [distinct.map(([type]) => type), distinct[0]?.[1]];
}

function named(choices: Choices, name: string) {
  const isRenamed = choices.chance('renamed', 15);
  return {
    name: isRenamed ? `${name}_2` : name,
    namespace: choices.pick('namespace', ['shop', 'shop', 'shop', 'store.eu']),
    ...choices.maybe('aliases', 35, (each) => each.some('alias', [`shop.${name}_2`, name, `store.eu.${name}`], 60)),
    ...choices.maybe('doc', 10, (each) => each.pick('text', ['About "it"', ''])),
  };
}

function enumeration(choices: Choices, name: string): Typed {
  const symbols = ['A', ...choices.some('symbol', ['B', 'C', 'D'], 50)];
  return [{ type: 'enum', symbols, ...named(choices, name), ...choices.maybe('default', 30, () => 'A') }, 'A'];
}

function record(choices: Choices, name: string, around: readonly string[]): Typed {
  const head = named(choices, name);
  const inside = [...around, `${head.namespace}.${head.name}`];
  const fields = choices.some('field', ['a', 'b', 'c', 'd'], around.length === 0 ? 65 : 40).map((letter) => {
    const own = choices.at(letter);
    const [type, value] = typeOf(own, `${name}${letter}`, inside);
    const fieldName = own.chance('field renamed', 15) ? `${letter}2` : letter;
    const field = {
      ...own.maybe('owner', 8, () => ({ team: 'x', level: 1 })),
      name: fieldName,
      ...own.maybe('default', 50, (each) => (each.chance('wrong', 1) ? [1] : value)),
      type,
      ...(own.chance('field alias', 25) ? { aliases: own.some('field aliases', [`${letter}2`, letter, 'z', ...own.some('ambiguous', ['d'], 8)], 50).filter((each) => each !== fieldName) } : {}),
      ...own.maybe('order', 8, (each) => each.pick('order', ['ascending', 'descending', 'ignore'])),
    };
    return { field, value };
  });
  const value = fields.some((each) => each.value === undefined) ? undefined : Object.fromEntries(fields.map((each) => [each.field.name, each.value]));
  return [{ fields: fields.map(({ field }) => field), type: 'record', ...head }, value];
}
