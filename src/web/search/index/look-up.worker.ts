// Worker thread that answers searches from the indexes of this node.
import { existsSync } from 'node:fs';
import { parentPort, workerData } from 'node:worker_threads';
import { Decoder } from '../../decoding/index.ts';
import { searchIndexes } from './index-search.ts';
import type { FromLookUp, ToLookUp, WorkerSetup } from './messages.ts';
import { RecordFetcher } from './record-fetcher.ts';
import { SliceReader } from './slice-reader.ts';
import { WorkerSchemas } from './worker-schemas.ts';

/** Files that stay open. */
const READERS_MAX = 64;
const TIDY_MS = 30_000;

const { source } = workerData as WorkerSetup;
const schemas = new WorkerSchemas();
const records = new RecordFetcher(source.address, new Decoder(schemas));
const readers = new Map<string, SliceReader>();

function open(path: string): SliceReader {
  const known = readers.get(path);
  const reader = known ?? new SliceReader(path);
  // The most recent ones are at the end.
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

parentPort!.on('message', (message: ToLookUp) => {
  if (message.kind === 'schema') {
    schemas.answered(message);
    return;
  }
  const { id, lookUp } = message;
  searchIndexes(lookUp, { records, open, close }).then(
    (result) => parentPort!.postMessage({ kind: 'found', id, result } satisfies FromLookUp),
    (error: Error) => parentPort!.postMessage({ kind: 'failed', id, error: error.message } satisfies FromLookUp),
  );
});
