import type { Edit, Finding } from './finding.ts';

const VOTES_WHILE_EMPTY: Edit = { file: 'src/raft/rules.ts', from: 'return !isEmpty;', to: 'return true;' };
const REPLAYS_MEMBERSHIPS: Edit = {
  file: 'src/raft/rules.ts',
  from: 'return next <= removalIndex;',
  to: 'return false;',
};
/** These layers do not run ReplicaOpener, so this edits their copy of its rule. */
const STARTS_IN_TERM_0: Edit = { file: 'sim/placement.ts', from: 'openEmpty(this.leaderEpoch)', to: 'openEmpty(0)' };

export const groupFindings: readonly Finding[] = [
  {
    name: 'an erased replica counts as the member that it was (400)',
    bug: 'a move away and back loses acknowledged records if a former replica was down meanwhile',
    isCritical: true,
    layer: 'core',
    firstSeed: 1,
    edits: [VOTES_WHILE_EMPTY, REPLAYS_MEMBERSHIPS, STARTS_IN_TERM_0],
  },
  {
    name: 'an empty replica votes (400)',
    bug: 'a former replica is elected with its outdated log',
    isCritical: true,
    layer: 'core',
    firstSeed: 1,
    edits: [VOTES_WHILE_EMPTY],
  },
  {
    name: 'a returning replica passes through its earlier memberships (400)',
    bug: 'it votes in them, and a former replica is elected with its outdated log',
    isCritical: true,
    layer: 'core',
    firstSeed: 1,
    edits: [REPLAYS_MEMBERSHIPS],
  },
  {
    name: 'an empty replica follows a deposed leader (400)',
    bug: 'a leader that was frozen during a move acknowledges records that are lost',
    isCritical: true,
    layer: 'core',
    firstSeed: 1,
    edits: [STARTS_IN_TERM_0],
  },
  {
    name: 'a late acknowledgement of an erased replica silences its successor',
    bug: 'a move back to a node never ends',
    layer: 'core',
    firstSeed: 1,
    edits: [{ file: 'src/raft/heartbeats.ts', from: 'isInDoubt ? 0 : ', to: '' }],
  },
];
