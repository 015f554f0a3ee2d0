import { join } from 'node:path';
import type { ListenerOptions, ServerOptions } from '../../config/index.ts';
import { loopId } from '../../metadata/index.ts';

/** Port offset of the second event loop from the node's ports, and the step for each additional loop. */
const PORTS_AFTER = 3_000;
const PORTS_STEP = 10;
/** Subfolder of the data folder, with one folder for each additional event loop. */
export const LOOPS_FOLDER = 'loops';
const LOOPBACK = '127.0.0.1';

/** Returns the port of an event loop. Loop 1 uses the configured port. */
export function portOf(port: number, loop: number): number {
  return port === 0 || loop === 1 ? port : port + PORTS_AFTER + (loop - 2) * PORTS_STEP;
}

/**
 * Returns the options of the first of `count` event loops. A standalone node listens for the other loops on `raftPort`.
 */
export function firstLoopOptions(options: ServerOptions, count: number, raftPort: number): ServerOptions {
  const { nodeId, kafka, raft, peers } = options;
  const own = { nodeId, host: LOOPBACK, raftPort, kafkaPort: kafka.port };
  return {
    ...options,
    raft: raft ?? { host: LOOPBACK, port: raftPort },
    peers: raft === null ? [own] : peers,
    loops: count,
  };
}

/**
 * Derives the options of event loop `loop` from those of the first. `raftPort` is used only on a standalone node; in a
 * cluster the Raft port is derived from the node's.
 */
export function furtherLoopOptions(first: ServerOptions, loop: number, raftPort: number): ServerOptions {
  const { kafka, advertised, listeners, raft, peers, dataDir, settings, mode } = first;
  const nodeId = loopId(first.nodeId, loop);
  const own = peers.find((peer) => peer.nodeId === first.nodeId)!;
  const port = mode === 'standalone' ? raftPort : portOf(raft!.port, loop);
  const known = mode === 'standalone' ? raftPort : portOf(own.raftPort, loop);
  const kafkaPort = portOf(kafka.port, loop);
  const folder = join(dataDir, LOOPS_FOLDER, String(loop));
  const walFolder = loopWalFolder(first, loop);
  const cacheFolder = settings.get('remote.cache.dir');
  return {
    ...first,
    mode: 'cluster',
    nodeId,
    owner: first.nodeId,
    kafka: { ...kafka, port: kafkaPort },
    advertised: shifted(advertised, loop),
    listeners: listeners.map((listener) => shiftedListener(listener, loop)),
    dataDir: folder,
    nodeDataDir: dataDir,
    metricsPort: null,
    searchPort: null,
    postgresPort: null,
    raft: { host: raft!.host, port },
    peers: [...peers, { ...own, nodeId, raftPort: known, kafkaPort }],
    bootstrap: false,
    settings: new Map([
      ...settings,
      ['node.id', String(nodeId)],
      ['broker.id', String(nodeId)],
      ['data.dir', folder],
      ['link.credentials.dir', settings.get('link.credentials.dir') || join(dataDir, 'link-credentials')],
      ...(walFolder ? [['wal.dir', walFolder] as const] : []),
      ...(cacheFolder ? [['remote.cache.dir', join(cacheFolder, String(loop))] as const] : []),
    ]),
    warnings: [],
  };
}

/** Returns the folder for the write-ahead log of an additional event loop; undefined without `wal.dir`. */
export function loopWalFolder({ settings }: ServerOptions, loop: number): string | undefined {
  const walDir = settings.get('wal.dir');
  return walDir ? join(walDir, LOOPS_FOLDER, String(loop)) : undefined;
}

function shifted(
  { host, port }: ServerOptions['advertised'],
  loop: number,
): { readonly host: string; readonly port: number | null } {
  return { host, port: port === null ? null : portOf(port, loop) };
}

function shiftedListener(listener: ListenerOptions, loop: number): ListenerOptions {
  const { address, advertised } = listener;
  return {
    ...listener,
    address: { ...address, port: portOf(address.port, loop) },
    advertised: shifted(advertised, loop),
  };
}
