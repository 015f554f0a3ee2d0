import { FairSteps, holdsWithin } from '../../base/index.ts';
import type { PartitionImage, TopicImage } from '../../metadata/index.ts';
import type { NodeId } from '../../raft/index.ts';
import { RpcError, type Transport } from '../../transport/index.ts';
import type { HandlerServices } from '../types.ts';
import { ELECTION_MS_MAX, PARTITIONS_PER_LOOK, partitionState } from './partition-state.ts';

const ALIVE_METHOD = 'broker.alive';
const NOTHING = Buffer.alloc(0);
/** Timeout for the leaders' responses to a liveness check. */
const LIVENESS_TIMEOUT_MS = 50;
/** How long a response waits for elections to end: just less than librdkafka would lose with a dead leader's name. */
const ELECTION_WAIT_MS = 900;
/** Fewer replicas cannot elect a leader when one of them is gone. */
const ELECTING_REPLICAS_MIN = 3;
/**
 * How long a response waits for the first leaders of new partitions. A node that is named before it leads rejects
 * requests.
 */
const FIRST_LEADER_WAIT_MS = 2_000;

/** Serves the liveness checks of other nodes. Call it once for each transport. */
export function serveLivenessChecks(transport: Transport | undefined): void {
  transport?.serve(ALIVE_METHOD, () => NOTHING);
}

/**
 * Resolves when no partition of the topics is electing a leader, after {@link ELECTION_WAIT_MS} at the latest, or
 * {@link FIRST_LEADER_WAIT_MS} if a new partition waits for its first leader.
 *
 * Clients that lose a leader ask for the metadata within a millisecond. The kernel closes the youngest connections of a
 * dead process first, so they ask before other nodes can have noticed its death. Therefore this node first asks the
 * leaders that it would name whether they are alive. A client that receives the old leader retries after a second
 * (librdkafka), and one that receives none after 100 to 250 ms; the election itself takes a few dozen milliseconds.
 */
export async function waitForElections(services: HandlerServices, topics: readonly TopicImage[]): Promise<void> {
  const { metadata, clock, transport } = services;
  if (transport === undefined) return;
  const unreachable = await unreachableOf(otherLeaders(services, topics), transport);
  const isJustLost = (node: NodeId): boolean => {
    if (node === services.nodeId) return false;
    const { state, lastHeardMs } = transport.peer(node);
    // A dying process closes its connection for calls first, while it still counts as up.
    const isInDoubt = unreachable.has(node) || (state === 'connecting' && lastHeardMs > 0) || state === 'dead';
    return isInDoubt && clock.monotonicMs() - lastHeardMs < ELECTION_MS_MAX;
  };
  const beganMs = clock.monotonicMs();
  const steps = new FairSteps(clock);
  let isLate = false;
  // One partition after the other, so that each is looked at once while a failover changes thousands of them.
  for (const { id, partitions } of topics) {
    for (const first of partitions) {
      if (isLate && !isNew(first)) continue;
      if (first.partition % PARTITIONS_PER_LOOK === 0 && steps.isOver) await steps.next();
      const isElecting = (): boolean => {
        const topic = metadata.topicById(id);
        const image = topic?.partitions[first.partition];
        return topic !== undefined && image !== undefined && awaitsLeader(services, topic, image, isJustLost);
      };
      if (!isElecting()) continue;
      const leftMs = beganMs + (isNew(first) ? FIRST_LEADER_WAIT_MS : ELECTION_WAIT_MS) - clock.monotonicMs();
      if (await whenOver(services, transport, isElecting, leftMs)) steps.begin();
      else if (isNew(first)) return;
      else isLate = true;
    }
  }
}

/** Resolves with true when the election is over, with false after `timeoutMs`. */
function whenOver(
  { metadata, clock }: HandlerServices,
  transport: Transport,
  isElecting: () => boolean,
  timeoutMs: number,
): Promise<boolean> {
  return holdsWithin(
    clock,
    timeoutMs,
    () => !isElecting(),
    (check) => metadata.onChange(check),
    (check) => transport.onPeer(check),
  );
}

/** The partition has had no leader yet, as far as this node knows. */
function isNew(image: PartitionImage): boolean {
  return image.leaderEpoch === 0 && image.leaderId === -1;
}

function otherLeaders({ nodeId, metadata }: HandlerServices, topics: readonly TopicImage[]): readonly NodeId[] {
  const leaders = new Set<NodeId>();
  for (const { partitions } of topics) for (const { leaderId } of partitions) leaders.add(leaderId);
  return [...leaders].filter((leader) => leader !== nodeId && metadata.brokers.has(leader));
}

/** The nodes whose connection is broken. One that is only slow does not count: its partitions hold no election. */
async function unreachableOf(nodes: readonly NodeId[], transport: Transport): Promise<ReadonlySet<NodeId>> {
  const unreachable = new Set<NodeId>();
  const check = (node: NodeId) =>
    transport.call(node, ALIVE_METHOD, NOTHING, { timeoutMs: LIVENESS_TIMEOUT_MS }).catch((error: unknown) => {
      if (error instanceof RpcError && error.code === 'unreachable') unreachable.add(node);
    });
  await Promise.all(nodes.map(check));
  return unreachable;
}

/**
 * Whether the response would name no leader or a wrong one, although the partition is about to get one: it is new, this
 * node's replica has no leader, or the leader has just been lost.
 */
function awaitsLeader(
  services: HandlerServices,
  topic: TopicImage,
  image: PartitionImage,
  isJustLost: (node: NodeId) => boolean,
): boolean {
  const { leaderId } = partitionState(services, topic, image);
  const { nodeId, partitions } = services;
  const canElect = image.replicas.length >= ELECTING_REPLICAS_MIN;
  // The controller can fence a dead leader before its successor is elected.
  if (leaderId === -1) return canElect && image.replicas.some(isJustLost);
  const own = partitions.get(topic.name, image.partition);
  const status = own?.leadership;
  if (isNew(image) && status?.isLeader !== true) return true;
  if (leaderId === nodeId) return false;
  if (isJustLost(leaderId)) return canElect;
  return own?.topicId === topic.id && status?.leaderId === -1 && status.failure === undefined;
}
