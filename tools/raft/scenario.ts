import {
  type MembershipConfig,
  MessageType,
  type ProposeResult,
  protocolRules,
  type RaftNode,
  type Snapshot,
} from '../../src/raft/index.ts';
import {
  type Argument,
  type Command,
  firstValueOf,
  nodeIds,
  parseCommand,
  parseConfChange,
  valuesOf,
} from './commands.ts';
import { parcelTypeName } from './describe.ts';
import { MemoryStorage } from './memory-storage.ts';
import { type Parcel, ScenarioNode, type ScenarioOptions } from './scenario-node.ts';

const ELECTION_TICKS = 3;
const HEARTBEAT_TICKS = 1;
const ROUNDS_MAX = 10_000;

/**
 * A few nodes and the messages between them, controlled by the commands of etcd/raft's interaction scripts. Nothing
 * happens by itself: a message waits until it is delivered or dropped, a Ready until it is processed.
 */
export class Scenario {
  readonly nodes: ScenarioNode[] = [];
  parcels: Parcel[] = [];
  /** Result of the last proposal. */
  lastProposal: ProposeResult | undefined;
  /** etcd's pre-vote is optional; in scripts without it, `campaign` skips this core's. */
  #usesPreVote = false;

  /**
   * Runs one command, and then those in its input, one per line. Throws if one is unknown or malformed. A request that
   * the core refuses is not an error; the state shows it.
   */
  run(command: Command): void {
    this.#runOne(command);
    if (command.cmd === 'propose-conf-change' || command.input === undefined) return;
    for (const line of command.input.split('\n')) if (line.trim() !== '') this.#runOne(parseCommand(line));
  }

  #runOne(command: Command): void {
    const { cmd, args } = command;
    const [first, second] = nodeIds(args);
    switch (cmd) {
      case 'add-nodes':
        this.#addNodes(args);
        break;
      case 'campaign':
        if (this.#usesPreVote) this.at(first).node.campaign();
        else skipPreVote(this.at(first).node);
        break;
      case 'propose':
        this.lastProposal = this.at(first).propose(Buffer.from(args[1]?.key ?? ''));
        break;
      case 'propose-conf-change': {
        const transition = firstValueOf(args, 'transition') ?? 'auto';
        const change = parseConfChange(command.input ?? '', transition, firstValueOf(args, 'v1') === 'true');
        this.lastProposal = this.at(first).propose(change);
        break;
      }
      case 'transfer-leadership':
        this.at(Number(firstValueOf(args, 'from'))).node.transferLeader(Number(firstValueOf(args, 'to')));
        break;
      case 'forget-leader':
        this.at(first).node.forgetLeader();
        break;
      case 'report-unreachable':
        this.at(first).node.reportUnreachable(second ?? 0);
        break;
      case 'compact':
        this.at(first).storage.compact(second ?? 0);
        break;
      case 'send-snapshot':
        this.#sendSnapshot(first, second);
        break;
      case 'tick-election':
        for (let i = 0; i < ELECTION_TICKS; i++) this.at(first).node.tick();
        break;
      case 'tick-heartbeat':
        for (let i = 0; i < HEARTBEAT_TICKS; i++) this.at(first).node.tick();
        break;
      case 'set-randomized-election-timeout':
        this.at(first).node.core.randomizedElectionTicks = Number(firstValueOf(args, 'timeout'));
        break;
      case 'process-ready':
        for (const id of nodeIds(args)) this.parcels.push(...this.at(id).processReady());
        break;
      case 'process-append-thread':
        for (const id of nodeIds(args)) this.parcels.push(...this.at(id).processAppend());
        break;
      case 'process-apply-thread':
        for (const id of nodeIds(args)) this.parcels.push(...this.at(id).processApply());
        break;
      case 'deliver-msgs':
        this.#deliverMessages(args);
        break;
      case 'stabilize':
        this.#stabilize(nodeIds(args));
        break;
      case 'log-level':
      case 'raft-log':
      case 'raft-state':
      case 'status':
      case '_breakpoint':
        break;
      default:
        throw new Error(`unknown command ${cmd}`);
    }
    for (const each of this.nodes) each.endBatch();
  }

  /** Returns the node with this id; throws if there is none. */
  at(id: number | undefined): ScenarioNode {
    const node = this.nodes[(id ?? 0) - 1];
    if (node === undefined) throw new Error(`there is no node ${id}`);
    return node;
  }

