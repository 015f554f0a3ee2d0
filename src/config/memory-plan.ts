import { ServerConfig } from './live.ts';
import { brokerSchema } from './schema/index.ts';
import type { LiveConfig, Overrides } from './types.ts';

const MIB = 2 ** 20;
/** From this limit on, buffers and heaps have their full sizes. */
const FULL_BYTES = 2048 * MIB;
const SCALE_MIN = 1 / 8;
/** What a process takes before it holds any records: an event loop, the web process or a query. */
const PROCESS_BYTES = 128 * MIB;
/** The part of the web process's heap that is left for everything but the aggregations of a search. */
const HEAP_RESERVE_MEGABYTES = 64;
/** A search's aggregations are in that heap up to four times: threads report them repeatedly, and they are merged. */
const AGGREGATION_COPIES = 4;
const SQL_BYTES_MIN = 64 * MIB;
/** A thread of a scan or a query needs this much of the limit, since a container often sees all cores of its host. */
const THREAD_BYTES = 512 * MIB;
/** A thread for compression needs this much of the limit, since it may hold a batch of 128 MiB twice. */
const CODEC_THREAD_BYTES = 1024 * MIB;
const CODEC_THREADS_MAX = 4;

/** How a node's processes divide a memory limit. See docs/sizing.md. */
export interface MemoryPlan {
  /** Defaults of settings. */
  readonly settings: Readonly<Record<string, number>>;
  /** The factor, at most 1, for limits that have no setting. */
  readonly scale: number;
  /** Free buffers that each event loop keeps. */
  readonly poolBytes: number;
  /** Buffers for reads from segments, which each event loop keeps once a consumer has fallen behind. */
  readonly readBuffersBytes: number;
  /** JavaScript heap of the web process, of its children and of each worker thread. */
  readonly heapMegabytes: number;
  /** For the buckets of one search. */
  readonly aggregationBytesMax: number;
  /** For scans, and for each query. */
  readonly threadsMax: number;
}

interface Resolved {
  readonly settings: Overrides;
  readonly warnings: readonly string[];
}

const builtIn = (name: string): number => Number(brokerSchema.get(name)!.defaultValue);

/** Divides `memory.limit.bytes`. */
export function memoryPlan(config: Pick<LiveConfig, 'number'>): MemoryPlan {
  const limitBytes = limitOf(config);
  const cores = config.number('cores');
  const scale = Math.min(1, Math.max(SCALE_MIN, (limitBytes - (cores - 1) * PROCESS_BYTES) / FULL_BYTES));
  const loopScale = scale < 1 ? Math.max(SCALE_MIN, scale / cores) : 1;
  const scaled = (name: string, factor = scale): number => Math.floor((builtIn(name) * factor) / MIB) * MIB;
  const requestBytes = scaled('queued.max.request.bytes', loopScale);
  const sqlBytes = scaled('sql.memory.bytes', Math.min(scale, limitBytes / (2 * FULL_BYTES)));
  const heapMegabytes = Math.max(128, Math.floor(512 * scale));
  return {
    settings: {
      'memory.tail.bytes': scaled('memory.tail.bytes'),
      'queued.max.request.bytes': requestBytes,
      // The memory for requests is never less than this.
      'socket.request.max.bytes': Math.min(
        builtIn('socket.request.max.bytes'),
        Math.max(requestBytes, config.number('message.max.bytes') + MIB),
      ),
      'log.cleaner.dedupe.buffer.size': scaled('log.cleaner.dedupe.buffer.size'),
      'remote.cache.memory.bytes': scaled('remote.cache.memory.bytes'),
      'sql.memory.bytes': Math.max(SQL_BYTES_MIN, sqlBytes),
      'sql.queries.max': scale < 1 ? 1 : builtIn('sql.queries.max'),
    },
    scale,
    poolBytes: Math.floor(64 * loopScale) * MIB,
    readBuffersBytes: Math.floor(32 * loopScale) * MIB,
    heapMegabytes,
    aggregationBytesMax: Math.floor((heapMegabytes - HEAP_RESERVE_MEGABYTES) / AGGREGATION_COPIES) * MIB,
    threadsMax: limitBytes < 2 * FULL_BYTES ? Math.max(1, Math.floor(limitBytes / THREAD_BYTES)) : Infinity,
  };
}

/** The threads for compression of each event loop: at least one, and more if there are processors and memory for them. */
export function codecThreadsMax(config: Pick<LiveConfig, 'number'>, processors: number): number {
  const cores = config.number('cores');
  const ofNode = Math.min(processors - cores, limitOf(config) / CODEC_THREAD_BYTES);
  return Math.max(1, Math.min(CODEC_THREADS_MAX, Math.floor(ofNode / cores)));
}

/** Adds the defaults that the memory limit lowers, and a warning if the given settings do not fit into it. */
export function withMemoryDefaults(options: Resolved): Resolved {
  const settings = new Map(options.settings);
  const raised: string[] = [];
  for (const [name, value] of Object.entries(memoryPlan(new ServerConfig(options.settings)).settings)) {
    const given = settings.get(name);
    if (!given && value !== builtIn(name)) settings.set(name, String(value));
    else if (Number(given) > value || Number(given) < 0) raised.push(name);
  }
  const config = new ServerConfig(settings);
  if (config.number('cores') > 1) raised.push('cores');
  const [needed, limit] = [neededBytes(config), limitOf(config)];
  if (raised.length === 0 || needed <= limit) return { settings, warnings: options.warnings };
  const amount = needed === Infinity ? 'any amount' : `${Math.round(needed / MIB)} MiB`;
  const warning = `The settings let this node take ${amount} of memory, but its limit is ${Math.round(limit / MIB)} MiB (memory.limit.bytes). Lower ${raised.join(' or ')}, or raise the container's limit.`;
  return { settings, warnings: [...options.warnings, warning] };
}

function limitOf(config: Pick<LiveConfig, 'number'>): number {
  const bytes = config.number('memory.limit.bytes');
  return bytes > 0 ? bytes : Infinity;
}

/** The event loops with full buffers, and the queries. */
function neededBytes(config: LiveConfig): number {
  const queued = config.number('queued.max.request.bytes');
  const requests = queued < 0 ? Infinity : Math.max(queued, config.number('socket.request.max.bytes'));
  return (
    config.number('cores') * (PROCESS_BYTES + requests + memoryPlan(config).poolBytes) +
    // The tail, as much again that is received from leaders, and an eighth for indexes.
    config.number('memory.tail.bytes') * (2 + 1 / 8) +
    config.number('log.cleaner.dedupe.buffer.size') +
    config.number('remote.cache.memory.bytes') +
    config.number('sql.queries.max') * (PROCESS_BYTES + config.number('sql.memory.bytes'))
  );
}
