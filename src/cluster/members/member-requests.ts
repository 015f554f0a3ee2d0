import type { Uuid } from '../../base/index.ts';
import type { ApiError } from '../../metadata/index.ts';
import { ErrorCode } from '../../protocol/index.ts';
import type { NodeId, ReplicaId } from '../../raft/index.ts';

/** A node without metadata asks to become a member, or to be added to the group of `__meta` again. */
export interface JoinRequest {
  readonly nodeId: NodeId;
  readonly directoryId: Uuid;
  readonly raftHost: string;
  readonly raftPort: number;
  /** See EventLoop. */
  readonly owner?: NodeId;
  readonly featureLevelMin: number;
  readonly featureLevelMax: number;
}

export type JoinResponse = { readonly replicaId: ReplicaId };

/** A member announces the address at which it serves clients. */
export interface Registration {
  readonly nodeId: NodeId;
  readonly host: string;
  readonly port: number;
  readonly rack: string | null;
  readonly listeners?: string;
  /** See EventLoop. */
  readonly owner?: NodeId;
  readonly raftHost: string;
  readonly raftPort: number;
  readonly directoryId: Uuid;
  readonly incarnation: Uuid;
  readonly release: string;
  readonly featureLevelMin: number;
  /** The level up to which the controller may raise the cluster by itself. */
  readonly featureLevelMax: number;
}

export interface RegistrationRequest extends Registration {
  /** The highest level that the node supports, if it holds the cluster at a lower `featureLevelMax`. */
  readonly supportedLevelMax?: number;
}

/** Whether the node was refused for good, so that retrying does not help. */
export function isFinalRefusal(error: ApiError): boolean {
  return error.code === ErrorCode.DUPLICATE_BROKER_REGISTRATION || error.code === ErrorCode.INVALID_REGISTRATION;
}
