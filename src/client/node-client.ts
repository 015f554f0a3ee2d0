import { NodeRequestError, type NodeRequests } from '../api/index.ts';
import { type Clock, formatAddress } from '../base/index.ts';
import { apiVersionsApi } from '../protocol/generated/api-versions.ts';
import { type Api, ErrorCode } from '../protocol/index.ts';
import type { BrokerAddress, KafkaConnection } from './connection/broker-connection.ts';
import { BrokerUnavailableError, KafkaError } from './errors.ts';
import { KafkaClient } from './kafka-client.ts';

const TIMEOUT_MS = 30_000;
/** Placeholder address of the local node, which has none before it serves clients. */
const OWN: BrokerAddress = { host: 'this node', port: 0 };

interface Node {
  readonly nodeId: number;
  readonly requests: NodeRequests;
  readonly clock: Clock;
  readonly metadata: { readonly brokers: ReadonlyMap<number, BrokerAddress> };
}

/** Creates a node's client for its own cluster. The client needs no authentication, and has all rights. */
export function nodeClient({ nodeId, requests, clock, metadata }: Node): KafkaClient {
  const open = async (address: BrokerAddress): Promise<KafkaConnection> => {
    const { host, port } = address;
    const id =
      address === OWN ? nodeId : [...metadata.brokers].find(([, at]) => at.host === host && at.port === port)?.[0];
    if (id === undefined)
      throw new BrokerUnavailableError(formatAddress(host, port), 'refused', 'no node serves there');
    return connect(requests, id);
  };
  return new KafkaClient([OWN], `node-${nodeId}`, {}, { clock, open });
}

async function connect(requests: NodeRequests, nodeId: number): Promise<KafkaConnection> {
  const address = `node ${nodeId}`;
  let isOpen = true;
  const send = <Input, Response>(api: Api<unknown, Input, Response>, version: number, body: Input): Promise<Response> =>
    requests.send(nodeId, api, version, body, TIMEOUT_MS).catch((error: unknown) => {
      if (!(error instanceof NodeRequestError)) throw error;
      // The node may come back with another release, or another node may get its address.
      isOpen = false;
      throw new BrokerUnavailableError(address, 'closed', error.message);
    });
  const { apiKeys } = await send(apiVersionsApi, 0, {});
  const newest = new Map(apiKeys.map(({ apiKey, maxVersion }) => [apiKey, maxVersion]));
  const versionOf = (api: Api, versionMax = api.maxVersion): number | undefined =>
    newest.has(api.apiKey) ? Math.min(newest.get(api.apiKey)!, versionMax) : undefined;
  return {
    address,
    get isOpen() {
      return isOpen;
    },
    versionOf,
    async ask(api, body, versionMax) {
      const version = versionOf(api as unknown as Api, versionMax);
      if (version === undefined)
        throw new KafkaError(ErrorCode.UNSUPPORTED_VERSION, `${address} does not support ${api.name}`);
      return send(api, version, body);
    },
    close() {
      isOpen = false;
    },
  };
}
