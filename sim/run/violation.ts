/** Names of the checked invariants; a failure report begins with one of them. */
export type Invariant =
  | 'election safety'
  | 'one vote per term'
  | 'vote only for up-to-date logs'
  | 'leader append-only'
  | 'log matching'
  | 'leader completeness'
  | 'state machine safety'
  | 'monotonic commit'
  | 'monotonic term'
  /** A majority has the entry on disk, in both halves of a joint configuration. */
  | 'commit only on a durable quorum'
  | 'commit by counting the current term only'
  | 'committed entries are never truncated'
  /** Votes and acknowledgements leave after their write. */
  | 'durable before dependent messages'
  /** A write stays at the index that its client was told, and a refused write appears nowhere. */
  | 'acknowledged writes survive'
  /** An entry that a majority had in memory is committed later, unless a majority loses its memory first. */
  | 'cached entries survive a minority'
  /** The log orders all writes, so the check is exact: no operation may contradict that order in real time. */
  | 'linearizable history'
  /** No member's commit index exceeds what a leader has committed. */
  | 'follower reads up to the commit'
  | 'learners never count'
  | 'one configuration change at a time'
  /** Each change is what was asked for, and successive quorums overlap. */
  | 'configuration follows the log'
  | 'snapshot equals its prefix'
  /** Terms do not grow without end. */
  | 'bounded resources'
  | 'one leader after healing'
  | 'equal logs after healing'
  | 'pending work done after healing'
  /** No promise is rejected unnoticed either, and no unexpected error occurs in a cluster. */
  | 'no assertion fails'
  | 'recovery keeps what was synced'
  | 'acknowledged records survive'
  /** A record is stored at most once for each attempt, and at most once in all with idempotence. */
  | 'no record twice'
  /** A producer that pipelines batches as librdkafka does never gets OUT_OF_ORDER_SEQUENCE_NUMBER. */
  | 'no epoch bump'
  | 'records in order'
  /** Every record was sent, and to the topic with this id. */
  | 'no phantom record'
  | 'offsets keep their records'
  | 'high watermark never goes back'
  | 'consumers are never sent back'
  /** A batch that is sent after an acknowledgement gets a higher offset. */
  | 'acknowledgements in real time'
  | 'the newest of each key stays'
  /** Each partition of a request gets its own answer. */
  | 'answers are whole'
  | 'deleted topics stay deleted'
  | 'removed nodes stay away'
  /** At least `min.insync.replicas` nodes have run since the batch was sent. */
  | 'acknowledged by enough replicas'
  | 'committed offsets are kept'
  | 'equal replicas after healing'
  | 'service after healing'
  /** Any retention counts that may have been in force since the record was written. */
  | 'only expired records are deleted'
  /** An intact voter leaves only when its replacement is promoted. */
  | 'a move keeps enough voters'
  | 'progress with a healthy majority'
  /** After healing, moves and rebuilds finish while producers go on, each with one snapshot. */
  | 'moves finish'
  /**
   * Committed entries take at most twice `memory.tail.bytes`, plus 32 KiB or one entry for each node, and what the start
   * has replayed. What coordinators append while the data disk hangs takes at most `wal.bytes`.
   */
  | 'memory stays within its limit'
  /** A process gets at most 1.2 times what it lacked, plus 32 KiB. Snapshots and full or failed logs do not count. */
  | 'missed entries are sent once'
  | 'a short absence moves nothing'
  | 'replicas placed by hand stay'
  /** A controller does not return a replica to a node from which it has taken it. */
  | 'no replica moves back'
  | 'lost replicas are rebuilt'
  /** After healing, each node has at least half of the average number of replicas. */
  | 'every node gets its share'
  | 'few elections on a busy machine'
  | 'transactions are visible whole or not at all'
  /** Each input of a consume-transform-produce chain is in one committed transaction. */
  | 'each input takes effect once'
  | 'the last stable offset passes every transaction'
  /** A second acceptance is allowed only after an expired lock or a change of leader. */
  | 'a share record is accepted once'
  | 'a share record waits for its retry'
  | 'offsets keep their bytes'
  /** No key is written with other bytes, since a late request could bring back the former ones. */
  | 'objects never change'
  | 'a committed head finds its objects'
  | 'the store is in order after healing'
  | 'a lost cluster is restored'
  | 'a restored transaction keeps its outcome'
  | 'no restored transaction stays open'
  | 'the report names split transactions'
  | 'the report says what is missing'
  | 'a restored partition can be read to its end'
  | 'lost offsets are not used again'
  | 'deleted keys stay deleted'
  | 'deleted records stay deleted'
  | 'generations are told apart'
  | 'a backup has what the topic had'
  | 'the store has what was promised'
  | 'a restore can be completed'
  | 'a replaced cluster deletes nothing'
  | 'a recovery keeps what the survivor had'
  | 'a recovery commits only what was committed'
  | 'a recovery leaves no transaction open'
  | 'a restarted producer can write'
  | 'leader epochs rise after a recovery'
  | 'producer ids are not used again'
  | 'lost nodes stay away'
  | 'only a lost partition is restarted'
  | 'a restart gives up only its partition'
  | 'a copy is a prefix of its source'
  | 'a copied transaction keeps its outcome'
  | 'no copied transaction stays open'
  | 'nothing is copied after a promotion'
  | 'a promotion loses nothing'
  /** No partition is found truncated, and other stops have their cause in the plan. */
  | 'a link stops only at a loss'
  | 'no group skips a record after a promotion'
  /** Only a group that was tried out on the mirror is called diverged. */
  | 'a group is reported only after a trial';

/** The simulated system violated an invariant, or did not recover after healing. */
export class InvariantViolation extends Error {
  override readonly name = 'InvariantViolation';
  readonly invariant: Invariant;

  constructor(invariant: Invariant, message: string) {
    super(`${invariant}: ${message}`);
    this.invariant = invariant;
  }
}

/** Throws {@link InvariantViolation} unless `holds`. `explain` is only called on failure. */
export function check(holds: boolean, invariant: Invariant, explain: () => string): asserts holds {
  if (!holds) throw new InvariantViolation(invariant, explain());
}
