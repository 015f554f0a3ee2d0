import type { FirstJoin, FirstRead, JoinGate } from '../../coordinator/index.ts';
import type { LinkStore } from '../store.ts';
import type { Link, LinkProblem, LinkServices } from '../types.ts';
import { GroupGate } from './group-gate.ts';
import { Sides } from './sides.ts';

/** The gates of all links, for the groups that this node coordinates. A gate is made by the first join that it sees. */
export class NodeGates implements JoinGate {
  readonly #services: LinkServices;
  readonly #store: LinkStore;
  readonly #gates = new Map<string, { readonly createdMs: number; readonly gate: GroupGate }>();

  constructor(services: LinkServices, store: LinkStore) {
    this.#services = services;
    this.#store = store;
  }

  concerns(join: FirstJoin): boolean {
    return this.#store.links().some((link) => this.#gateOf(link).concerns(join));
  }

  async hold(join: FirstJoin): Promise<string | undefined> {
    const gates = this.#store.links().map((link) => this.#gateOf(link));
    const reasons = await Promise.all(gates.filter((gate) => gate.concerns(join)).map((gate) => gate.hold(join)));
    return reasons.find((reason) => reason !== undefined);
  }

  holdRead(read: FirstRead): Promise<string | undefined> | undefined {
    const holds = this.#store.links().flatMap((link) => this.#gateOf(link).holdRead(read) ?? []);
    if (holds.length === 0) return undefined;
    return Promise.all(holds).then((reasons) => reasons.find((reason) => reason !== undefined));
  }

  async problems(link: string): Promise<LinkProblem[]> {
    return this.#gates.get(link)?.gate.held() ?? [];
  }

  /** Closes the gates of deleted links; all with `isClosing`. */
  prune(isClosing = false): void {
    for (const [name, { createdMs, gate }] of this.#gates) {
      if (!isClosing && this.#store.link(name)?.createdMs === createdMs) continue;
      gate.close();
      this.#gates.delete(name);
    }
  }

  #gateOf(link: Link): GroupGate {
    const { name, createdMs } = link;
    if (this.#gates.get(name)?.createdMs !== createdMs) {
      this.prune();
      this.#gates.set(name, { createdMs, gate: new GroupGate(new Sides(this.#services, this.#store, link)) });
    }
    return this.#gates.get(name)!.gate;
  }
}
