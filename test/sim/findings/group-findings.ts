import type { Edit, Finding } from './finding.ts';

const VOTES_WHILE_EMPTY: Edit = { file: 'src/raft/rules.ts', from: 'return !isEmpty;', to: 'return true;' };
const REPLAYS_MEMBERSHIPS: Edit = {
  file: 'src/raft/rules.ts',
  from: 'return next <= removalIndex;',
  to: 'return false;',
};
/** These layers do not run ReplicaOpener, so this edits their copy of its rule. */
const STARTS_IN_TERM_0: Edit = {
  file: 'sim/group/placement.ts',
  from: '=== 0 ? this.leaderEpoch : 0',
  to: '=== 0 ? 0 : 0',
};

function sealsWhenFull(condition: string): Edit {
  return {
    file: 'src/log/segment/segment-writer.ts',
    from: 'return this.rollPolicy.mustRoll(settings, open, ',
    to: `return (${condition} && this.rollPolicy.isFullOfRaftOnlyEntries(open)) || this.rollPolicy.mustRoll(settings, open, `,
  };
}

export const groupFindings: readonly Finding[] = [
  {
    name: 'an erased replica counts as the member that it was',
    bug: 'a move away and back loses acknowledged records if a former replica was down meanwhile',
    isCritical: true,
    layer: 'core',
    firstSeed: 17,
    edits: [VOTES_WHILE_EMPTY, REPLAYS_MEMBERSHIPS, STARTS_IN_TERM_0],
  },
  {
    name: 'replica ids are ignored',
    bug: 'a former replica is elected with the votes of emptied ones',
    isCritical: true,
    layer: 'core',
    firstSeed: 10,
    edits: [{ file: 'src/raft/rules.ts', from: 'return one === other;', to: 'return true;' }],
  },
  {
    name: 'an empty replica votes',
    bug: 'a former replica is elected with its outdated log',
    isCritical: true,
    layer: 'core',
    firstSeed: 56,
    edits: [VOTES_WHILE_EMPTY],
  },
  {
    name: 'a returning replica passes through its earlier memberships',
    bug: 'it votes in them, and a former replica is elected with its outdated log',
    isCritical: true,
    layer: 'core',
    firstSeed: 609,
    edits: [REPLAYS_MEMBERSHIPS],
  },
  {
    name: 'an empty replica follows a deposed leader',
    bug: 'a leader that was frozen during a move acknowledges records that are lost',
    isCritical: true,
    layer: 'core',
    firstSeed: 28,
    edits: [STARTS_IN_TERM_0],
  },
  {
    name: 'a late acknowledgement of an erased replica silences its successor',
    bug: 'a move back to a node never ends',
    layer: 'core',
    firstSeed: 588,
    edits: [{ file: 'src/raft/heartbeats.ts', from: 'isInDoubt ? 0 : ', to: '' }],
  },
  {
    name: 'own entries seal a segment that has direct writes',
    bug: 'acknowledged batches are cut off, and the partition stays offline',
    isCritical: true,
    layer: 'log',
    firstSeed: 16,
    edits: [sealsWhenFull('open.sizeBytes > 0')],
  },
  {
    name: 'own entries seal a segment without records',
    bug: 'two segments share a file, which retention removes',
    layer: 'log',
    firstSeed: 1,
    edits: [sealsWhenFull('open.sizeBytes === 0')],
  },
  {
    name: 'compaction knows segments by their base offsets',
    bug: 'compaction overwrites a received snapshot, and the replica lacks records',
    isCritical: true,
    layer: 'log',
    firstSeed: 25,
    edits: [
      {
        file: 'src/log/segment/segment-set.ts',
        from: '({ id }) => id === group[0]?.id',
        to: '({ baseOffset }) => baseOffset === group[0]?.baseOffset',
      },
      {
        file: 'src/log/segment/segment-set.ts',
        from: '({ id }, step) => this.#all[at + step]?.id === id',
        to: '({ baseOffset }, step) => this.#all[at + step]?.baseOffset === baseOffset',
      },
    ],
  },
  {
    name: 'retention drops a segment while its swap is written',
    bug: 'after a crash, records that have not expired cannot be read',
    layer: 'log',
    firstSeed: 12,
    edits: [
      {
        file: 'src/log/segment-owner.ts',
        from: 'return this.#inTurn(async () => {\n      const dropped',
        to: 'return ((change) => change())(async () => {\n      const dropped',
      },
      {
        file: 'src/log/segment-owner.ts',
        from: 'return this.#inTurn(async () => {\n      if (this.#holds(read))',
        to: 'return ((change) => change())(async () => {\n      if (this.#holds(read))',
      },
      {
        file: 'src/log/segment-owner.ts',
        from: "assert(segments.swap(swap, nowMs), 'a swap that is written takes effect, as it does in replay')",
        to: 'void segments.swap(swap)',
      },
      {
        file: 'src/log/segment-owner.ts',
        from: 'segments.isSwapping = false;\n    }',
        to: 'segments.isSwapping = false;\n    }\nif (segments.cleanCount < swap.cleanCount) return;',
      },
      {
        file: 'src/log/segment-owner.ts',
        from: 'await this.#swap(rewrite, target);',
        to: 'await this.#swap(rewrite, target);\nmayBeInLog &&= segments.cleanCount >= swapNumber;',
      },
    ],
  },
  {
    name: 'replay skips a log whose creation was retried',
    bug: 'after a crash, a partition that was created on a full disk is empty',
    layer: 'log',
    firstSeed: 3,
    edits: [
      {
        file: 'src/log/log-replay.ts',
        from: 'frame.logNumber < this.#firstNewNumber',
        to: 'frame.logNumber < this.#logs.nextNumber',
      },
    ],
  },
  {
    name: 'damage before an orderly stop counts as a torn write',
    bug: 'a partition is in service without its last records',
    layer: 'log',
    firstSeed: 17,
    edits: [
      {
        file: 'src/log/start-recovery.ts',
        from: 'replay.replay({ ...checkpoint, head }',
        to: 'replay.replay({ ...checkpoint, head: { ...head, closedAtSequence: null } }',
      },
    ],
  },
  {
    name: 'a start relies on a checkpoint that was never synced',
    bug: 'after kill -9 and a power failure, the server does not start',
    layer: 'log',
    firstSeed: 10,
    edits: [{ file: 'src/log/checkpoint/open-checkpoint.ts', from: 'await syncCheckpoint(disk);', to: '' }],
  },
];
