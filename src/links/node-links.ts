import { IntervalTask } from '../base/index.ts';
import { IamTokens } from '../client/index.ts';
import type { LinkedResult } from '../coordinator/index.ts';
import { metadataApi } from '../protocol/generated/metadata.ts';
import { LinkAdmin } from './admin.ts';
import { MirrorFetcher } from './mirror/mirror-fetcher.ts';
import { Promoter } from './promotion.ts';
import { reasonOf } from './reason.ts';
import { openSource } from './source/open-source.ts';
import { NOT_SYNCED } from './source/scope.ts';
import { type LinkCall, linkStatus, type NodeStatus, type Probe } from './status.ts';
import { LinkStore } from './store.ts';
import { startSync } from './sync/link-sync.ts';
import { NodeGates } from './sync/node-gates.ts';
import type { Link, LinkServices, LinkSync, LinkTotals, SourceAddress } from './types.ts';

/** Reconcile interval for changes outside the metadata, such as an opened replica. Metadata changes apply at once. */
const INTERVAL_MS = 250;

/** The tasks of a link on the node of the controller. */
interface Control {
  readonly createdMs: number;
  readonly sync: LinkSync;
  readonly promoter: Promoter;
}

/**
 * Runs the links of the cluster on this node: a fetcher for each, and on the controller the sync and the promotions.
 */
export class NodeLinks {
  readonly admin: LinkAdmin;
  readonly #services: LinkServices;
  readonly #store: LinkStore;
  readonly #gates: NodeGates;
  readonly #copiers = new Map<string, MirrorFetcher>();
  readonly #controls = new Map<string, Control>();
  #task: IntervalTask | undefined;
  #stopListening = (): void => {};

  constructor(given: LinkServices) {
    const services = { ...given, iamTokens: new IamTokens() };
    this.#services = services;
    this.#store = new LinkStore(services);
    this.#gates = new NodeGates(services, this.#store);
    this.admin = new LinkAdmin(services, this.#store);
  }

  start(): void {
    const { clock, metadata } = this.#services;
    const intervalMs = (): number => (this.#copiers.size > 0 ? INTERVAL_MS : Number.MAX_SAFE_INTEGER);
    const task = new IntervalTask({ clock, intervalMs, run: async () => this.#reconcile() });
    this.#task = task;
    this.#services.groups.joinGate = this.#gates;
    this.#stopListening = metadata.onChange(() => task.hurry());
  }

  async close(): Promise<void> {
    this.#stopListening();
    this.#services.groups.joinGate = undefined;
    this.#gates.prune(true);
    await this.#task?.close();
    for (const copier of this.#copiers.values()) copier.close();
    await Promise.all(Array.from(this.#controls.keys(), (name) => this.#endControl(name)));
  }

  *totals(): Iterable<readonly [string, LinkTotals]> {
    for (const [name, copier] of this.#copiers) yield [name, copier.totals()];
  }

  async answer(call: LinkCall): Promise<Probe | NodeStatus | LinkedResult> {
    const { groups, metadata, nodeId } = this.#services;
    if (call.kind === 'offsets' && call.stale !== undefined) return groups.dropLinkedOffsets(call.group, call.stale);
    if (call.kind === 'offsets') return groups.commitLinkedOffsets(call.group, call.offsets);
    if (call.kind === 'probe') return this.#probe(call.source);
    const held = await this.#gates.problems(call.link);
    const control = this.#controls.get(call.link);
    const synced = control?.sync.problems ?? (metadata.controllerId === nodeId ? [NOT_SYNCED] : []);
    return {
      partitions: (call.includePartitions ? this.#copiers.get(call.link)?.reports() : undefined) ?? [],
      problems: [...synced, ...held],
      waitingFor: control?.promoter.waitingFor ?? null,
    };
  }

  async #probe(source: SourceAddress): Promise<Probe> {
    try {
      const client = openSource(source, this.#services);
      try {
        const { clusterId } = await (await client.anyBroker()).ask(metadataApi, { topics: [] });
        return { clusterId: clusterId ?? '' };
      } finally {
        client.close();
      }
    } catch (error) {
      return { failure: reasonOf(error) };
    }
  }

  #reconcile(): void {
    const { metadata, nodeId } = this.#services;
    const links = new Map(this.#store.links().map((link) => [link.name, link]));
    this.#gates.prune();
    const isController = metadata.controllerId === nodeId;
    for (const [name, copier] of this.#copiers) {
      if (links.has(name)) continue;
      copier.close();
      this.#copiers.delete(name);
    }
    for (const [name, { createdMs }] of this.#controls)
      if (!isController || links.get(name)?.createdMs !== createdMs) void this.#endControl(name);
    for (const [name, link] of links) {
      const copier = this.#copiers.getOrInsertComputed(
        name,
        () => new MirrorFetcher(this.#services, link, () => this.#laneCount()),
      );
      copier.follow(link, this.#store.topics(link));
      if (isController && !this.#controls.has(name)) this.#controls.set(name, this.#startControl(link));
    }
  }

  #laneCount(): number {
    return [...this.#copiers.values()].reduce((sum, copier) => sum + copier.laneCount, 0);
  }

  #startControl(first: Link): Control {
    const [services, store] = [this.#services, this.#store];
    let link = first;
    const context = {
      services,
      store,
      get link(): Link {
        link = store.link(link.name) ?? link;
        return link;
      },
      describe: async () => (await linkStatus(services, link.name, store.topics(context.link))).topics,
    };
    const sync = startSync(context);
    return { createdMs: first.createdMs, sync, promoter: new Promoter(context, sync) };
  }

  #endControl(name: string): Promise<void> {
    const { sync, promoter } = this.#controls.get(name)!;
    this.#controls.delete(name);
    promoter.close();
    return sync.close();
  }
}
