// JSON has fewer types than Avro, so a value may fit several members of a union.
import { type AvroType, avroName } from '../../schemas/index.ts';
import { shortFloat } from '../values/byte-reader.ts';
import { isNumber, isObject, numberText } from '../values/byte-writer.ts';

/** Index of the union member that a value names in Avro's JSON encoding, `{"string": "x"}`; -1 if it names none. */
export function namedMember(members: readonly AvroType[], value: unknown): number {
  const names = isObject(value) ? Object.keys(value) : [];
  return names.length === 1 ? members.findIndex((type) => avroName(type) === names[0]) : -1;
}

/** Wraps a value in the name of its union member if it would otherwise be ambiguous. */
export function withMemberName(members: readonly AvroType[], member: AvroType, value: unknown): unknown {
  if (member.kind === 'null') return value;
  const hasOthers = members.some((each) => each !== member && each.kind !== 'null');
  return hasOthers || namedMember(members, value) >= 0 ? { [avroName(member)]: value } : value;
}

/** The indexes of the members in the order in which they are tried: first those that keep the value as it is. */
export function membersToTry(members: readonly AvroType[], value: unknown): number[] {
  const changes = members.map((type) => Number(changesValue(type, value)));
  return [...members.keys()].sort((a, b) => changes[a]! - changes[b]!);
}

function changesValue(type: AvroType, value: unknown): boolean {
  const logical = 'logical' in type ? type.logical : undefined;
  switch (type.kind) {
    case 'int':
    case 'long':
      return logical === undefined ? !isNumber(value) : numberText(value) !== undefined;
    case 'float':
      return !isNumber(value) || typeof value === 'bigint' || shortFloat(Math.fround(Number(value))) !== Number(value);
    case 'double':
      return !isNumber(value) || typeof value === 'bigint';
    case 'bytes':
    case 'fixed':
      return typeof value === 'string' && logical?.kind !== 'uuid';
    default:
      return false;
  }
}
