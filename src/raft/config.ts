import { assert } from '../base/index.ts';
import { type ProtocolRules, protocolRules } from './rules.ts';
import type { Storage } from './storage.ts';
import type { Index, NodeId } from './types.ts';

/** Configuration of one node of a group. Times are in ticks, sizes in payload bytes. */
export interface RaftConfig {
  readonly id: NodeId;
  readonly storage: Storage;
  /**
   * For a caller whose state machine is the log itself: of the committed entries, it only receives those of kind
   * ConfChange, from `Storage.confChanges`, so that nothing is read from disk just to be applied. The caller is
   * responsible for the limits on applying and on uncommitted bytes. Default false.
   */
  readonly appliesConfChangesOnly?: boolean;
  /** Returns a number in [0, 1): spreads election timeouts over [electionTicks, 2 * electionTicks). */
  readonly random: () => number;
  /** A follower that hears no leader for this long campaigns. Greater than heartbeatTicks. */
  readonly electionTicks: number;
  readonly heartbeatTicks: number;
  /**
   * After several elections in quick succession, election timeouts grow up to this factor. They also exclude the time
   * in which this node's storage has work to finish, so each work must be reported with `onAppended`. 1 disables both.
   * Default 1.
   */
  readonly electionBackoffMax?: number;
  /** Entries up to this index are already applied (0: unknown). Default: those that the storage's snapshot covers. */
  readonly applied?: Index;

  /**
   * A leader that hears no quorum for electionTicks steps down, and followers ignore candidates while they hear a
   * leader (6.2, 4.2.3). Default true.
   */
  readonly checkQuorum?: boolean;
  /** A leader that is no longer a voter steps down once the change is applied. Default true. */
  readonly stepDownOnRemoval?: boolean;
  /** Does not check that a new membership change waits for the previous one. Only for tests. Default false. */
  readonly disableConfChangeValidation?: boolean;

  /** Limit for the payload bytes of an Append message; a larger entry is sent alone. Default 1 MiB. */
  readonly appendBytesMax?: number;
  /** Limit for the Append messages in flight to a follower. Default 256. */
  readonly inflightMessagesMax?: number;
  /** Limit for the payload bytes in flight to a follower; the message that exceeds it is still sent. Default 16 MiB. */
  readonly inflightBytesMax?: number;
  /**
   * Limit for the payload bytes of committed entries that are handed out but not reported as applied; at least one
   * entry is handed out. Default 64 MiB.
   */
  readonly applyBytesMax?: number;
  /**
   * Limit for the payload bytes of uncommitted proposals. Proposals beyond it are refused, unless nothing is
   * uncommitted. Default 64 MiB.
   */
  readonly uncommittedBytesMax?: number;
  /** Limit for the reads that wait for confirmation; more are refused. Default 10,000. */
  readonly pendingReadsMax?: number;

  /** A leader without work for this long quiesces its group. 0: never. Default 0. */
  readonly quiesceAfterTicks?: number;
  /**
   * Whether the caller knows that a peer is dead or silent. A group that has a quorum without it need not wait for its
   * response before it quiesces, and the caller wakes the group when the peer is back. Default: nobody is.
   */
  readonly isGone?: (peer: NodeId) => boolean;
  /** A leader steps down if its storage has work but completes nothing for this long. 0: never. Default 0. */
  readonly storageStallTicks?: number;

  /**
   * True: each change of the commit index is written. False: it is written together with the next entries, vote or
   * term, and a restarted node learns it from its leader. Default false.
   */
  readonly persistCommitAlone?: boolean;
  /** Replaces some rules, for tests that show what each of them prevents. */
  readonly rules?: Partial<ProtocolRules>;
}

/** The part of a configuration that the groups of a process can have in common. */
export type SharedRaftConfig = Omit<RaftConfig, 'storage' | 'applied'>;

/** SharedRaftConfig with all defaults filled in. */
export type RaftSettings = Required<SharedRaftConfig> & { readonly rules: ProtocolRules };

const nobody = (): boolean => false;

/** Fills in the defaults. Invalid values fail an assertion. */
export function settingsOf(config: SharedRaftConfig): RaftSettings {
  const { electionTicks, heartbeatTicks } = config;
  // Field by field: after a spread, V8 stores so many of them in a hash table, which is slower and five times as large.
  const settings: RaftSettings = {
    id: config.id,
    random: config.random,
    electionTicks,
    heartbeatTicks,
    electionBackoffMax: config.electionBackoffMax ?? 1,
    checkQuorum: config.checkQuorum ?? true,
    stepDownOnRemoval: config.stepDownOnRemoval ?? true,
    disableConfChangeValidation: config.disableConfChangeValidation ?? false,
    appliesConfChangesOnly: config.appliesConfChangesOnly ?? false,
    appendBytesMax: config.appendBytesMax ?? 1024 * 1024,
    inflightMessagesMax: config.inflightMessagesMax ?? 256,
    inflightBytesMax: config.inflightBytesMax ?? 16 * 1024 * 1024,
    applyBytesMax: config.applyBytesMax ?? 64 * 1024 * 1024,
    uncommittedBytesMax: config.uncommittedBytesMax ?? 64 * 1024 * 1024,
    pendingReadsMax: config.pendingReadsMax ?? 10_000,
    quiesceAfterTicks: config.quiesceAfterTicks ?? 0,
    storageStallTicks: config.storageStallTicks ?? 0,
    persistCommitAlone: config.persistCommitAlone ?? false,
    isGone: config.isGone ?? nobody,
    rules: config.rules === undefined ? protocolRules : { ...protocolRules, ...config.rules },
  };
  assert(Number.isSafeInteger(config.id) && config.id >= 0, 'a node id is an integer from 0 on');
  assert(
    heartbeatTicks >= 1 && electionTicks > heartbeatTicks,
    'an election timeout is longer than a heartbeat interval',
  );
  assert(settings.appendBytesMax >= 1 && settings.pendingReadsMax >= 1, 'limits admit at least one');
  return settings;
}
