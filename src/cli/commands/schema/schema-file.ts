import { createReadStream } from 'node:fs';
import { extname } from 'node:path';
import type { Readable } from 'node:stream';
import { type Command, InvalidArgumentError, Option } from 'commander';
import { withoutComments } from '../../../base/index.ts';
import type { Reference, RegisteredSchema } from '../../connection/registry.ts';
import { CommandError, UsageError } from '../../failure.ts';
import { checkEncoding, readText } from '../../records/text-input.ts';

const TYPES = { avro: 'AVRO', protobuf: 'PROTOBUF', json: 'JSON' } as const;
type TypeName = keyof typeof TYPES;

export interface SchemaFileOptions {
  readonly type?: TypeName;
  readonly reference?: readonly Reference[];
  readonly encoding: string;
  readonly normalize?: boolean;
}

/** Adds the options of commands that read a schema. */
export function withSchemaFile(command: Command): Command {
  return command
    .addOption(
      new Option('--type <type>', 'recognized by the name and content of the file if not given').choices(
        Object.keys(TYPES),
      ),
    )
    .option(
      '-r, --reference <name=subject:version>',
      'a schema that this one imports or uses; may be repeated',
      reference,
    )
    .option('--normalize', 'let the registry put the schema into its normal form')
    .option('-e, --encoding <name>', 'of the file: utf-8, utf-16le, windows-1252, …', 'utf-8');
}

function reference(text: string, before: readonly Reference[] = []): Reference[] {
  const [, name, subject = '', version] = /^([^=]+)=(.+):([1-9]\d*)$/.exec(text) ?? [];
  if (name === undefined) throw new InvalidArgumentError('Write it as in common/money.proto=money:1.');
  return [...before, { name, subject, version: Number(version) }];
}

/** Reads a schema file into a request for the registry; `-` is standard input. */
export async function readSchemaFile(
  path: string,
  input: Readable,
  options: SchemaFileOptions,
): Promise<RegisteredSchema> {
  checkEncoding(options.encoding);
  if (path === '-' && (input as { isTTY?: boolean }).isTTY === true)
    throw new UsageError('name the file of the schema, or write it to standard input');
  const schema = await readText(path === '-' ? input : createReadStream(path), options.encoding);
  if (schema.trim() === '') throw new CommandError(`${path === '-' ? 'the input' : path} is empty`);
  return { schema, schemaType: TYPES[options.type ?? typeOf(path, schema)], references: options.reference ?? [] };
}

function typeOf(path: string, content: string): TypeName {
  const text = withoutComments(content);
  const extension = extname(path).toLowerCase();
  if (extension === '.avsc') return 'avro';
  if (extension === '.proto' || !/^\s*[{["]/.test(text)) return 'protobuf';
  let json: Record<string, unknown>;
  try {
    json = JSON.parse(text);
  } catch (error) {
    throw new CommandError(`the schema is no JSON: ${(error as Error).message}`);
  }
  if (typeof json === 'string' || Array.isArray(json)) return 'avro';
  if (/^(record|enum|fixed|map|int|long|float|double|bytes)$/.test(String(json['type']))) return 'avro';
  const isJsonSchema =
    /^(object|integer|number)$/.test(String(json['type'])) ||
    ['$schema', '$ref', 'properties', 'oneOf', 'anyOf', 'allOf'].some((name) => name in json);
  if (isJsonSchema) return 'json';
  throw new UsageError('this may be Avro or JSON Schema: add --type avro or --type json');
}
