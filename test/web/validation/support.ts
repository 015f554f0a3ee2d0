import assert from 'node:assert/strict';
import { createTopics, KafkaClient, sendBatch } from '../../../src/client/index.ts';
import { ServerConfig } from '../../../src/config/index.ts';
import { type BatchOptions, buildBatch, type RecordInput } from '../../../src/protocol/index.ts';
import type { SchemaType } from '../../../src/schemas/index.ts';
import { startTestCluster } from '../../../src/server/testing.ts';
import { SchemaStore } from '../../../src/web/registry/index.ts';
import { register } from '../../../src/web/registry/registration.ts';
import { SchemaRegistry } from '../../../src/web/registry/schema-registry.ts';

/** Values, or whole records. */
type Records = readonly (Buffer | null | Partial<RecordInput>)[];

export const VALUES = { 'confluent.value.schema.validation': 'true' };
export const PAYLOADS = { 'value.payload.validation': 'true' };
export const strategy = (name: string) => ({
  'confluent.value.subject.name.strategy': `io.confluent.kafka.serializers.subject.${name}`,
});

export const avro = (name: string) =>
  JSON.stringify({ type: 'record', name, namespace: 'shop', fields: [{ name: 'id', type: 'long' }] });

/** Confluent's wire format. */
export function marked(id: number, ...payload: (string | Buffer | number[])[]): Buffer {
  const mark = Buffer.alloc(5);
  mark.writeInt32BE(id, 1);
  return Buffer.concat([mark, ...payload.map((part) => Buffer.from(part))]);
}

export const batchOf = (records: Records, options: BatchOptions = {}) =>
  buildBatch(
    records.map((each) => ({
      timestamp: Date.now(),
      ...(each === null || Buffer.isBuffer(each) ? { value: each } : each),
    })),
    options,
  );

/** Nodes without a web process, and a registry that is a client of theirs. */
export async function startValidation(nodes = 1) {
  const cluster = await startTestCluster({ nodes });
  const client = new KafkaClient(
    cluster.bootstrapServers
      .split(',')
      .map((each) => ({ host: each.split(':')[0]!, port: Number(each.split(':')[1]) })),
  );
  const config = new ServerConfig(new Map([['schema.compatibility.level', 'NONE']]));
  const registry = new SchemaRegistry(new SchemaStore(client, config), client);
  return {
    cluster,
    client,
    registry,
    register: (subject: string, schema: string, type: SchemaType = 'AVRO') =>
      register(registry, subject, { type, schema, references: [], normalize: false }),
    async create(name: string, settings: Record<string, string>, partitions = 1) {
      const topic = { name, partitions, replicationFactor: -1, settings: Object.entries(settings) };
      const [created] = await createTopics(client, [topic]);
      assert.equal(created!.errorCode, 0, `${created!.errorMessage}`);
    },
    send: (topic: string, records: Records, options: BatchOptions = {}, partition = 0) =>
      sendBatch(client, { topic, partition }, batchOf(records, options)),
    async [Symbol.asyncDispose]() {
      client.close();
      await cluster.stop();
    },
  };
}
