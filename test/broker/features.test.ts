import assert from 'node:assert/strict';
import { test } from 'node:test';
import { createHandlers } from '../../src/broker/handlers/index.ts';
import type { HandlerServices } from '../../src/broker/types.ts';
import { SAFETY_LEVEL } from '../../src/metadata/index.ts';
import { addPartitionsToTxnApi } from '../../src/protocol/generated/add-partitions-to-txn.ts';
import { apiVersionsApi } from '../../src/protocol/generated/api-versions.ts';
import { apis } from '../../src/protocol/generated/index.ts';
import { updateFeaturesApi } from '../../src/protocol/generated/update-features.ts';
import { type Api, ApiKey, ErrorCode } from '../../src/protocol/index.ts';
import { AdminServices } from './support/admin-services.ts';

const { NONE, INVALID_REQUEST, INVALID_UPDATE_VERSION, REBOOTSTRAP_REQUIRED } = ErrorCode;
const [UPGRADE, SAFE_DOWNGRADE] = [1, 2] as const;
const SOFTWARE = { clientSoftwareName: 'test', clientSoftwareVersion: '1.0' };

/** A handler of another module that is only listed. */
function listed(apiKey: number) {
  const api = apis.get(apiKey)!;
  return { api, minVersion: 0, maxVersion: api.maxVersion, access: 'open', handle: () => undefined } as const;
}

const TRANSACTIONS = [
  ApiKey.AddPartitionsToTxn,
  ApiKey.AddOffsetsToTxn,
  ApiKey.EndTxn,
  ApiKey.TxnOffsetCommit,
  ApiKey.WriteTxnMarkers,
].map(listed);

class Cluster {
  readonly admin: AdminServices;

  private constructor(admin: AdminServices) {
    this.admin = admin;
  }

  static async start(level = SAFETY_LEVEL): Promise<Cluster> {
    const admin = await AdminServices.start();
    await admin.cluster.metadata.propose([{ kind: 'feature-level', level }]);
    return new Cluster(admin);
  }

  ask<Request, Input, Response, Output>(api: Api<Request, Input, Response, Output>, version: number, request: Input) {
    const handlerOf = (services: HandlerServices) =>
      createHandlers(services, undefined, TRANSACTIONS).find((handler) => handler.api.apiKey === api.apiKey)!;
    return this.admin.ask(api, handlerOf as never, version, request);
  }

  async levels(): Promise<Record<string, number>> {
    const { finalizedFeatures } = await this.ask(apiVersionsApi, 4, SOFTWARE);
    return Object.fromEntries(finalizedFeatures.map(({ name, maxVersionLevel }) => [name, maxVersionLevel]));
  }

  update(feature: string, maxVersionLevel: number, upgradeType: number, validateOnly = false) {
    const featureUpdates = [{ feature, maxVersionLevel, upgradeType }];
    return this.ask(updateFeaturesApi, 2, { featureUpdates, validateOnly });
  }
}

test('a feature is announced when its APIs are there', async () => {
  const has = async (cluster: Cluster): Promise<boolean> => {
    const { apiKeys } = await cluster.ask(apiVersionsApi, 4, SOFTWARE);
    return apiKeys.some(({ apiKey }) => apiKey === addPartitionsToTxnApi.apiKey);
  };
  const cluster = await Cluster.start();
  assert.deepEqual(await cluster.levels(), {
    'chronik.version': SAFETY_LEVEL,
    'metadata.version': 33,
    'eligible.leader.replicas.version': 1,
    'kraft.version': 1,
    'transaction.version': 2,
  });
  assert.equal(await has(cluster), true);
});

test('a client that expects another broker is told to look for its cluster again', async () => {
  const cluster = await Cluster.start();
  const { clusterId } = cluster.admin.services.metadata;
  for (const [expected, errorCode] of [
    [{}, NONE],
    [{ clusterId, nodeId: 1 }, NONE],
    [{ clusterId, nodeId: 2 }, REBOOTSTRAP_REQUIRED],
    [{ clusterId: 'other', nodeId: 1 }, REBOOTSTRAP_REQUIRED],
    [{ clusterId }, INVALID_REQUEST],
    [{ nodeId: 1 }, INVALID_REQUEST],
  ] as const) {
    const answer = await cluster.ask(apiVersionsApi, 5, { ...SOFTWARE, ...expected });
    assert.equal(answer.errorCode, errorCode, JSON.stringify(expected));
    assert.equal(answer.apiKeys.length > 0, errorCode === NONE);
  }
});

