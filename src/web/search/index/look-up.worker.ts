// Worker thread that answers searches from the indexes of this node.
import { existsSync } from 'node:fs';
import { parentPort } from 'node:worker_threads';
import { Channel, type ChannelMessage } from '../../../base/index.ts';
import { Decoder } from '../../../decoding/index.ts';
import { remoteSchemas } from '../../../schemas/index.ts';
import { UserClients } from '../../scan/index.ts';
import { IndexFileReader } from './index-file-reader.ts';
import { searchIndexes } from './index-search.ts';
import type { HostMethods, LookUp, LookUpMethods, LookUpResult } from './messages.ts';
import { RecordFetcher } from './record-fetcher.ts';

/** Maximum number of open index files. */
const READERS_MAX = 64;
const TIDY_MS = 30_000;

const channel = new Channel<HostMethods>((message) => parentPort!.postMessage(message), {
  search,
} satisfies LookUpMethods);
const decoder = new Decoder(remoteSchemas(channel), { needsRegistry: true, followsCurrentSchema: true });
const clients = new UserClients('chronik-search');
const readers = new Map<string, IndexFileReader>();

function open(path: string): IndexFileReader {
  const known = readers.get(path);
  const reader = known ?? new IndexFileReader(path);
  // The map is in LRU order, most recent last.
  readers.delete(path);
  readers.set(path, reader);
  if (readers.size > READERS_MAX) close(readers.keys().next().value!);
  return reader;
}

function close(path: string): void {
  readers.get(path)?.close();
  readers.delete(path);
}

/** Deleted files take space until they are closed. */
setInterval(() => {
  for (const path of readers.keys()) if (!existsSync(path)) close(path);
}, TIDY_MS).unref();

async function search(lookUp: LookUp): Promise<LookUpResult> {
  // A scan starts with the current schemas too.
  decoder.expireSchemas();
  const own = decoder.forTopic(lookUp.task.topic);
  let unresolved: string | undefined;
  const fingerprintOf = async (key: number | string): Promise<string> => {
    unresolved = (await own.whyUnresolved(key)) ?? unresolved;
    return own.fingerprint(key);
  };
  const result = await clients.use(lookUp.address, (kafka) =>
    searchIndexes(lookUp, { records: new RecordFetcher(kafka, lookUp.topicId, decoder), open, close, fingerprintOf }),
  );
  return { ...result, findings: { ...result.findings, unresolved } };
}

parentPort!.on('message', (message: ChannelMessage) => channel.receive(message));
