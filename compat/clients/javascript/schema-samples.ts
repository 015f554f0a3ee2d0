/** What the checks of schemas write, in every language. clients/python/schema_samples.py has the same. */
import { spawnSync } from 'node:child_process';
import { fileURLToPath } from 'node:url';
import { python } from '../checks.ts';
import { bootstrap, equal } from './common.ts';

const [host = '', port = ''] = bootstrap.split(',')[0]!.split(':');
/** The port of the schema registry is derived from the Kafka port. */
export const registryUrl = process.env['COMPAT_REGISTRY'] ?? `http://${host}:${Number(port) + 2000}`;

export interface Order {
  readonly id: number;
  readonly name: string;
  readonly amount: number;
}

export const orders: readonly Order[] = Array.from({ length: 20 }, (_, index) => {
  const id = index + 1;
  return { id, name: `order ${id} ä中`, amount: id * 1.25 };
});

export const schemas = {
  avro: {
    type: 'record',
    name: 'Order',
    namespace: 'shop',
    fields: [
      { name: 'id', type: 'long' },
      { name: 'name', type: 'string' },
      { name: 'amount', type: 'double' },
    ],
  },
  json: {
    $schema: 'http://json-schema.org/draft-07/schema#',
    title: 'Order',
    type: 'object',
    properties: { id: { type: 'integer' }, name: { type: 'string' }, amount: { type: 'number' } },
    required: ['id'],
    additionalProperties: false,
  },
  protobuf: `syntax = "proto3";
    package shop;
    import "google/protobuf/timestamp.proto";
    message Order { int64 id = 1; string name = 2; double amount = 3; google.protobuf.Timestamp created = 4; }`,
} as const;

export type Kind = keyof typeof schemas;

/** Lets Confluent's serializers for Python write or read the orders. */
export function inPython(work: 'produce' | 'consume', kind: Kind, topic: string): void {
  const program = process.env['COMPAT_PYTHON'] ?? python;
  const cwd = fileURLToPath(new URL('../python/', import.meta.url));
  const { status, stderr } = spawnSync(program, ['schema_checks.py', work, kind, topic], { cwd, encoding: 'utf8' });
  equal(status, 0, `Python cannot ${work} ${kind}: ${stderr}`);
}
