import { MessageType, protocolRules } from '../../../src/raft/index.ts';
import { changed, type Mutant, withNode, withRules } from './mutant.ts';

const { quorumIndex, electionResult, waitsForStorage } = protocolRules;

/** `target` with some of its fields replaced. */
function override<T extends object>(target: T, fields: Partial<T>): T {
  return new Proxy(target, {
    get: (_, name) => (Object.hasOwn(fields, name) ? Reflect.get(fields, name) : Reflect.get(target, name, target)),
  });
}

/** The core's rules, broken one at a time. */
export const ruleMutants: readonly Mutant[] = [
  {
    name: 'vote twice in a term',
    bug: 'a node votes for every candidate, so a term has two leaders',
    seedsMax: 50,
    parts: withRules({ mayVote: () => true }),
  },
  {
    name: 'vote without comparing the logs',
    bug: 'a node that missed committed entries is elected and overwrites them',
    seedsMax: 50,
    parts: withRules({ isUpToDate: () => true }),
  },
  {
    name: 'commit an earlier term by counting',
    bug: 'figure 8 of the Raft paper: a committed entry is overwritten later',
    seedsMax: 50,
    parts: withRules({ mayCommit: (entryTerm) => entryTerm !== undefined }),
  },
  {
    name: 'skip the no-op',
    bug: 'a new leader does not commit earlier entries, and reads wait for ever',
    seedsMax: 50,
    parts: withRules({ appendsNoOpWhenElected: false }),
  },
  {
    name: 'change membership before the last change is applied',
    bug: 'two changes overlap, and their quorums may not intersect',
    seedsMax: 50,
    parts: withRules({ isConfChangePending: () => false }),
  },
  {
    name: 'commit with half of a joint configuration',
    bug: 'an entry is committed without a majority of the outgoing voters',
    seedsMax: 200,
    parts: withRules({
      quorumIndex: (tracker, ackedOf) => quorumIndex(override(tracker, { votersOutgoing: [] }), ackedOf),
    }),
  },
  {
    name: 'elect with half of a joint configuration',
    bug: 'each half elects its own leader',
    seedsMax: 1_000,
    parts: withRules({
      electionResult: (tracker) => electionResult(override(tracker, { votersOutgoing: [] })),
      // This rule of write caching also demands a majority of each half.
      areVotesSufficient: () => true,
    }),
  },
  {
    name: 'count learners as voters',
    bug: 'an entry is committed without a majority of the voters',
    seedsMax: 200,
    parts: withRules({
      quorumIndex: (tracker, ackedOf) =>
        quorumIndex(override(tracker, { voters: tracker.peers, votersOutgoing: [] }), ackedOf),
    }),
  },
  {
    name: 'accept a stale snapshot',
    bug: 'an old snapshot removes committed entries',
    seedsMax: 500,
    parts: withRules({ isSnapshotNewer: () => true }),
  },
  {
    name: 'truncate without a conflict',
    bug: 'a late message removes acknowledged entries',
    seedsMax: 50,
    parts: withRules({ conflicts: () => true }),
  },
  {
    name: 'never truncate',
    bug: "a follower keeps entries that conflict with its leader's",
    seedsMax: 50,
    parts: withRules({ conflicts: (ownTerm) => ownTerm === undefined }),
  },
  {
    name: 'count the leader before its write is durable',
    bug: 'a leader commits entries that it loses in a crash',
    seedsMax: 50,
    parts: withRules({ ownAcknowledgedIndex: (_durableIndex, lastIndex) => lastIndex }),
  },
  {
    name: 'count a proposal as durable when the log takes it',
    bug: 'a leader commits entries that it loses in a crash',
    seedsMax: 50,
    parts: withNode((node) =>
      changed(node, {
        proposeStored(entry, isCacheable) {
          node.proposeStored(entry, isCacheable);
          node.onStored(entry.index, entry.term);
        },
      }),
    ),
  },
  {
    name: 'respond before the write is durable',
    bug: 'votes and acknowledgements are sent before they are durable',
    seedsMax: 50,
    parts: withRules({ waitsForStorage: () => false }),
  },
  {
    name: 'send a vote before it is durable',
    bug: 'a node votes twice in a term, with a crash in between',
    seedsMax: 50,
    parts: withRules({ waitsForStorage: (type) => type !== MessageType.VoteResponse && waitsForStorage(type) }),
  },
  {
    name: 'commit beyond the matching entries',
    bug: "a follower commits its own entries by the leader's commit index",
    seedsMax: 50,
    parts: withRules({ followerCommit: (leaderCommit) => leaderCommit }),
  },
  {
    name: 'commit by heartbeat beyond the matching entries',
    bug: 'a follower commits entries that its leader may not have',
    seedsMax: 50,
    parts: withRules({ heartbeatCommit: (_match, committed) => committed }),
  },
  {
    name: 'serve a read without a quorum',
    bug: 'a former leader returns outdated data',
    seedsMax: 1_000,
    parts: withRules({ isReadConfirmed: () => true }),
  },
  {
    name: 'read before an entry of the current term is committed',
    bug: 'a new leader returns outdated data',
    seedsMax: 500,
    parts: withRules({ mayRead: () => true }),
  },
];
