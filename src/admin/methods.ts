import {
  Empty,
  NodeRequest,
  PlanReply,
  Progress,
  ReassignReply,
  ReassignRequest,
  RebalanceRequest,
  RestartPartitionRequest,
  RestoreClusterRequest,
  RestoreStep,
  RestoreTopicRequest,
  StatusReply,
  TransferLeaderRequest,
} from './messages.ts';
import { type Decoded, decode, encode, type MessageType } from './protobuf.ts';

const SERVICE = 'chronik.admin.v1.ClusterAdmin';

/** Header with which the console names the user and address that it acts for, in Base64. */
export const FORWARDED_FOR_HEADER = 'chronik-forwarded-for';

/** A method of the service, in the form that grpc-js expects. */
export interface Method<Request, Reply> {
  readonly path: string;
  readonly requestStream: false;
  readonly responseStream: boolean;
  readonly requestSerialize: (request: Request) => Buffer;
  readonly requestDeserialize: (bytes: Buffer) => Request;
  readonly responseSerialize: (reply: Reply) => Buffer;
  readonly responseDeserialize: (bytes: Buffer) => Reply;
}

function method<Request extends MessageType, Reply extends MessageType>(
  name: string,
  request: Request,
  reply: Reply,
  responseStream: boolean,
): Method<Decoded<Request>, Decoded<Reply>> {
  return {
    path: `/${SERVICE}/${name}`,
    requestStream: false,
    responseStream,
    requestSerialize: (message) => encode(request, message),
    requestDeserialize: (bytes) => decode(request, bytes),
    responseSerialize: (message) => encode(reply, message),
    responseDeserialize: (bytes) => decode(reply, bytes),
  };
}

/** The service ClusterAdmin of docs/chronik-admin.proto. */
export const methods = {
  Status: method('Status', Empty, StatusReply, false),
  AddNode: method('AddNode', NodeRequest, Progress, true),
  RemoveNode: method('RemoveNode', NodeRequest, Progress, true),
  CancelRemoval: method('CancelRemoval', NodeRequest, Empty, false),
  TransferLeader: method('TransferLeader', TransferLeaderRequest, Empty, false),
  RestartPartition: method('RestartPartition', RestartPartitionRequest, Empty, false),
  PlanRebalance: method('PlanRebalance', RebalanceRequest, PlanReply, false),
  Rebalance: method('Rebalance', RebalanceRequest, Progress, true),
  Reassign: method('Reassign', ReassignRequest, ReassignReply, false),
  CheckMoves: method('CheckMoves', ReassignRequest, ReassignReply, false),
  RestoreCluster: method('RestoreCluster', RestoreClusterRequest, RestoreStep, true),
  FreeNames: method('FreeNames', Empty, Empty, false),
  RestoreTopic: method('RestoreTopic', RestoreTopicRequest, RestoreStep, true),
};
