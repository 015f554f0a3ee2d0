import { InvalidSchemaError } from '../errors.ts';
import type { Enum, Message, ProtoFile } from './types.ts';

/** Rejects definitions that a compiler would reject, or that would make data ambiguous. */
export function checkFile({ messages, enums, syntax }: ProtoFile): void {
  for (const each of enums) checkEnum(each, syntax);
  for (const each of messages) checkMessage(each, syntax);
}

function checkMessage({ name, fields, messages, enums, reserved }: Message, syntax: string): void {
  const names = new Set<string>();
  const numbers = new Map<number, string>();
  for (const field of fields) {
    const other = numbers.get(field.number);
    if (other !== undefined)
      throw new InvalidSchemaError(
        `the fields ${other} and ${field.name} of ${name} have the same number ${field.number}`,
      );
    if (names.has(field.name)) throw new InvalidSchemaError(`${name} has the field ${field.name} twice`);
    if (reserved.ranges.some(([first, last]) => field.number >= first && field.number <= last))
      throw new InvalidSchemaError(`the number ${field.number} of ${name}.${field.name} is reserved`);
    if (reserved.names.includes(field.name)) throw new InvalidSchemaError(`the name ${name}.${field.name} is reserved`);
    if (syntax === 'proto3' && field.label === 'required')
      throw new InvalidSchemaError(`${name}.${field.name} has the label "required", which proto3 does not allow`);
    names.add(field.name);
    numbers.set(field.number, field.name);
  }
  for (const each of enums) checkEnum(each, syntax);
  for (const each of messages) checkMessage(each, syntax);
}

function checkEnum({ name, values, options }: Enum, syntax: string): void {
  if (values.length === 0) throw new InvalidSchemaError(`the enum ${name} has no values`);
  if (syntax === 'proto3' && values[0]!.number !== 0)
    throw new InvalidSchemaError(`the first value of the enum ${name} must be 0`);
  const allowsAliases = options.some(
    (each) => each.name === 'allow_alias' && JSON.stringify(each.value).includes('true'),
  );
  const numbers = new Set(values.map(({ number }) => number));
  if (numbers.size < values.length && !allowsAliases)
    throw new InvalidSchemaError(`the enum ${name} has a number twice, without the option allow_alias`);
}
