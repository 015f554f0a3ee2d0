import {
  type Clock,
  type MetricFamily,
  roughly,
  type Symptom,
  type SymptomKind,
  succeedsWithin,
  type Timer,
} from '../../base/index.ts';
import type { RequestMetrics } from '../../broker/index.ts';
import type { ClusterNode, MajorityClock } from '../../cluster/index.ts';
import { ApiKey } from '../../protocol/index.ts';
import type { ReplicaManager } from '../../replication/index.ts';
import type { Transport } from '../../transport/index.ts';
import { clockSymptom, connectionSymptom } from './peer-symptoms.ts';
import { RefusedWrites } from './refused-writes.ts';

/** A scrape or a status waits this long for the clocks of the other nodes. */
const CLOCK_TIMEOUT_MS = 500;
/** As in the alert CertificateExpires. */
const CERTIFICATE_MS_MIN = 14 * 86_400_000;
const REFUSALS_EVERY_MS = 250;

interface Sources extends Pick<ClusterNode, 'metadata' | 'calls' | 'settings'> {
  readonly nodeId: number;
  readonly clock: Clock;
  readonly time: MajorityClock;
  /** Undefined on a standalone node. */
  readonly transport: Transport | undefined;
  readonly replicas: Pick<ReplicaManager, 'findings'>;
  readonly requests: RequestMetrics;
  /** See Tiering. */
  readonly storeFailure: () => string | undefined;
}

/** What is wrong with this event loop. The status of the cluster and the alerts both get it from here. */
export class NodeSymptoms {
  readonly #sources: Sources;
  readonly #refused = new RefusedWrites();
  #timer: Timer | undefined;

  constructor(sources: Sources) {
    const { calls } = sources;
    this.#sources = sources;
    this.#countRefusals();
    calls.serve('cluster.symptoms', async (): Promise<Symptom[]> => {
      await this.refresh();
      const own = this.#own().flatMap(([kind, detail]) => (detail === undefined ? [] : [{ kind, detail, peerId: -1 }]));
      return [...own, ...this.#peers().flatMap((peer) => this.#ofPeer(peer) ?? [])];
    });
  }

  close(): void {
    this.#timer?.cancel();
  }

  /** Compares the clock with those of the voters. That is done on demand, so an idle cluster sends nothing. */
  async refresh(): Promise<void> {
    const { clock, settings } = this.#sources;
    await succeedsWithin(clock, CLOCK_TIMEOUT_MS, settings.compareClocks(Number.POSITIVE_INFINITY));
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
    const { replicas, time, metadata } = this.#sources;
    const found = (kind: SymptomKind) => [kind, replicas.findings.find(({ cause }) => cause === kind)?.detail] as const;
    // The event loops of a node share its clock.
    const nodes = this.#peers().filter((peer) => metadata.state.ownerOf(peer) === peer);
    return [
      found('slow-disk'),
      found('pauses'),
      found('stalled-commits'),
      ['wrong-clock', clockSymptom(time.leadsMs(nodes))],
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
    const { transport, clock, metadata } = this.#sources;
    const symptom = connectionSymptom(transport!.peer(peer), clock.monotonicMs());
    return symptom && { ...symptom, peerId: metadata.state.ownerOf(peer) };
  }

  #countRefusals(): void {
    const { clock, requests } = this.#sources;
    this.#refused.add(clock.monotonicMs(), requests.apis.get(ApiKey.Produce)!.errorsByCode);
    this.#timer = clock.setTimer(REFUSALS_EVERY_MS, () => this.#countRefusals());
  }
}
