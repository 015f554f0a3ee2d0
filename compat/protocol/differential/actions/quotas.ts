import { alterClientQuotasApi } from '../../../../src/protocol/generated/alter-client-quotas.ts';
import { describeClientQuotasApi } from '../../../../src/protocol/generated/describe-client-quotas.ts';
import { produceApi } from '../../../../src/protocol/generated/produce.ts';
import { buildBatch } from '../../../../src/protocol/index.ts';
import type { Action, Client } from '../client.ts';
import { metadataApplied } from '../propagation.ts';

const KEYS = ['producer_byte_rate', 'consumer_byte_rate', 'request_percentage', 'controller_mutation_rate'];
const Match = { Exact: 0, Default: 1, Any: 2 } as const;

const part = (entityType: string, entityName: string | null) => ({ entityType, entityName });

/** Each entity has a name of the sequence, because a plain default would throttle all others. */
function drawEntity(client: Client) {
  const [user, id] = [
    part('user', client.name(client.random.pick(['u', 'CN=v w']))),
    part('client-id', client.name('c')),
  ];
  const valid = client.random.pick([
    [user],
    [id],
    [user, id],
    [user, part('client-id', null)],
    [part('user', null), id],
  ]);
  return client.mostly(valid, [], [part('nonsense', client.name('n'))], [user, part('ip', null)]);
}

export const alterQuotas: Action = async (client) => {
  const ops = client.some(KEYS, 1, 2).map((key) => ({
    key: client.mostly(key, 'nonsense', 'connection_creation_rate', KEYS[0]!),
    value: client.mostly(client.random.between(1, 5_000), 0, -1, 1.5, 1e19),
    remove: client.chance(25),
  }));
  const request = { entries: [{ entity: drawEntity(client), ops }], validateOnly: client.chance(10) };
  await client.ask(alterClientQuotasApi, client.version(alterClientQuotasApi), request);
  await metadataApplied(client);
};

export const describeQuotas: Action = (client) => {
  const components = drawEntity(client).map(({ entityType, entityName }) =>
    client.chance(30)
      ? { entityType, matchType: Match.Any, match: null }
      : { entityType, matchType: entityName === null ? Match.Default : Match.Exact, match: entityName },
  );
  return client.ask(
    describeClientQuotasApi,
    client.version(describeClientQuotasApi),
    { components, strict: client.chance(50) },
    {
      view: (answer) => ({ ...answer, entries: answer.entries && client.own(answer.entries) }),
    },
  );
};

/** Gives a new client id tiny and huge quotas at several levels. The most specific one decides whether it is throttled. */
export const produceWithQuota: Action = async (client) => {
  const clientId = client.name(`client-${client.random.bits()}`);
  const id = part('client-id', clientId);
  const entities = [[id], ...[null, 'ANONYMOUS', 'another'].map((user) => [part('user', user), id])];
  const entries = client.some(entities, 1, 3).map((entity) => ({
    entity,
    ops: [{ key: 'producer_byte_rate', value: client.random.pick([50, 1e9]), remove: false }],
  }));
  await client.ask(alterClientQuotasApi, 1, { entries, validateOnly: false });
  await metadataApplied(client);
  const to = { topic: client.name('a'), partition: 0 };
  const records = buildBatch([
    { key: Buffer.from('k'), value: Buffer.alloc(1_500), timestamp: client.scope.startMs - 1 },
  ]);
  const topicData = [{ name: to.topic, topicId: client.idOf(to.topic), partitionData: [{ index: 0, records }] }];
  // Before version 6, a broker may delay the answer itself (KIP-219).
  await client.ask(
    produceApi,
    client.version(produceApi, 6),
    { acks: -1, timeoutMs: 20_000, topicData },
    { to, clientId },
  );
};
