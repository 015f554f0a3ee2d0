import type { MemberFacts } from '../api/index.ts';
import { nodesText, type Symptom, type SymptomKind } from '../base/index.ts';
import type { Problem } from './problem.ts';

const path = ['nodes'];

type Wording = (nodeId: number, detail: string) => Pick<Problem, 'text' | 'advice' | 'risk'>;

/** A symptom is no risk if clients cause it, or if its remedy may be a rolling restart with other settings. */
const WORDINGS: Readonly<Partial<Record<SymptomKind, Wording>>> = {
  'slow-disk': (nodeId, detail) => ({
    text: `The disk of node ${nodeId} is slow: ${detail}`,
    advice: 'Check the disk, its limits for operations and throughput, and other programs that use it.',
    risk: { kind: 'slow-disk', nodeId },
  }),
  pauses: (nodeId, detail) => ({
    text: `The process of node ${nodeId} was paused ${detail}`,
    advice: 'It got no CPU time then. Look for a CPU limit, swapping, or an overloaded host.',
    risk: { kind: 'pauses', nodeId },
  }),
  'stalled-commits': (nodeId, detail) => ({
    text: `Node ${nodeId} could not commit: ${detail}`,
    advice: 'Other replicas take over its partitions. Check its network, and the MTU.',
    risk: { kind: 'stalled-commits', nodeId },
  }),
  'wrong-clock': (nodeId, detail) => ({
    text: `The clock of node ${nodeId} is ${detail}`,
    advice: 'Timestamps and expiry times depend on it. Check the time service of that machine.',
    risk: { kind: 'wrong-clock', nodeId },
  }),
  'store-fails': (nodeId, detail) => ({
    text: `Node ${nodeId} cannot copy to the object store (${detail})`,
    advice: 'Records stay on the disks until it can. The log of that node has the whole error.',
  }),
  'refused-writes': (nodeId, detail) => ({
    text: `Node ${nodeId} has refused writes: ${detail}`,
    advice:
      'Its metric chronik_topic_produce_errors_total names the topics. Unless replicas were missing, check their settings and their producers.',
  }),
  'certificate-expires': (nodeId, detail) => ({
    text: `The certificate of node ${nodeId} ${detail}`,
    advice: 'Clients refuse an expired certificate. Replace the file in ssl.keystore.location; no restart is needed.',
  }),
};

/** What another node says about its connections to a member. */
type Complaint = Symptom & { readonly from: number };

/** Problems of the nodes and of the network between them. */
export function memberProblems(members: readonly MemberFacts[]): Problem[] {
  const complaints = Map.groupBy(
    members.flatMap(({ nodeId, symptoms = [] }) => symptoms.map((each) => ({ ...each, from: nodeId }))),
    ({ peerId }) => peerId,
  );
  const witnesses = members.filter((member) => member.state === 'up' && !isAway(member));
  return members.flatMap((member) => {
    const about = complaints.get(member.nodeId) ?? [];
    const hasLostIt = ({ nodeId }: MemberFacts): boolean =>
      about.some(({ from, kind }) => from === nodeId && kind === 'unreachable-peer');
    // The network is not to blame for a node that nobody reaches or hears.
    const isGone = isAway(member) && witnesses.every(hasLostIt);
    const own = ownProblems(member, members);
    // To its peers, a paused process is as silent as a broken network.
    const isPaused = own.some(({ risk }) => risk?.kind === 'pauses');
    const unexplained = about.filter(({ kind }) => !isPaused || kind !== 'unreachable-peer');
    return [...stateProblems(member, about), ...(isGone ? [] : networkProblems(member, unexplained)), ...own];
  });
}

export function isAway({ state, symptoms = [] }: MemberFacts): boolean {
  return state === 'fenced' || symptoms.some(({ kind }) => kind === 'silent');
}

function stateProblems(member: MemberFacts, [complaint]: readonly Complaint[]): Problem[] {
  const { nodeId, state, host, hasLostMetadata } = member;
  const problems: Problem[] = [];
  if (isAway(member)) {
    const cause = complaint === undefined ? '' : ` Node ${complaint.from} reports: ${complaint.detail}.`;
    problems.push({
      tone: 'bad',
      text: `Node ${nodeId} does not respond`,
      advice: `Is the process on ${host} running, and can the other nodes reach it?${cause}`,
      risk: { kind: 'away', nodeId },
      path,
    });
  }
  if (hasLostMetadata) {
    problems.push({
      tone: 'bad',
      text: `Node ${nodeId} has lost its copy of the metadata`,
      advice: 'It does not vote until the other nodes have replaced it. This happens by itself.',
      risk: { kind: 'lost-metadata', nodeId },
      path,
    });
  }
  if (state === 'draining') {
    const advice = 'Its partitions move to the other nodes.';
    problems.push({ tone: 'warn', text: `Node ${nodeId} is being removed`, advice, path });
  }
  return problems;
}

function networkProblems({ nodeId, raftPort }: MemberFacts, complaints: readonly Complaint[]): Problem[] {
  if (complaints.length === 0) return [];
  const direction = complaints.some(({ kind }) => kind === 'one-way-peer')
    ? ', although the other direction works'
    : '';
  return [
    {
      tone: 'bad',
      text: `The network from ${nodesText(complaints.map(({ from }) => from))} to node ${nodeId} fails${direction}`,
      advice: `Check firewalls, routes and names on the way to its port ${raftPort}. Node ${complaints[0]!.from} reports: ${complaints[0]!.detail}.`,
      risk: { kind: 'network', nodeId },
      path,
    },
  ];
}

function ownProblems({ nodeId, symptoms = [] }: MemberFacts, members: readonly MemberFacts[]): Problem[] {
  return symptoms.flatMap(({ kind, detail }) => {
    const wording = WORDINGS[kind];
    if (wording === undefined) return [];
    const { risk, ...words } = wording(nodeId, detail);
    // What most nodes have, such as slow disks, is how the cluster runs. Stopping one of them makes it no worse.
    const alike = members.filter((member) => member.symptoms?.some((each) => each.kind === kind));
    return [{ tone: 'warn', ...words, ...(risk && 2 * alike.length <= members.length && { risk }), path }];
  });
}
