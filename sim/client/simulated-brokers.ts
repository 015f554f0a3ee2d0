import { BrokerUnavailableError, type KafkaConnection } from '../../src/client/index.ts';
import { apiVersionsApi } from '../../src/protocol/generated/api-versions.ts';
import type { Api } from '../../src/protocol/index.ts';
import type { HostEnvironment } from '../world/host.ts';
import { NoAnswer, BrokerConnection as SimConnection } from './broker-connection.ts';

/** Connects the client of `src/client/` to simulated brokers. `timeoutMs`: for each request. */
export function simulatedBrokers(
  environment: HostEnvironment,
  timeoutMs = 30_000,
): (address: { readonly host: string }) => Promise<KafkaConnection> {
  return ({ host }) => connect(environment, host, timeoutMs);
}

async function connect(environment: HostEnvironment, host: string, timeoutMs: number): Promise<KafkaConnection> {
  const connection = new SimConnection(environment, Number(host.slice(1)), 'commands');
  const call = (api: Api, version: number, request: unknown): Promise<unknown> =>
    connection.call(api, version, request, timeoutMs).catch((error: unknown) => {
      throw error instanceof NoAnswer ? new BrokerUnavailableError(host, 'closed', error.message) : error;
    });
  const { apiKeys } = (await call(apiVersionsApi as Api, 0, {})) as {
    apiKeys: { apiKey: number; maxVersion: number }[];
  };
  const newest = new Map(apiKeys.map(({ apiKey, maxVersion }) => [apiKey, maxVersion]));
  const versionOf = (api: Api, versionMax = api.maxVersion): number => Math.min(newest.get(api.apiKey)!, versionMax);
  const simulated = {
    address: host,
    get isOpen() {
      return connection.isOpen;
    },
    versionOf,
    ask: (api: Api, request: unknown, versionMax?: number) => call(api, versionOf(api, versionMax), request),
    close: () => connection.close(),
  };
  return simulated as unknown as KafkaConnection;
}
