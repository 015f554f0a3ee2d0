import protobuf from 'protobufjs';

type Value = Record<string, unknown>;

/** Whether protobufjs, with the reader's schema, fails to read what it wrote with the writer's, or finds other values in a field. */
export function losesValues(reader: string, writer: string): boolean {
  const [own, other] = [reader, writer].map((text) => typesIn(protobuf.parse(text, { keepCase: true }).root.resolveAll()));
  return [...other!].some(([name, written]) =>
    // -1 has only the required fields; the others have all, and one member of each oneof.
    [-1, 0, 1, 2].some((variant) => {
      const read = own!.get(name)!;
      const bytes = written.encode(exampleOf(written, variant, 0)).finish();
      try {
        return !isKept(read, read.decode(bytes) as never, written, written.decode(bytes) as never);
      } catch {
        return true;
      }
    }),
  );
}

function typesIn({ nestedArray }: protobuf.NamespaceBase): Map<string, protobuf.Type> {
  const inner = nestedArray.flatMap((each) => (each instanceof protobuf.Namespace ? [...typesIn(each)] : []));
  return new Map([...nestedArray.flatMap((each) => (each instanceof protobuf.Type ? [[each.fullName, each] as const] : [])), ...inner]);
}

/** With values that all interchangeable types have: Protobuf allows a change to a smaller type. */
function exampleOf(type: protobuf.Type, variant: number, depth: number): Value {
  const isSet = (field: protobuf.Field, members = field.partOf?.fieldsArray ?? [field]): boolean =>
    field.required || (variant >= 0 && depth < 2 && members[variant % members.length] === field);
  const entries = type.fieldsArray
    .filter((field) => isSet(field))
    .map((field) => {
      const { resolvedType: inner, type: name } = field;
      const scalar = name === 'string' ? 'hi' : name === 'bytes' ? Buffer.from('hi') : 1;
      const one = inner instanceof protobuf.Type ? exampleOf(inner, variant, depth + 1) : scalar;
      return [field.name, field.map ? { 1: one } : field.repeated ? [one, one] : one];
    });
  return Object.fromEntries(entries);
}

function isKept(reader: protobuf.Type, read: Value, writer: protobuf.Type, written: Value): boolean {
  return writer.fieldsArray.every((field) => {
    const own = reader.fieldsById[field.id];
    const before = lastOf(field, written);
    if (own === undefined || before === undefined) return true;
    const after = lastOf(own, read);
    if (after === undefined) return false;
    if (!(field.resolvedType instanceof protobuf.Type)) return String(after === true ? 1 : after) === String(before === true ? 1 : before);
    return isKept(own.resolvedType as protobuf.Type, after as Value, field.resolvedType, before as Value);
  });
}

/** A reader of a single value keeps the last one of a list. */
function lastOf(field: protobuf.Field, message: Value): unknown {
  if (!Object.hasOwn(message, field.name)) return undefined;
  const value = message[field.name];
  return field.map || field.repeated ? Object.values(value as object).at(-1) : value;
}