  #addNodes(args: readonly Argument[]): void {
    this.#usesPreVote = firstValueOf(args, 'prevote') === 'true';
    const membership: MembershipConfig = {
      voters: valuesOf(args, 'voters').map(Number),
      votersOutgoing: [],
      learners: valuesOf(args, 'learners').map(Number),
      learnersNext: [],
      autoLeave: false,
    };
    const index = Number(firstValueOf(args, 'index') ?? 0);
    const data = Buffer.from(firstValueOf(args, 'content') ?? '');
    const isBootstrapped = index > 0 || membership.voters.length > 0 || membership.learners.length > 0;
    if (isBootstrapped && index <= 1) throw new Error('index must be greater than 1');
    const start: Snapshot = { index, term: isBootstrapped ? 1 : 0, membership, data };
    for (let added = Number(args[0]?.key); added > 0; added--) {
      const storage = new MemoryStorage();
      if (isBootstrapped) storage.install(start);
      this.nodes.push(new ScenarioNode({ ...optionsOf(args), id: this.nodes.length + 1 }, storage, start));
    }
  }

  #sendSnapshot(from: number | undefined, to: number | undefined): void {
    const { node, newestSnapshot } = this.at(from);
    const message = {
      type: MessageType.Snapshot,
      from: node.id,
      to: to ?? 0,
      term: node.term,
      snapshot: newestSnapshot,
    } as const;
    this.parcels.push({ kind: 'message', to: message.to, message });
  }

  #deliverMessages(args: readonly Argument[]): void {
    const type = firstValueOf(args, 'type');
    for (const id of nodeIds(args)) this.#deliverTo(id, type, false);
    for (const id of valuesOf(args, 'drop')) this.#deliverTo(Number(id), type, true);
  }

  /** Delivers or drops everything currently in transit to a node. Returns whether there was anything. */
  #deliverTo(id: number, type: string | undefined, drop: boolean): boolean {
    const isMeant = (parcel: Parcel): boolean => {
      if (parcel.to !== id || (drop && isLocal(parcel))) return false;
      return type === undefined || parcelTypeName(parcel) === type;
    };
    const meant = this.parcels.filter(isMeant);
    this.parcels = this.parcels.filter((parcel) => !isMeant(parcel));
    if (!drop) for (const parcel of meant) this.at(id).deliver(parcel);
    return meant.length > 0;
  }

  /** Continues until the nodes (all, if none is named) have no work and no messages left. */
  #stabilize(ids: readonly number[]): void {
    const nodes = ids.length === 0 ? this.nodes : ids.map((id) => this.at(id));
    for (let round = 0; round < ROUNDS_MAX; round++) {
      let busy = false;
      for (const each of nodes) {
        if (!each.hasReady) continue;
        this.parcels.push(...each.processReady());
        busy = true;
      }
      for (const each of nodes) busy = this.#deliverTo(each.id, undefined, false) || busy;
      for (const each of nodes) {
        for (; each.appendWork.length > 0; busy = true) this.parcels.push(...each.processAppend());
      }
      for (const each of nodes) {
        for (; each.applyWork.length > 0; busy = true) this.parcels.push(...each.processApply());
      }
      if (!busy) return;
    }
    throw new Error(`the nodes did not come to rest in ${ROUNDS_MAX} rounds`);
  }
}

/** Starts an election at once, as in a leadership transfer. A candidate first loses the one that it is in. */
export function skipPreVote(node: RaftNode): void {
  const { id, term, membership } = node;
  const refusal = { type: MessageType.VoteResponse, to: id, term, reject: true, commit: 0, commitTerm: 0 } as const;
  for (const from of membership.voters) if (node.role === 'candidate' && from !== id) node.step({ ...refusal, from });
  node.step({ type: MessageType.TimeoutNow, from: id, to: id, term });
}

/** Whether a node sent this to itself; a network cannot lose it. */
function isLocal(parcel: Parcel): boolean {
  return parcel.kind === 'message' ? parcel.message.from === parcel.to : parcel.kind === 'applied';
}

/** The defaults are those of etcd's scripts: no size limits. */
export function optionsOf(args: readonly Argument[]): Omit<ScenarioOptions, 'id'> {
  const flag = (key: string): boolean => firstValueOf(args, key) === 'true';
  return {
    electionTicks: ELECTION_TICKS,
    heartbeatTicks: HEARTBEAT_TICKS,
    // The longest timeout, so that `tick-election` only starts an election if the script sets another one.
    random: () => 0.99,
    checkQuorum: flag('checkquorum'),
    stepDownOnRemoval: flag('step-down-on-removal'),
    queuesWork: flag('async-storage-writes'),
    disableConfChangeValidation: flag('disable-conf-change-validation'),
    inflightMessagesMax: Number(firstValueOf(args, 'inflight') ?? Number.MAX_SAFE_INTEGER),
    applyBytesMax: Number(firstValueOf(args, 'max-committed-size-per-ready') ?? Number.MAX_SAFE_INTEGER),
    persistCommitAlone: true,
    appendBytesMax: Number(firstValueOf(args, 'max-size-per-message') ?? Number.MAX_SAFE_INTEGER),
    inflightBytesMax: Number.MAX_SAFE_INTEGER,
    uncommittedBytesMax: Number.MAX_SAFE_INTEGER,
    rules: {
      // etcd sends vote requests immediately; this core waits until its own term and log are durable.
      waitsForStorage: (type) => type !== MessageType.Vote && protocolRules.waitsForStorage(type),
      // In etcd, rejections do not include the commit index.
      provesCommitted: () => false,
    },
  };
}
