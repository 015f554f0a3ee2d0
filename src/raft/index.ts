export { initialLog } from './bootstrap.ts';
export { decodeConfChange, encodeConfChange } from './conf-change-codec.ts';
export type { RaftConfig } from './config.ts';
export { reconfigure } from './configuration.ts';
export { changesToSoleVoter } from './forced-membership.ts';
export {
  type ConfChange,
  ConfChangeOp,
  ConfChangeTransition,
  type MemberChange,
  type MembershipConfig,
  type ReplicaIds,
} from './membership-types.ts';
export {
  type AppendMessage,
  type AppendResponseMessage,
  type HeartbeatMessage,
  type HeartbeatResponseMessage,
  type Message,
  MessageType,
  type ReadIndexMessage,
  type ReadIndexResponseMessage,
  type Snapshot,
  type SnapshotMessage,
  type StorageAppendedMessage,
  type TimeoutNowMessage,
  type TransferLeaderMessage,
  type VoteMessage,
  type VoteResponseMessage,
} from './message-types.ts';
export { createRaftNode, type RaftNodeFactory, raftNodeFactory } from './node.ts';
export type {
  PeerStatus,
  PeerView,
  ProposeResult,
  RaftNode,
  RaftStatus,
  ReadResult,
  RefusalReason,
  ReplicationState,
} from './raft-node.ts';
export type { AppendWork, EntryLoad, ReadState, Ready, Role } from './ready.ts';
export { memberChange, replicaIdOf, replicaIdsField } from './replica-ids.ts';
export { type ProtocolRules, protocolRules } from './rules.ts';
export type { SendGate } from './send-gate.ts';
export type { Storage } from './storage.ts';
export { storedVote, votedFor } from './stored-vote.ts';
export {
  type Entry,
  EntryKind,
  FORCED_TERM_STEP,
  type HardState,
  type Index,
  NO_NODE,
  type NodeId,
  type ReplicaId,
  type Term,
} from './types.ts';
