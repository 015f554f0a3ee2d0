import {
  type Clock,
  type MetricFamily,
  roughly,
  type Symptom,
  type SymptomKind,
  type Timer,
} from '../../base/index.ts';
import type { RequestMetrics } from '../../broker/index.ts';
import type { ClusterNode } from '../../cluster/index.ts';
import type { LogManager } from '../../log/index.ts';
import type { Metadata } from '../../metadata/index.ts';
import { ApiKey } from '../../protocol/index.ts';
import type { ReplicaManager } from '../../replication/index.ts';
import { RpcError, type Transport } from '../../transport/index.ts';
import { compareClock } from './clock-check.ts';
import { PeerWatch } from './peer-watch.ts';
import { RefusedWrites } from './refused-writes.ts';
import { SAMPLE_MS, type StallSample, Stalls } from './stalls.ts';

/** A scrape or a status waits this long for the clocks of the other nodes. */
const CLOCK_TIMEOUT_MS = 500;
/** As in the alert CertificateExpires. */
const CERTIFICATE_MS_MIN = 14 * 86_400_000;
/** The reason for which the node has given up leading is shown this long, since giving up may hide it. */
const UNFIT_MS = 20_000;

interface Sources {
  readonly nodeId: number;
  readonly clock: Clock;
  readonly metadata: Metadata;
  readonly calls: ClusterNode['calls'];
  /** Undefined on a standalone node. */
  readonly transport: Transport | undefined;
  readonly logs: Pick<LogManager, 'metrics' | 'awaitedCommit'>;
  readonly replicas: Pick<ReplicaManager, 'trouble'>;
  readonly requests: RequestMetrics;
  /** See Tiering. */
  readonly storeFailure: () => string | undefined;
}

/** What is wrong with this event loop. The status of the cluster and the alerts both get it from here. */
export class NodeSymptoms {
  readonly #sources: Sources;
  readonly #stalls: Stalls;
  readonly #refused = new RefusedWrites();
  readonly #connections: PeerWatch | undefined;
  /** When each reason not to lead was last seen. */
  readonly #unfitMs = new Map<ReplicaManager['trouble'], number>();
  #timer: Timer | undefined;
  #wrongClock: string | undefined;
  #comparing: Promise<void> | undefined;

