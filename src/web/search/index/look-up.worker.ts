// Worker thread that answers searches from the indexes of this node.
import { parentPort, workerData } from 'node:worker_threads';
import { Channel, type ChannelMessage, lowerThreadPriority } from '../../../base/index.ts';
import { Decoder } from '../../../decoding/index.ts';
import { remoteSchemas } from '../../../schemas/index.ts';
import { statusOf } from '../../api/index.ts';
import { UserClients } from '../../scan/index.ts';
import type { HostMethods } from '../../store/index.ts';
import { TableCache } from '../table/table-cache.ts';
import { findInIndexes } from './index-find.ts';
import { searchIndexes } from './index-search.ts';
import { countInIndexes } from './index-statistics.ts';
import type { LookUpMethods, LookUpSetup, SearchResult } from './messages.ts';
import type { LookUp, ReaderTools } from './part-reader.ts';
import { RecordFetcher } from './record-fetcher.ts';
import type { KeyLookUp, KeyTools } from './topic-reading.ts';

const TIDY_MS = 30_000;

const channel = new Channel<HostMethods>((message) => parentPort!.postMessage(message), {
  search,
  find: (lookUp) => findInIndexes(lookUp, lookUp, toolsFor(lookUp)),
  count: (lookUp) => countInIndexes(lookUp, lookUp.task, toolsFor(lookUp)),
  run: (lookUp) => asUser(lookUp, async (tools) => (await import(lookUp.program)).default(lookUp, tools, decoder)),
} satisfies LookUpMethods);
const decoder = new Decoder(remoteSchemas(channel), { needsRegistry: true, followsCurrentSchema: true });
const clients = new UserClients('chronik-search');
const { cacheBytes, niceness } = workerData as LookUpSetup;
lowerThreadPriority(niceness);
const tables = new TableCache(cacheBytes);

setInterval(() => tables.forgetUnused(), TIDY_MS).unref();

function toolsFor({ topic }: LookUp): ReaderTools {
  // A scan starts with the current schemas too.
  decoder.expireSchemas();
  return {
    tables,
    fingerprintOf: (key) => decoder.forTopic(topic).fingerprint(key),
    onInvalid: (file) => parentPort!.postMessage(file),
  };
}

async function asUser<Result>(lookUp: KeyLookUp, work: (tools: KeyTools) => Promise<Result>): Promise<Result> {
  const onProblem = (message: string): void => parentPort!.postMessage({ kind: 'problem', message });
  try {
    return await clients.use(lookUp.source.address, (kafka) =>
      work({ ...toolsFor(lookUp), kafka, decoder: decoder.forTopic(lookUp.topic), onProblem }),
    );
  } catch (error) {
    // The channel keeps only the message and the status of an error.
    throw Object.assign(new Error((error as Error).message), { statusCode: statusOf(error) });
  }
}

async function search(lookUp: Parameters<LookUpMethods['search']>[0]): Promise<SearchResult> {
  const tools = toolsFor(lookUp);
  let unresolved: string | undefined;
  const fingerprintOf = async (key: number | string): Promise<string> => {
    unresolved = (await decoder.forTopic(lookUp.topic).whyUnresolved(key)) ?? unresolved;
    return tools.fingerprintOf(key);
  };
  const result = await clients.use(lookUp.address, (kafka) => {
    const records = new RecordFetcher(kafka, lookUp.partitions[0]!.topicId, decoder);
    return searchIndexes(lookUp, lookUp.task, { ...tools, fingerprintOf, records });
  });
  return { ...result, findings: { ...result.findings, unresolved } };
}

parentPort!.on('message', (message: ChannelMessage) => channel.receive(message));
