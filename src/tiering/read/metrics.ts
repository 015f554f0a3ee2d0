import type { MetricFamily, MetricSample } from '../../base/index.ts';

/** The kinds of cache: manifests, indexes of segments, and records in memory or on disk. */
export type CacheKind = 'manifest' | 'index' | 'memory' | 'disk';

const KINDS: readonly CacheKind[] = ['manifest', 'index', 'memory', 'disk'];

/** Counts for one topic. */
export interface TopicReads {
  /** Reads of records that this node does not have, their bytes, and how many failed. */
  requests: number;
  bytes: number;
  errors: number;
}

/** Counters of a node's reads from the object store. */
export class RemoteReadMetrics {
  readonly hits: Record<CacheKind, number> = { manifest: 0, index: 0, memory: 0, disk: 0 };
  readonly misses: Record<CacheKind, number> = { manifest: 0, index: 0, memory: 0, disk: 0 };
  /** Requests for bytes of objects, with what was read ahead. The store itself counts repeated requests too. */
  requests = 0;
  requestedBytes = 0;
  aheadBytes = 0;
  /** Read ahead, and evicted before anybody asked for it. */
  wastedBytes = 0;
  /** Objects, or parts of them, that had other bytes than expected. */
  damaged = 0;
  /** Reads that wait for the object store now, and those that returned nothing because it was too slow. */
  waiting = 0;
  tooSlow = 0;
  readonly #topics = new Map<string, TopicReads>();

  topic(name: string): TopicReads {
    const reads = this.#topics.getOrInsertComputed(name, () => ({ requests: 0, bytes: 0, errors: 0 }));
    return reads;
  }

  /** `state`: values that are read when they are collected. */
  families(state: {
    readonly queuedRequests: () => number;
    /** Sizes of the caches: manifests and indexes, records in memory, and on disk. */
    readonly indexBytes: () => number;
    readonly memoryBytes: () => number;
    readonly diskBytes: () => number;
  }): MetricFamily[] {
    const perTopic = (name: string, help: string, value: (reads: TopicReads) => number): MetricFamily => ({
      name: `chronik_remote_fetch_${name}_total`,
      help,
      type: 'counter',
      collect: () => [...this.#topics].map(([topic, reads]) => ({ labels: { topic }, value: value(reads) })),
    });
    const byKind = (value: (kind: CacheKind) => number): MetricSample[] =>
      KINDS.map((cache) => ({ labels: { cache }, value: value(cache) }));
    const plain = (type: 'counter' | 'gauge', name: string, help: string, value: () => number): MetricFamily => ({
      name: `chronik_remote_${name}`,
      help,
      type,
      collect: () => [{ labels: {}, value: value() }],
    });
    return [
      perTopic('bytes', 'Record bytes that were read from tiered storage for clients.', ({ bytes }) => bytes),
      perTopic('requests', 'Reads of records that are only in tiered storage.', ({ requests }) => requests),
      perTopic('errors', 'Reads from tiered storage that failed.', ({ errors }) => errors),
      {
        name: 'chronik_remote_cache_hits_total',
        help: 'Manifests, indexes and pieces of segments that were found in a cache.',
        type: 'counter',
        collect: () => byKind((kind) => this.hits[kind]),
      },
      {
        name: 'chronik_remote_cache_misses_total',
        help: 'Manifests, indexes and pieces of segments that were not in the cache.',
        type: 'counter',
        collect: () => byKind((kind) => this.misses[kind]),
      },
      {
        name: 'chronik_remote_cache_bytes',
        help: 'Size of the caches for tiered storage.',
        type: 'gauge',
        collect: () => [
          { labels: { cache: 'index' }, value: state.indexBytes() },
          { labels: { cache: 'memory' }, value: state.memoryBytes() },
          { labels: { cache: 'disk' }, value: state.diskBytes() },
        ],
      },
      plain('gauge', 'log_reader_task_queue_size', 'Requests that wait for their turn.', state.queuedRequests),
      plain('gauge', 'reads_waiting', 'Reads that wait for the object store.', () => this.waiting),
      plain('counter', 'reads_delayed_total', 'Reads that returned nothing yet: the store was too slow.', () => {
        return this.tooSlow;
      }),
      plain('counter', 'download_requests_total', 'Requests for parts of objects.', () => this.requests),
      plain('counter', 'download_bytes_total', 'Bytes of objects that were downloaded.', () => this.requestedBytes),
      plain('counter', 'read_ahead_bytes_total', 'Bytes that were read ahead.', () => this.aheadBytes),
      plain('counter', 'read_ahead_wasted_bytes_total', 'Bytes read ahead that nobody asked for.', () => {
        return this.wastedBytes;
      }),
      plain('counter', 'damaged_reads_total', 'Parts of objects with other bytes than expected.', () => this.damaged),
    ];
  }
}