test('clients can be sent back to the first protocol of transactions, and forth', async () => {
  const cluster = await Cluster.start();
  const epoch = async (): Promise<number> => (await cluster.ask(apiVersionsApi, 4, SOFTWARE)).finalizedFeaturesEpoch;
  const first = await epoch();
  assert.equal((await cluster.update('transaction.version', 1, SAFE_DOWNGRADE, true)).errorCode, NONE);
  assert.equal((await cluster.levels())['transaction.version'], 2, 'a dry run changes nothing');
  assert.equal((await cluster.update('transaction.version', 1, SAFE_DOWNGRADE)).errorCode, NONE);
  assert.equal((await cluster.levels())['transaction.version'], 1);
  assert.equal((await cluster.update('transaction.version', 2, UPGRADE)).errorCode, NONE);
  assert.equal((await cluster.levels())['transaction.version'], 2);
  assert.equal(await epoch(), first + 2, 'clients keep what has the highest epoch');
});

test('an upgrade to the release of Apache Kafka whose APIs the cluster has succeeds', async () => {
  const cluster = await Cluster.start();
  // Those that kafka-features sends for a release, as far as this cluster has their APIs.
  const levels = {
    'metadata.version': 33,
    'kraft.version': 1,
    'eligible.leader.replicas.version': 1,
    'transaction.version': 2,
  };
  await cluster.update('transaction.version', 1, SAFE_DOWNGRADE);
  const featureUpdates = Object.entries(levels).map(([feature, maxVersionLevel]) => {
    return { feature, maxVersionLevel, upgradeType: UPGRADE };
  });
  const { errorCode, errorMessage } = await cluster.ask(updateFeaturesApi, 2, { featureUpdates });
  assert.equal(errorCode, NONE, errorMessage ?? '');
  assert.equal((await cluster.levels())['transaction.version'], 2);
});

test('an upgrade of chronik.version raises the feature level', async () => {
  const cluster = await Cluster.start(1);
  assert.equal((await cluster.update('chronik.version', SAFETY_LEVEL, UPGRADE)).errorCode, NONE);
  assert.equal((await cluster.levels())['chronik.version'], SAFETY_LEVEL);
});

test('an update that the cluster cannot follow is refused with the reason, and changes nothing', async () => {
  const cluster = await Cluster.start();
  for (const [feature, level, type, message] of [
    ['transaction.version', 3, UPGRADE, /levels 1 to 2/],
    ['transaction.version', 0, SAFE_DOWNGRADE, /levels 1 to 2/],
    ['transaction.version', 1, UPGRADE, /only a downgrade/],
    ['transaction.version', 2, 7, /upgrade type 7/],
    ['metadata.version', 30, SAFE_DOWNGRADE, /only level 33/],
    ['eligible.leader.replicas.version', 0, SAFE_DOWNGRADE, /only level 1/],
    ['chronik.version', 9, UPGRADE, /levels 1 to 8/],
    ['chronik.version', 4, SAFE_DOWNGRADE, /never goes back/],
    ['other.version', 1, UPGRADE, /does not have the feature/],
  ] as const) {
    const { errorCode, errorMessage } = await cluster.update(feature, level, type);
    assert.equal(errorCode, INVALID_UPDATE_VERSION, feature);
    assert.match(errorMessage!, message);
  }
  assert.equal((await cluster.update('metadata.version', 33, UPGRADE)).errorCode, NONE, 'it has that level');
  const older = await cluster.ask(updateFeaturesApi, 0, {
    featureUpdates: [{ feature: 'transaction.version', maxVersionLevel: 1, allowDowngrade: true }],
  });
  assert.deepEqual(older.results, [{ feature: 'transaction.version', errorCode: NONE, errorMessage: null }]);
});
