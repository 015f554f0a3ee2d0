import type { Finding } from './finding.ts';

const RESTORE = 'src/disaster-recovery/restore';
const OWNED_STORE = 'src/disaster-recovery/snapshots/owned-store.ts';
const STORED_TRANSACTIONS = 'src/coordinator/transaction/stored-transactions.ts';
const NO_UNKNOWN_OFFSETS = { file: 'src/recovery-points/restored-log.ts', from: '= 1_000_000_000;', to: '= 0;' };

export const restoreFindings: readonly Finding[] = [
  {
    name: 'a restore applies the default retention of the new cluster',
    bug: 'The only copy of the records is deleted, and the report names no loss.',
    isCritical: true,
    layer: 'restore',
    firstSeed: 1,
    edits: [
      {
        file: `${RESTORE}/restore-plan.ts`,
        from: 'new Map([...topic.configs, ...Object.entries({ ...retention.known, ...retention.unknown })])',
        to: 'topic.configs',
      },
    ],
  },
  {
    name: 'a replaced cluster deletes without a look for its successor',
    bug: 'Restored records become unreadable when the old cluster returns.',
    layer: 'restore',
    firstSeed: 2,
    edits: [
      {
        file: OWNED_STORE,
        from: 'await this.#confirm();\n    if (!this.#tokens',
        to: 'if (!this.#tokens',
      },
    ],
  },
  {
    name: 'a replaced cluster trusts a look from before its pause',
    bug: 'A paused cluster deletes objects of its successor when it continues.',
    layer: 'restore',
    firstSeed: 2,
    edits: [{ file: OWNED_STORE, from: 'found === undefined && this.#isLookOld', to: 'false' }],
  },
  {
    name: 'a restore takes a topic without a leader for empty',
    bug: 'A topic with acknowledged records is deleted.',
    layer: 'restore',
    firstSeed: 11,
    edits: [{ file: `${RESTORE}/target-check.ts`, from: 'if (unknown.length === 0) return;', to: 'return;' }],
  },
  {
    name: 'a restore deletes a topic that producers can still write to',
    bug: 'Records that are acknowledged after the check are deleted with the topic.',
    layer: 'restore',
    firstSeed: 13,
    edits: [
      {
        file: `${RESTORE}/target-check.ts`,
        from: 'for (const { name } of closed)',
        to: 'for (const { name } of [])',
      },
      { file: `${RESTORE}/target-check.ts`, from: 'await checkEmpty(target, topics,', to: 'void (target, topics,' },
    ],
  },
  {
    name: 'a new cluster gives out the producer ids of the lost one',
    bug: 'New records are acknowledged, and dropped as duplicates of restored ones.',
    layer: 'restore',
    firstSeed: 1,
    edits: [{ file: 'src/metadata/topic-controller.ts', from: 'return jumps ?', to: 'return false ?' }],
  },
  {
    name: 'a merged object forgets aborted transactions',
    bug: 'Consumers of committed records get aborted ones from the store.',
    layer: 'restore',
    firstSeed: 27,
    edits: [
      {
        file: 'src/log/snapshot/log-snapshots.ts',
        from: 'new CopiedSegment(access, pin, segment, start, end, aborted)',
        to: 'new CopiedSegment(access, pin, segment, start, end, entryLog.state.transactions.abortedRanges(start.offset, end.offset))',
      },
    ],
  },
  {
    name: 'a recovery applies the last commit of protocol 1 to any transaction of its epoch',
    bug: 'Aborted records become visible.',
    layer: 'recovery',
    firstSeed: 1,
    edits: [{ file: STORED_TRANSACTIONS, from: 'isLast &&\n    log.isComplete &&', to: '' }],
  },
  {
    name: 'a recovery leaves a transaction of protocol 2 to the marker of the one before it',
    bug: 'A transaction stays open, and blocks consumers of committed records.',
    layer: 'recovery',
    firstSeed: 12,
    edits: [
      {
        file: STORED_TRANSACTIONS,
        from: 'return open.map((producer) => {',
        to: `return open.filter(({ producerId, producerEpoch }) => {
          const latest = this.#evidence.get(producerId)?.latest;
          const isEnding = [TransactionState.PrepareCommit, TransactionState.PrepareAbort].includes(latest?.state);
          return !(isEnding && latest.clientVersion === 2 && latest.producerEpoch === producerEpoch);
        }).map((producer) => {`,
      },
    ],
  },
  {
    name: 'a recovery continues at the end of the surviving log',
    bug: 'Offsets of lost records are used again, so applications that have stored them skip new records.',
    layer: 'recovery',
    firstSeed: 1,
    edits: [NO_UNKNOWN_OFFSETS],
  },
  {
    name: 'a restore continues at the last saved high watermark',
    bug: 'Offsets of the last records are used again, so applications that have stored them skip new records.',
    layer: 'restore',
    firstSeed: 14,
    edits: [NO_UNKNOWN_OFFSETS],
  },
  {
    name: 'a recovery keeps the transactional ids',
    bug: 'A producer stays fenced although it restarts.',
    layer: 'recovery',
    firstSeed: 4,
    edits: [
      { file: STORED_TRANSACTIONS, from: 'return batches.map((records) => buildBatch(records));', to: 'return [];' },
    ],
  },
  {
    name: 'a restart of __transaction_state leaves transactions open without a word',
    bug: 'Consumers of committed records and groups are blocked, and the operator is not told what to do.',
    layer: 'recovery',
    firstSeed: 1,
    edits: [{ file: 'src/cli/commands/cluster/restart-advice.ts', from: 'topic === TRANSACTION_STATE', to: 'false' }],
  },
];
