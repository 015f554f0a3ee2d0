const GROUP = [
  'a new leader takes over',
  'a joint configuration is in force',
  'a leader is elected in a joint configuration',
  'a snapshot is being copied',
  'a snapshot is being installed',
  'an empty replica is opened',
  'an empty replica is asked to vote',
  'an empty replica hears a deposed leader',
  'a node erases its log',
  'an erased replica is opened again',
  'an erased replica gets its first entries',
  'a message for an erased replica reaches its successor',
  'a node keeps its log while it is removed and added again',
  'a replica loses its disk during a move',
] as const;

const LOG = [
  'a follower stores entries that are not committed',
  'a follower compacts new records',
  'a follower compacts records again',
  'a snapshot replaces a log in compaction',
  'retention overtakes compaction',
  'own entries fill a segment without records',
  'own entries fill a segment that is written directly',
  'a checkpoint is written but not synced',
  'a node writes after a kill that left its checkpoint unsynced',
  'a checkpoint begins after a kill that left the last one unsynced',
  'a refused log is created after a newer one',
  'the last write before an orderly stop is damaged',
  'a bit flips in a segment',
  'a bit flips in an index',
  'a log is recovered in spite of a flipped bit',
] as const;

const CLUSTER = [
  'a learner is added',
  'a joint configuration is in force',
  'a replica is empty while its group has records',
  'a former member runs with its old log',
  'a deposed leader still leads',
  'a snapshot is being received',
  'a snapshot replaces a log',
  'a snapshot could not be fetched',
  'a compaction is running',
  'a snapshot is received during a compaction',
  'an interrupted snapshot is continued',
  'a moved replica is deleted',
  'two replicas are damaged in different places',
  'damaged records are repaired',
  'a damaged replica is rebuilt',
  'both .entries files of a segment are lost',
  'a deleted file is freed in pieces',
  'a disk is lost during a move',
  'one of two voters continues alone',
  'a node returns with its former data folder',
  'a node starts on a nearly full disk',
  'retention removes records',
  'retention changes while a node is away',
  'compaction removes records of a transaction',
  'the write-ahead log is moved',
  'a majority loses cached records',
  'writes progress while a node stays away',
  'new replicas are opened at a pace',
  'a node is limited by its network',
  'a data disk hangs beside the write-ahead log',
  'a fault is left out because Raft cannot tolerate it',
] as const;

const TIERED = ['an upload is running', 'retention removes records from the store'] as const;

const RESTORE = [
  'an upload takes seconds',
  'a read of the store takes seconds',
  'a read of a local segment takes seconds',
  'weeks pass',
  'a restored topic keeps a default of the old cluster',
  'the old cluster returns during the restore',
  'the old cluster returns after the restore',
  'a restore is refused because of an early topic',
  'a restore is refused because a topic has no leader',
  'a producer writes to a topic while the restore checks that it is empty',
  'a producer writes with an id from before the end of the restore',
  'a producer of the old cluster goes on with its id',
  'a producer of the old cluster has to start again',
] as const;

const RECOVERY = [
  'a loss of power interrupts a recovery',
  'a recovery commits an open transaction',
  'a recovery aborts an open transaction',
  'a recovery hides a committed transaction',
  'a partition of a user topic is restarted',
  'a partition of __consumer_offsets is restarted',
  'a partition of __transaction_state is restarted',
  'an operator aborts a transaction that has lost its coordinator',
  'a node returns with the log of a restarted partition',
] as const;

/**
 * The states in which defects hide, by the layer that must reach them. Runs report them to their `Trace`. A generator
 * that no longer reaches one has stopped testing it.
 */
export const RARE_STATES = {
  core: GROUP,
  log: LOG,
  cluster: CLUSTER,
  balanced: [],
  tiered: TIERED,
  restore: RESTORE,
  links: [],
  recovery: RECOVERY,
} as const;

export type RareState = (typeof RARE_STATES)[keyof typeof RARE_STATES][number];
