// Finds the schema with which queries read a topic's keys or values, and reads older records with it.
import { isSystemError } from '../base/index.ts';
import { avroType, protobufTypes, type SchemaSource, type StoredSchema } from '../schemas/index.ts';
import { createCodec } from './create-codec.ts';
import type { SchemaCodec } from './schema-codec.ts';
import type { Side } from './types.ts';

export interface Current {
  readonly subject: string;
  readonly schema: StoredSchema;
  /** False for a subject that is named after a record type: a topic can have many, with unrelated fields. */
  readonly isFollowed: boolean;
}

/** The newest version of the topic's subject; otherwise that of the subject of the written record type. */
export async function findCurrent(
  source: SchemaSource,
  topic: string,
  side: Side,
  written: StoredSchema,
): Promise<Current | undefined> {
  const newest = async (subject: string, isFollowed = false): Promise<Current | undefined> => {
    const [schema] = (await source.newest?.(subject, 1)) ?? [];
    return schema && { subject, schema, isFollowed };
  };
  const own = await newest(`${topic}-${side}`, true);
  const name = own === undefined ? await recordName(written) : undefined;
  return name === undefined ? own : ((await newest(`${topic}-${name}`)) ?? (await newest(name)));
}

async function recordName({ type, schema, references }: StoredSchema): Promise<string | undefined> {
  if (type === 'JSON') return undefined;
  const parsing =
    type === 'AVRO'
      ? avroType(schema, references).then((root) => ('fullName' in root ? root.fullName : undefined))
      : protobufTypes(schema, references).then((types) => types.at([0])?.name);
  // The codec reports an invalid schema.
  return parsing.catch(() => undefined);
}

/** The codec for records of another schema than the current one. Its `problem` names both. */
export async function currentCodec(
  written: StoredSchema,
  { subject, schema, isFollowed }: Current,
): Promise<SchemaCodec> {
  const unfit = (codec: SchemaCodec, why: string): SchemaCodec => ({
    ...codec,
    problem: `schema ${written.id} does not fit the newest schema of ${subject}: ${why}`,
  });
  if (written.type !== schema.type)
    return unfit(await createCodec(written), `it is ${written.type}, not ${schema.type}`);
  let codec: SchemaCodec;
  try {
    codec = await createCodec(written, schema);
  } catch (error) {
    if (isSystemError(error)) throw error;
    return unfit(await createCodec(written), (error as Error).message);
  }
  if (isFollowed || codec.changes === '') return codec.problem === undefined ? codec : unfit(codec, codec.problem);
  return unfit(
    await createCodec(written),
    'new names and defaults apply only in a subject that is named after its topic',
  );
}

/** `why`: see `Decoded.unresolved`. */
export function unresolvedWarning(topic: string, why: string): string {
  return `some records of ${topic} are read as they were written, and may lack fields or have other names: ${why}`;
}
