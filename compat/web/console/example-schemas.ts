import type { KafkaClient } from '../../../src/client/index.ts';
import { ServerConfig } from '../../../src/config/index.ts';
import { SchemaStore } from '../../../src/web/registry/index.ts';
import { register } from '../../../src/web/registry/registration.ts';
import { SchemaRegistry } from '../../../src/web/registry/schema-registry.ts';
import type { Reference } from '../../../src/web/registry/storage/records.ts';

const CUSTOMER = { type: 'record', name: 'Customer', namespace: 'shop', fields: [{ name: 'id', type: 'long' }] };
const INVOICE = [
  { name: 'id', type: 'long' },
  { name: 'customer', type: 'shop.Customer' },
  { name: 'amount', type: { type: 'bytes', logicalType: 'decimal', precision: 12, scale: 2 } },
  { name: 'currency', type: { type: 'enum', name: 'Currency', symbols: ['EUR', 'USD', 'JPY'] } },
];
const NOTE = { name: 'note', type: ['null', 'string'], default: null, doc: 'For people, not for programs' };

/** Registers schemas of all three types: several versions, and a reference. */
export async function registerExamples(kafka: KafkaClient): Promise<void> {
  const registry = new SchemaRegistry(new SchemaStore(kafka, new ServerConfig()), kafka);
  const add = (subject: string, schema: object | string, references: readonly Reference[] = []): Promise<unknown> => {
    const type = typeof schema === 'string' ? 'PROTOBUF' : 'fields' in schema ? 'AVRO' : 'JSON';
    const text = typeof schema === 'string' ? schema : JSON.stringify(schema);
    return register(registry, subject, { type, schema: text, references, normalize: false });
  };
  await add('customers-value', CUSTOMER);
  const references = [{ name: 'shop.Customer', subject: 'customers-value', version: 1 }];
  const invoice = { type: 'record', name: 'Invoice', namespace: 'shop', doc: 'What a customer owes' };
  for (const fields of [INVOICE, [...INVOICE, NOTE]]) await add('invoices-value', { ...invoice, fields }, references);
  await add(
    'deliveries-value',
    'syntax = "proto3"; package shop; message Delivery { int64 order = 1; string address = 2; }',
  );
  await add('returns-value', {
    type: 'object',
    properties: { order: { type: 'integer' } },
    additionalProperties: false,
  });
}
