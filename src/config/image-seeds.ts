import { formatAddress } from '../base/index.ts';
import { type Address, isWildcard } from './addresses.ts';
import type { Given } from './given.ts';
import { onOneHost, ownId } from './members.ts';
import { type Assignment, assign } from './sources.ts';

/** The addresses at which Redpanda's brokers find each other. */
export interface Seeds {
  readonly own: Address;
  readonly seeds: readonly Address[];
}

/** Settings with which the user has decided on the members. */
const OWN_CHOICE = ['cluster.enabled', 'cluster.peers', 'raft.peers', 'bootstrap'];
const LABEL = '--seeds';

/**
 * Forms a cluster as Redpanda does: a broker with no seed but itself creates it, the seeds of a longer list create it
 * together, and other brokers join their seeds. Nothing tells the first broker whether others will follow, so it waits
 * for them whenever they could reach it. Undefined if they could not, or if the ids are unknown.
 */
export function seededMembers(
  { own, seeds }: Seeds,
  given: Given,
): { readonly assignments: readonly Assignment[]; readonly warning: string } | undefined {
  const isLocal = ({ host }: Address): boolean => isWildcard(host) || onOneHost(host, 'localhost');
  if (OWN_CHOICE.some((name) => given.has(name)) || [own, ...seeds].some(isLocal)) return undefined;
  const others = seeds.filter(({ host, port }) => port !== own.port || !onOneHost(host, own.host));
  const id = ownId(given) ?? numberIn(own) ?? 0;
  // Seeds have no ids, and peers need them. A wrong one cannot split the cluster: the seed refuses the connection.
  const shift = id - (numberIn(own) ?? id);
  const ids = [id, ...others.map((seed) => (numberIn(seed) ?? -shift) + shift)];
  if (new Set(ids).size < ids.length || ids.some((each) => each < 0)) return undefined;
  const peers = [own, ...others].map(({ host, port }, at) => `${ids[at]}@${formatAddress(host, port)}`).join();
  const settings = {
    'node.id': String(id),
    'cluster.enabled': 'true',
    'raft.peers': peers,
    bootstrap: String(others.length === 0),
  };
  return {
    assignments: Object.entries(settings).map(([name, value]) => assign(name, value, LABEL, String)),
    warning:
      others.length === 0
        ? `Other brokers can join this one with --seeds ${formatAddress(own.host, own.port)}. Topics that are created before that keep one replica. With an empty folder it creates a new cluster, unless --seeds names all brokers.`
        : `The ids of the seeds are taken from their host names: CHRONIK_RAFT_PEERS=${peers}. If they have others, set that variable, CHRONIK_NODE_ID and CHRONIK_CLUSTER_ENABLED=true.`,
  };
}

/** The number at the end of a name such as redpanda-2 or redpanda2.example. */
function numberIn({ host }: Address): number | undefined {
  const digits = /^[a-z][\w-]*?(\d+)(\.|$)/i.exec(host)?.[1];
  return digits === undefined ? undefined : Number(digits);
}
