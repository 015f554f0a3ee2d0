import { systemClock } from '../../base/index.ts';
import { type BrokerAddress, KafkaError, type ReadNetwork } from '../../client/index.ts';
import { metadataApi } from '../../protocol/generated/metadata.ts';
import { type Api, ErrorCode, Reader } from '../../protocol/index.ts';
import type { NodeQuestions } from './services.ts';

type Relay = (request: NodeQuestions['relay']['parameter']) => Promise<string>;

/** The newest versions that every release since 0.2 supports. */
const VERSIONS = { Metadata: 12, Fetch: 17, ListOffsets: 9 } as const;

/**
 * Reads the cluster through the server process, with the permissions of the node. With authentication, the web process
 * has no Kafka user of its own, but needs the schemas and the records that it indexes. An "address" is a node id here.
 */
export function nodeNetwork(nodeId: number, relay: Relay): ReadNetwork {
  const ask = async <Request, Input, Response, Output>(
    to: number,
    api: Api<Request, Input, Response, Output>,
    request: Input,
  ): Promise<Response> => {
    const name = api.name as keyof typeof VERSIONS;
    const version = VERSIONS[name];
    const response = await relay({ nodeId: to, api: name, version, request }).catch((error: Error) => {
      throw new KafkaError(ErrorCode.NETWORK_EXCEPTION, error.message);
    });
    return api.readResponse(new Reader(Buffer.from(response, 'base64')), version);
  };
  return {
    clock: systemClock,
    async metadata(names) {
      const request = { topics: names.map((name) => ({ name })), allowAutoTopicCreation: false };
      const response = await ask(nodeId, metadataApi, request);
      const leaders = new Set(response.topics.flatMap(({ partitions }) => partitions.map(({ leaderId }) => leaderId)));
      leaders.delete(-1);
      return { ...response, brokers: [...leaders].map((id) => ({ nodeId: id, host: 'node', port: id, rack: null })) };
    },
    broker: async ({ port }: BrokerAddress) => ({ ask: (api, request) => ask(port, api, request) }),
  };
}
