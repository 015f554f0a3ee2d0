import assert from 'node:assert/strict';
import { test } from 'node:test';
import { deleteTopics, KafkaClient } from '../../../src/client/index.ts';
import { ServerConfig } from '../../../src/config/index.ts';
import { deleteRecordsApi } from '../../../src/protocol/generated/delete-records.ts';
import { ErrorCode } from '../../../src/protocol/index.ts';
import { Chronik } from '../../../src/server/index.ts';
import { startTestCluster } from '../../../src/server/testing.ts';
import { SchemaStore } from '../../../src/web/registry/index.ts';
import type { SchemaRequest } from '../../../src/web/registry/lookup.ts';
import { register } from '../../../src/web/registry/registration.ts';
import { SchemaRegistry } from '../../../src/web/registry/schema-registry.ts';
import type { SchemaVersion } from '../../../src/web/registry/state/schema-state.ts';
import { eventually, within } from '../../support/patience.ts';

const config = new ServerConfig(new Map([['schema.compatibility.level', 'NONE']]));

function request(name: string): SchemaRequest {
  return { type: 'AVRO', schema: JSON.stringify({ type: 'fixed', name, size: 1 }), references: [], normalize: false };
}

/** The registries of several nodes. */
class Registries implements Disposable {
  readonly all: readonly SchemaRegistry[];
  readonly #clients: readonly KafkaClient[];

  constructor(bootstrapServers: string) {
    const addresses = bootstrapServers.split(',').map((each) => {
      const [host = '', port] = each.split(':');
      return { host, port: Number(port) };
    });
    this.#clients = addresses.map(
      (_, index) => new KafkaClient([...addresses.slice(index), ...addresses.slice(0, index)]),
    );
    this.all = this.#clients.map((client) => new SchemaRegistry(new SchemaStore(client, config), client));
  }

  [Symbol.dispose](): void {
    for (const client of this.#clients) client.close();
  }
}

/** Everything that a registry knows, and whether the promises were kept that were made to clients. */
async function check(registries: readonly SchemaRegistry[], promised: readonly SchemaVersion[]): Promise<void> {
  const states = await Promise.all(registries.map((each) => each.store.read()));
  const [first, ...others] = states.map((state) =>
    state
      .subjects()
      .map((subject) => state.versions(subject).map(({ version, id, value }) => [version, id, value.schema])),
  );
  for (const other of others) assert.deepEqual(other, first);
  const ids = new Map<string, number>();
  for (const state of states)
    for (const subject of state.subjects())
      for (const [index, { version, id, value }] of state.versions(subject).entries()) {
        assert.equal(version, index + 1, `versions of ${subject} have no gaps`);
        assert.equal(ids.get(value.schema) ?? id, id, 'a schema has one id');
        ids.set(value.schema, id);
      }
  assert.equal(new Set(ids.values()).size, ids.size, 'an id has one schema');
  for (const { subject, version, id, value } of promised) {
    const kept = states[0]!.versions(subject)[version - 1];
    assert.deepEqual(
      [kept?.id, kept?.value.schema],
      [id, value.schema],
      `${subject} ${version} is what a client was told`,
    );
  }
}

test('registries of several nodes give the same ids and versions while each node is stopped once', async () => {
  await using cluster = await startTestCluster({ settings: { 'controlled.shutdown.enable': false } });
  using registries = new Registries(cluster.bootstrapServers);
  const promised: SchemaVersion[] = [];
  let next = 0;
  /** Every registry gets new schemas for a subject that all use, and one schema for subjects of their own. */
  const registerSome = async (): Promise<void> => {
    const round = next++;
    const work = registries.all.flatMap((registry, index) => [
      register(registry, 'shared', request(`S${round}_${index}`)),
      register(registry, 'shared', request(`Same${round}`)),
      register(registry, `own-${index}`, request(`Same${round}`)),
    ]);
    promised.push(...(await Promise.all(work)));
  };
  await registerSome();
  for (const nodeId of [1, 2, 3]) {
    const stopped = cluster.stopNode(nodeId);
    for (let count = 0; count < 4; count++) await registerSome();
    await stopped;
    await cluster.startNode(nodeId);
  }
  await registerSome();
  assert.equal(promised.length, 9 * next);
  await check(registries.all, promised);

  // Another registry that reads the topic from its beginning finds the same.
  using late = new Registries(cluster.bootstrapServers);
  await check([registries.all[0]!, late.all[0]!], promised);
});

test('a registry goes on when the beginning of its topic was deleted', async () => {
  await using chronik = await Chronik.start({ topics: ['_schemas'] });
  using one = new Registries(chronik.bootstrapServers);
  using other = new Registries(chronik.bootstrapServers);
  for (const name of ['A', 'B']) await register(one.all[0]!, name, request(name));
  const client = new KafkaClient([{ host: '127.0.0.1', port: chronik.port }]);
  const partitions = [{ partitionIndex: 0, offset: -1 }];
  await client.ask(deleteRecordsApi, { topics: [{ name: '_schemas', partitions }], timeoutMs: 10_000 });
  client.close();
  // It has not seen the number of the last change, which the partition's leader still knows.
  const { version } = await register(other.all[0]!, 'C', request('C'));
  assert.equal(version, 1);
  assert.deepEqual((await one.all[0]!.store.read()).subjects(), ['A', 'B', 'C']);
});

test('a registry goes on when its topic is deleted while it starts a new epoch', async (t) => {
  await using chronik = await Chronik.start({ topics: ['_schemas'] });
  using one = new Registries(chronik.bootstrapServers);
  for (const name of ['A', 'B']) await register(one.all[0]!, name, request(name));
  const addresses = [{ host: '127.0.0.1', port: chronik.port }];
  const client = new KafkaClient(addresses);
  t.after(() => client.close());
  const partitions = [{ partitionIndex: 0, offset: -1 }];
  await client.ask(deleteRecordsApi, { topics: [{ name: '_schemas', partitions }], timeoutMs: 10_000 });
  const isGone = async (): Promise<boolean> =>
    (await client.metadata(['_schemas'])).topics[0]!.errorCode === ErrorCode.UNKNOWN_TOPIC_OR_PARTITION;
  let deletions = 0;
  class DeletingClient extends KafkaClient {
    override async retry<Result>(work: () => Promise<Result>, timeoutMs?: number): Promise<Result> {
      const result = await super.retry(work, timeoutMs);
      // The first write that gets an offset after those of A and B starts the new epoch.
      if (typeof result === 'number' && result >= 2 && deletions === 0) {
        deletions++;
        await deleteTopics(client, ['_schemas']);
        await eventually(isGone, 'the topic is deleted');
      }
      return result;
    }
  }
  const writer = new DeletingClient(addresses);
  t.after(() => writer.close());
  const registry = new SchemaRegistry(new SchemaStore(client, config), writer);
  await within(register(registry, 'C', request('C')), 'the registration ends');
  assert.deepEqual([deletions, (await registry.store.read()).subjects()], [1, ['C']]);
});
