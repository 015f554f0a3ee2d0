import type { Choices } from './choices.ts';

const SCALARS = ['int32', 'int64', 'uint32', 'bool', 'sint32', 'sint64', 'string', 'string', 'bytes', 'fixed32', 'sfixed32', 'fixed64', 'float', 'double'];
const OPTIONS = ['deprecated = true', 'json_name = "it\'s"', '(confluent.field_meta) = { tags: ["PII", "A"], doc: "x" }'];

export function protobufSchema(choices: Choices): string {
  const isOld = choices.chance('proto2', 30);
  const inPackage = choices.chance('other package', 4) ? 'store' : 'shop.v1';
  const messages = ['A', 'B', ...choices.some('message', ['C'], 70)];
  if (choices.chance('reversed', 10)) messages.reverse();
  const types = ['A', `.${inPackage}.B`, 'E'];
  return [
    `syntax = "${isOld ? 'proto2' : 'proto3'}"; package ${inPackage}; import "confluent/meta.proto";`,
    ...choices.some('option', ['option java_package = "x.y";', 'option cc_enable_arenas = true;'], 20),
    `enum E { Z = 0; ${choices.some('value', ['TWO = 2;', 'ONE = 1 [deprecated = true];', 'reserved 9, 7;'], 50).join(' ')} }`,
    ...messages.map((name) => message(choices.at(name), name, isOld, types, name === 'A')),
    ...choices.some('service', ['service S { rpc Get (A) returns (stream B); }'], 10),
  ].join('\n');
}

function message(choices: Choices, name: string, isOld: boolean, outer: readonly string[], isLarge: boolean): string {
  const hasInner = isLarge && choices.chance('inner', 40);
  const types = hasInner ? [...outer, 'Inner'] : outer;
  const fields = choices.some('field', isLarge ? [3, 1, 2, 4, 5] : [1, 2], 60).map((number) => {
    const own = choices.at(number);
    const type = own.chance('named', 25) ? own.pick('name', types) : own.pick('scalar', SCALARS);
    const oneof = own.chance('in oneof', 30) ? own.pick('oneof', ['pay', 'pay', 'method']) : undefined;
    const labels = isOld ? ['optional', 'optional', 'repeated', type.length > 1 && SCALARS.includes(type) ? 'required' : 'optional'] : ['', '', 'optional', 'repeated'];
    const plain = own.chance('map', 12) ? `map<${own.pick('key', ['string', 'int32', 'int64'])}, ${type}>` : `${own.pick('label', labels)} ${type}`;
    const options = own.some('option', OPTIONS, 5).join(', ').replace("it's", `it's ${number}`);
    const text = `${oneof === undefined ? plain : type} ${own.pick('field', ['f', 'f', 'the_g'])}${number} = ${number}${options && ` [${options}]`};`;
    return { oneof, text };
  });
  const members = [...Map.groupBy(fields, ({ oneof }) => oneof)].map(([oneof, all]) => {
    const text = all.map((each) => each.text).join(' ');
    return oneof === undefined ? text : `oneof ${oneof} { ${text} }`;
  });
  const reserved = choices.some('reserved', ['reserved 20 to 22, 10;', 'reserved "old", "gone";'], 8);
  const inner = hasInner ? [message(choices.at('Inner'), 'Inner', isOld, types, false)] : [];
  return `message ${name} { ${[...inner, ...members, ...reserved].join(' ')} }`;
}
