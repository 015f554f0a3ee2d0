import { withCaching } from '../../../sim/index.ts';
import { protocolRules } from '../../../src/raft/index.ts';
import { type Mutant, withRules } from './mutant.ts';

/** The rules of write caching, broken one at a time. */
export const cachingMutants: readonly Mutant[] = [
  {
    name: 'count the vote of a node that lost its cached entries',
    bug: 'a leader without acknowledged records is elected after one power failure',
    seedsMax: 300,
    parts: withRules({ areVotesSufficient: () => true }),
  },
  {
    name: 'never count an uncertain vote',
    bug: 'a group stays without a leader after a majority has crashed, although all are back',
    parts: withRules({
      areVotesSufficient: (voters) =>
        voters.length === 0 || 2 * voters.filter((each) => each.vote && !each.isVoteUncertain).length > voters.length,
    }),
  },
  {
    name: 'acknowledge from memory before the mark is on disk',
    bug: 'a node that lost acknowledged records does not know it, and votes',
    parts: withRules({ mayAcknowledgeFromMemory: () => true }),
  },
  {
    name: 'acknowledge what only the leader has in memory',
    bug: 'the crash of a leader loses acknowledged records',
    parts: withRules({ cachedQuorumIndex: ({ voters }) => Math.max(...voters.map(({ received }) => received)) }),
  },
  {
    name: 'commit what a majority has in memory',
    bug: 'replicas diverge after a majority has crashed',
    parts: withRules({
      quorumIndex: (tracker, ackedOf) =>
        protocolRules.quorumIndex(tracker, (peer) => (ackedOf(peer) === peer.match ? peer.received : ackedOf(peer))),
    }),
  },
].map((mutant) => ({ seedsMax: 100, adapt: withCaching, ...mutant }));
