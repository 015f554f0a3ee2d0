// A thread of the pool, which runs collectors.
import { parentPort, workerData } from 'node:worker_threads';
import { Channel, type ChannelMessage, lowerThreadPriority } from '../../base/index.ts';
import type { ReadNetwork } from '../../client/index.ts';
import { Decoder } from '../../decoding/index.ts';
import { remoteSchemas } from '../../schemas/index.ts';
import { nodeNetwork, statusOf } from '../api/index.ts';
import { UserClients } from '../scan/index.ts';
import { type HostMethods, type InvalidFile, objectsOf, useObjects } from '../store/index.ts';
import type { MakeCollector } from './collector.ts';
import { LogReader } from './log-reader.ts';
import type { ReadMethods, ReadSetup } from './messages.ts';
import { runCollector } from './run-collector.ts';

const { cacheBytes, niceness } = workerData as ReadSetup;
const programs = new Map<string, Promise<{ readonly default: MakeCollector<unknown, unknown> }>>();
const clients = new UserClients('chronik-search');
const report = (message: string): void => parentPort!.postMessage({ kind: 'problem', message });
const onInvalid = (file: InvalidFile): void => parentPort!.postMessage(file);

const channel: Channel<HostMethods> = new Channel<HostMethods>((message) => parentPort!.postMessage(message), {
  async read({ program, task, read }) {
    // A scan starts with the current schemas too.
    decoder.expireSchemas();
    try {
      const { default: make } = await programs.getOrInsertComputed(program, () => import(program));
      const run = (kafka: ReadNetwork) =>
        runCollector(make, task, read, { decoder, cacheBytes, onInvalid, log: new LogReader(read, kafka, report) });
      if (read.isRelayed !== true) return await clients.use(read.source.address, run);
      return await run(nodeNetwork(read.source.nodeId, (request) => channel.call('relay', request)));
    } catch (error) {
      // The channel keeps only the message and the status of an error.
      throw Object.assign(new Error((error as Error).message), { statusCode: statusOf(error) });
    }
  },
} satisfies ReadMethods);
const decoder: Decoder = new Decoder(remoteSchemas(channel), { needsRegistry: true, followsCurrentSchema: true });

useObjects(objectsOf(channel), cacheBytes / 2);
lowerThreadPriority(niceness);
parentPort!.on('message', (message: ChannelMessage) => channel.receive(message));
