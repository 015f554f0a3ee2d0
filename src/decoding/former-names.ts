// The names that fields had in earlier versions of a topic's schemas.
import {
  type AvroType,
  avroType,
  InvalidSchemaError,
  type MessageType,
  protobufTypes,
  type SchemaSource,
  type StoredSchema,
} from '../schemas/index.ts';
import type { Side } from './types.ts';

/**
 * The current path of each renamed field by a former one: `value.customer.mail` gives `value.customer.email`. Parents
 * have their current names. A path passes through lists, and has `*` for the keys of a map.
 */
export type FormerNames = ReadonlyMap<string, string>;

/** Maximum number of versions of a Protobuf subject that are compared with the newest. */
const VERSIONS_MAX = 100;
/** Limits for one version, which can use a type many times, also within itself. */
const FIELDS_MAX = 5_000;
const DEPTH_MAX = 12;

/** By the newest version, and relative to its root. */
const known = new WeakMap<StoredSchema, FormerNames>();

export async function formerNames(source: SchemaSource, topic: string): Promise<FormerNames> {
  const ofSide = async (side: Side): Promise<(readonly [string, string])[]> => {
    const subject = `${topic}-${side}`;
    const [newest] = (await source.newest?.(subject, 1)) ?? [];
    if (newest === undefined) return [];
    if (!known.has(newest)) known.set(newest, await compare(source, subject, newest));
    return [...known.get(newest)!].map(([former, current]) => [side + former, side + current]);
  };
  return new Map((await Promise.all([ofSide('key'), ofSide('value')])).flat());
}

async function compare(source: SchemaSource, subject: string, newest: StoredSchema): Promise<FormerNames> {
  const names = new Names();
  try {
    if (newest.type === 'AVRO') names.avro(await avroType(newest.schema, newest.references));
    else if (newest.type === 'PROTOBUF') {
      const current = await protobufTypes(newest.schema, newest.references);
      for (const { type, schema, references } of await source.newest!(subject, VERSIONS_MAX)) {
        const messages = type === 'PROTOBUF' ? (await protobufTypes(schema, references)).own() : [];
        names.protobuf(messages.map((message) => [message, current.find(message.name)]));
      }
    }
  } catch (error) {
    // Decoding reports an invalid schema.
    if (!(error instanceof InvalidSchemaError)) throw error;
  }
  return names.result();
}

/** Visits types breadth first, so that the limits leave out the deepest fields. */
class Names {
  readonly #former = new Map<string, string>();
  readonly #current = new Set<string>();

  /** A name that a field has now means that field. */
  result(): FormerNames {
    return new Map([...this.#former].filter(([former]) => !this.#current.has(former)));
  }

  avro(root: AvroType): void {
    const queue: (readonly [AvroType, string])[] = [[root, '']];
    for (const [type, path] of queue) {
      if (isBeyond(queue, path)) continue;
      if (type.kind === 'union') for (const branch of type.branches) queue.push([branch, path]);
      else if (type.kind === 'array') queue.push([type.items, path]);
      else if (type.kind === 'map') queue.push([type.values, `${path}.*`]);
      else if (type.kind === 'record')
        for (const field of type.fields) queue.push([field.type, this.#add(path, field.name, field.aliases)]);
    }
  }

  protobuf(roots: readonly (readonly [old: MessageType, now: MessageType | undefined])[]): void {
    const queue: (readonly [MessageType, MessageType, string])[] = [];
    for (const [old, now] of roots) if (now !== undefined) queue.push([old, now, '']);
    for (const [old, now, path] of queue) {
      if (isBeyond(queue, path)) continue;
      for (const field of now.fields) {
        const before = old.byId.get(field.id);
        const own = this.#add(path, field.name, before === undefined ? [] : [before.name]);
        if (before?.type === 'message' && field.type === 'message')
          queue.push([before.message(), field.message(), field.keyType === undefined ? own : `${own}.*`]);
      }
    }
  }

  /** Newer versions come first, and keep a name that several fields have had. Returns the field's path. */
  #add(parent: string, name: string, formerNames: readonly string[]): string {
    const path = `${parent}.${name}`;
    this.#current.add(path);
    for (const former of formerNames)
      if (!this.#former.has(`${parent}.${former}`)) this.#former.set(`${parent}.${former}`, path);
    return path;
  }
}

function isBeyond(queue: readonly unknown[], path: string): boolean {
  return queue.length > FIELDS_MAX || path.split('.').length > DEPTH_MAX;
}
