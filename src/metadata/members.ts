import type { Uuid } from '../base/index.ts';
import type { NodeId, ReplicaId, ReplicaIds } from '../raft/index.ts';
import { without } from './assignment.ts';
import { readListeners } from './broker-endpoints.ts';
import { type EventLoop, ownerOf } from './event-loops.ts';
import type { MetadataEvent, NewMember } from './events.ts';
import { METADATA_TOPIC_ID } from './topic-names.ts';
import type { BrokerImage } from './types.ts';

/** A member of the cluster, as recorded in the metadata. */
export interface Member extends Omit<BrokerImage, 'listeners'>, EventLoop {
  /** The listeners as registered; '' if the release that registered the member did not have this field. */
  readonly listeners: string;
  /** '' and 0 on a standalone node. */
  readonly raftHost: string;
  readonly raftPort: number;
  /** '' if the release that registered it did not have this field. */
  readonly directoryId: Uuid;
  readonly incarnation: Uuid;
  readonly release: string;
  readonly featureLevelMin: number;
  readonly featureLevelMax: number;
  readonly fenced: boolean;
  readonly draining: boolean;
}

/** The members that the group of `__meta` should have. Empty if it keeps its initial ones. */
export interface MetadataMembers {
  readonly voters: readonly NodeId[];
  readonly learners: readonly NodeId[];
  /** Voters and learners that lost their data. They must leave the group before they join it again. */
  readonly lost: readonly NodeId[];
}

const NO_MEMBERS: MetadataMembers = { voters: [], learners: [], lost: [] };

/** The members, as a part of the metadata state. Pure; the maps that it returns are never changed. */
export class Members {
  #all: ReadonlyMap<NodeId, Member> = new Map();
  #serving: ReadonlyMap<NodeId, BrokerImage> = new Map();
  #fenced: ReadonlyMap<NodeId, BrokerImage> = new Map();
  #metadata = NO_MEMBERS;
  #replicaIds: ReplicaIds = {};

  get all(): ReadonlyMap<NodeId, Member> {
    return this.#all;
  }
  get serving(): ReadonlyMap<NodeId, BrokerImage> {
    return this.#serving;
  }
  get fenced(): ReadonlyMap<NodeId, BrokerImage> {
    return this.#fenced;
  }
  get metadata(): MetadataMembers {
    return this.#metadata;
  }
  get replicaIds(): ReplicaIds {
    return this.#replicaIds;
  }

  /** The node that a member belongs to: usually itself. */
  ownerOf(nodeId: NodeId): NodeId {
    return ownerOf(this.#all.get(nodeId) ?? { nodeId });
  }

  initialize(members: readonly NewMember[]): void {
    for (const member of members) this.#put({ ...newMember(member.nodeId), ...member, fenced: true });
  }

  register(event: Extract<MetadataEvent, { kind: 'broker-registered' }>): void {
    const { kind: _, ...told } = event;
    const known = this.#all.get(event.nodeId) ?? newMember(event.nodeId);
    this.#put({ ...known, fenced: false, ...told });
  }

  /** Returns false if there is no such member, or if it has this state already. */
  setFenced(nodeId: NodeId, fenced: boolean): boolean {
    const member = this.#all.get(nodeId);
    if (member === undefined || member.fenced === fenced) return false;
    this.#put({ ...member, fenced });
    return true;
  }

  setDraining(nodeId: NodeId, draining: boolean): void {
    const member = this.#all.get(nodeId);
    if (member !== undefined) this.#put({ ...member, draining });
  }

  replace(nodeId: NodeId, directoryId: Uuid): void {
    const member = this.#all.get(nodeId);
    if (member !== undefined) this.#put({ ...member, directoryId, fenced: true });
    this.loseMetadata(nodeId);
  }

  /** Marks the node's replica of `__meta` as lost, so that the group removes it. */
  loseMetadata(nodeId: NodeId): void {
    const { voters, learners, lost } = this.#metadata;
    const wasThere = voters.includes(nodeId) || learners.includes(nodeId);
    if (wasThere && !lost.includes(nodeId)) this.#metadata = { voters, learners, lost: [...lost, nodeId] };
  }

  remove(nodeId: NodeId): void {
    const all = new Map(this.#all);
    all.delete(nodeId);
    this.#set(all);
    const { voters, learners, lost } = this.#metadata;
    const gone = [nodeId];
    this.#metadata = {
      voters: without(voters, gone),
      learners: without(learners, gone),
      lost: without(lost, gone),
    };
  }

  setMetadata(voters: readonly NodeId[], learners: readonly NodeId[]): void {
    const lost = this.#metadata.lost.filter((node) => voters.includes(node) || learners.includes(node));
    this.#metadata = { voters, learners, lost };
  }

  setReplicaId(nodeId: NodeId, replicaId: ReplicaId): void {
    this.#replicaIds = { ...this.#replicaIds, [nodeId]: replicaId };
  }

  /** Returns the state as events. */
  *snapshot(): Iterable<MetadataEvent> {
    const { voters, learners, lost } = this.#metadata;
    if (voters.length > 0) yield { kind: 'metadata-members', voters, learners };
    for (const [node, replicaId] of Object.entries(this.#replicaIds)) {
      yield { kind: 'metadata-replica', nodeId: Number(node), replicaId };
    }
    for (const nodeId of lost) yield { kind: 'replica-damaged', id: METADATA_TOPIC_ID, partition: 0, nodeId };
    for (const { draining, listeners, ...member } of this.#all.values()) {
      yield { kind: 'broker-registered', ...member, ...(listeners === '' ? {} : { listeners }) };
      if (draining) yield { kind: 'broker-draining', nodeId: member.nodeId, draining };
    }
  }

  #put(member: Member): void {
    this.#set(new Map(this.#all).set(member.nodeId, member));
  }

  #set(all: ReadonlyMap<NodeId, Member>): void {
    this.#all = all;
    const images = (fenced: boolean): ReadonlyMap<NodeId, BrokerImage> =>
      new Map(
        [...all.values()]
          .filter((member) => member.fenced === fenced)
          .map(({ nodeId, host, port, rack, listeners }) => [
            nodeId,
            { nodeId, host, port, rack, ...(listeners === '' ? {} : { listeners: readListeners(listeners) }) },
          ]),
      );
    this.#serving = images(false);
    this.#fenced = images(true);
  }
}

function newMember(nodeId: NodeId): Member {
  return {
    nodeId,
    host: '',
    port: 0,
    rack: null,
    listeners: '',
    raftHost: '',
    raftPort: 0,
    directoryId: '',
    incarnation: '',
    release: '',
    featureLevelMin: 1,
    featureLevelMax: 1,
    fenced: false,
    draining: false,
  };
}
