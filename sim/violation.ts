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
  | 'commit only on a durable quorum'
  | 'commit by counting the current term only'
  | 'committed entries are never truncated'
  | 'durable before dependent messages'
  | 'acknowledged writes survive'
  | 'linearizable history'
  | 'follower reads up to the commit'
  | 'learners never count'
  | 'one configuration change at a time'
  | 'configuration follows the log'
  | 'snapshot equals its prefix'
  | 'bounded resources'
  | 'one leader after healing'
  | 'equal logs after healing'
  | 'pending work done after healing'
  | 'no assertion fails'
  | 'recovery keeps what was synced'
  | 'acknowledged records survive'
  | 'no record twice'
  | 'no epoch bump'
  | 'records in order'
  | 'no phantom record'
  | 'offsets keep their records'
  | 'high watermark never goes back'
  | 'consumers are never sent back'
  | 'acknowledgements in real time'
  | 'the newest of each key stays'
  | 'answers are whole'
  | 'deleted topics stay deleted'
  | 'removed nodes stay away'
  | 'acknowledged by enough replicas'
  | 'committed offsets are kept'
  | 'equal replicas after healing'
  | 'service after healing'
  | 'a short absence moves nothing'
  | 'replicas placed by hand stay'
  | 'no replica moves back'
  | 'lost replicas are rebuilt'
  | 'every node gets its share'
  | 'few elections on a busy machine'
  | 'transactions are visible whole or not at all'
  | 'each input takes effect once'
  | 'the last stable offset passes every transaction'
  | 'a share record is accepted once'
  | 'a share record waits for its retry'
  | 'offsets keep their bytes'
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
  | 'a copy is a prefix of its source'
  | 'a copied transaction keeps its outcome'
  | 'no copied transaction stays open'
  | 'nothing is copied after a promotion'
  | 'a promotion loses nothing'
  | 'a link stops only at a loss'
  | 'no group skips a record after a promotion'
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