  constructor(sources: Sources) {
    const { calls, clock, transport } = sources;
    this.#sources = sources;
    this.#stalls = new Stalls(this.#sample());
    this.#setTimer();
    this.#connections = transport && new PeerWatch(transport, clock);
    calls.serve('cluster.wall-clock', () => clock.wallMs());
    calls.serve('cluster.symptoms', async (): Promise<Symptom[]> => {
      await this.refresh();
      const own = this.#own().flatMap(([kind, detail]) => (detail === undefined ? [] : [{ kind, detail, peerId: -1 }]));
      return [...own, ...this.#peers().flatMap((peer) => this.#ofPeer(peer) ?? [])];
    });
  }

  close(): void {
    this.#timer?.cancel();
    this.#connections?.close();
  }

  /** Compares the clock with those of the other nodes. That is done on demand, so an idle cluster sends nothing. */
  refresh(): Promise<void> {
    this.#comparing ??= this.#compareClock().finally(() => {
      this.#comparing = undefined;
    });
    return this.#comparing;
  }

  families(): readonly MetricFamily[] {
    const { nodeId, metadata } = this.#sources;
    const ownerOf = (id: number): number => metadata.state.ownerOf(id);
    const node = { node_id: ownerOf(nodeId) };
    return [
      {
        name: 'chronik_node_symptom',
        help: '1 while this node has a trouble of this kind; chronik doctor gives the details.',
        type: 'gauge',
        collect: () =>
          this.#own().map(([kind, detail]) => ({ labels: { ...node, kind }, value: Number(detail !== undefined) })),
      },
      {
        name: 'chronik_peer_reachable',
        help: '1 while the connections of this node to another one work.',
        type: 'gauge',
        collect: () =>
          [...Map.groupBy(this.#peers(), ownerOf)].map(([peer, loops]) => ({
            labels: { ...node, peer_id: peer },
            value: Number(loops.every((loop) => this.#ofPeer(loop) === undefined)),
          })),
      },
    ];
  }

  #own(): readonly (readonly [SymptomKind, detail: string | undefined])[] {
    const sinceMs = this.#sources.clock.monotonicMs() - UNFIT_MS;
    const ifUnfit = (trouble: ReplicaManager['trouble'], detail: string): string | undefined =>
      (this.#unfitMs.get(trouble) ?? sinceMs) > sinceMs ? detail : undefined;
    return [
      ['slow-disk', this.#stalls.slowDisk ?? ifUnfit('disk', 'it hung for seconds')],
      ['pauses', this.#stalls.pauses ?? ifUnfit('pauses', 'too often to lead partitions')],
      ['stalled-commits', ifUnfit('commits', 'its records did not reach the other nodes')],
      ['wrong-clock', this.#wrongClock],
      ['store-fails', this.#sources.storeFailure()],
      ['refused-writes', this.#refused.detail],
      ['certificate-expires', this.#endingCertificate()],
    ];
  }

  #endingCertificate(): string | undefined {
    const { requests, clock } = this.#sources;
    const [first] = [...requests.certificateEndsMs].sort((a, b) => a[1] - b[1]);
    if (first === undefined) return undefined;
    const leftMs = first[1] - clock.wallMs();
    if (leftMs >= CERTIFICATE_MS_MIN) return undefined;
    return `for the listener ${first[0]} ${leftMs > 0 ? `expires in ${roughly(leftMs)}` : 'has expired'}`;
  }

  /** The event loops of the other nodes, except those that are being removed. */
  #peers(): number[] {
    const { nodeId, metadata, transport } = this.#sources;
    if (transport === undefined) return [];
    const { state } = metadata;
    return [...state.members.values()]
      .filter((member) => !member.draining && state.ownerOf(member.nodeId) !== state.ownerOf(nodeId))
      .map((member) => member.nodeId);
  }

  #ofPeer(peer: number): Symptom | undefined {
    const symptom = this.#connections?.symptomOf(peer);
    return symptom && { ...symptom, peerId: this.#sources.metadata.state.ownerOf(peer) };
  }

  /** The event loops of a node share its clock, so only the first ones take part. */
  async #compareClock(): Promise<void> {
    const { nodeId, metadata, calls, clock } = this.#sources;
    const isFirst = (id: number): boolean => metadata.state.ownerOf(id) === id;
    if (!isFirst(nodeId)) return;
    const peers = this.#peers().filter((peer) => isFirst(peer) && this.#ofPeer(peer) === undefined);
    this.#wrongClock = await compareClock(clock, peers, (peer) =>
      calls.call<null, number>(peer, 'cluster.wall-clock', null, CLOCK_TIMEOUT_MS).catch((error: unknown) => {
        if (error instanceof RpcError) return undefined;
        throw error;
      }),
    );
  }

  #setTimer(): void {
    const { clock, requests, replicas } = this.#sources;
    this.#timer = clock.setTimer(SAMPLE_MS, () => {
      const sample = this.#sample();
      this.#stalls.add(sample);
      this.#unfitMs.set(replicas.trouble, sample.nowMs);
      this.#refused.add(sample.nowMs, requests.apis.get(ApiKey.Produce)!.errorsByCode);
      this.#setTimer();
    });
  }

  #sample(): StallSample {
    const { clock, logs } = this.#sources;
    const { walSyncCount, walSyncSeconds, walBytes, segmentBytesWritten } = logs.metrics;
    const { user, system } = process.threadCpuUsage();
    return {
      nowMs: clock.monotonicMs(),
      cpuMs: (user + system) / 1_000,
      writes: walSyncCount,
      writeMs: walSyncSeconds.sum * 1_000,
      writtenBytes: walBytes + segmentBytesWritten,
      awaitedCommit: logs.awaitedCommit,
    };
  }
}
