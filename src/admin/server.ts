import { Socket } from 'node:net';
import { Duplex } from 'node:stream';
import type { AuditActor } from '../api/index.ts';
import type { CommandAudit } from '../audit/index.ts';
import { type Logger, ProtobufError } from '../base/index.ts';
import type { ClusterAdmin, ClusterRecovery, RestoreStep } from '../cluster/index.ts';
import { ApiError, type Controller } from '../metadata/index.ts';
import { ErrorCode } from '../protocol/index.ts';
import {
  createGrpcServer,
  type GrpcCaller,
  GrpcCode,
  type GrpcHandler,
  type GrpcServer,
  type GrpcStatus,
} from './grpc-server.ts';
import { FORWARDED_FOR_HEADER, type Method, methods } from './methods.ts';
import { planToReply, statusToReply, stepToReply } from './replies.ts';

/** Limit of simultaneous connections of commands and tools; further ones are closed. */
const CONNECTIONS_MAX = 64;
/**
 * Idle time before TCP keep-alive checks whether the client's machine still exists. Otherwise its connection would
 * count towards the limit for ever.
 */
const KEEP_ALIVE_INITIAL_DELAY_MS = 60_000;
/** Limit of simultaneous calls on one connection. */
const CALLS_MAX = 16;
/** The largest request: a reassignment of some ten thousand partitions. */
const REQUEST_BYTES_MAX = 1_048_576;
const JOIN_TIMEOUT_MS = 60_000;
const TRANSFER_TIMEOUT_MS = 10_000;

/** Serves cluster commands on connections that the transport hands over. */
export interface AdminServer {
  /** Takes over the unread socket of a client that starts to speak HTTP/2. */
  accept(socket: object): void;
  /** Ends all calls and connections. */
  close(): void;
}

/** The cluster operations behind the admin commands. */
export interface ClusterOperations {
  readonly admin: ClusterAdmin;
  readonly controller: Pick<Controller, 'reassign'>;
  /** Undefined without an object store. */
  readonly recovery?: ClusterRecovery | undefined;
}

export interface AdminServerDependencies {
  /** Called for each command. Throws ApiError while this node is not part of its cluster. */
  readonly cluster: () => ClusterOperations;
  /** Returns undefined until this node has the cluster's metadata. */
  readonly audit?: () => CommandAudit | undefined;
  readonly logger: Logger;
}

/** Starts the service lazily at the first connection, since HTTP/2 takes 11 MB of memory. */
export function createAdminServer(dependencies: AdminServerDependencies): AdminServer {
  const { logger } = dependencies;
  const sockets = new Set<Duplex>();
  let service: Promise<GrpcServer> | undefined;
  let isClosed = false;
  return {
    async accept(socket) {
      if (!(socket instanceof Duplex)) return;
      if (isClosed || sockets.size >= CONNECTIONS_MAX) {
        socket.destroy();
        return;
      }
      if (socket instanceof Socket) socket.setKeepAlive(true, KEEP_ALIVE_INITIAL_DELAY_MS);
      sockets.add(socket);
      socket.once('close', () => sockets.delete(socket));
      socket.on('error', (error) => logger.debug({ err: error }, 'the connection of a command broke'));
      service ??= createGrpcServer({
        handlers: handlersOf(dependencies),
        statusOf: (error, path) => statusOf(error, path, logger),
        requestBytesMax: REQUEST_BYTES_MAX,
        callsMax: CALLS_MAX,
      });
      const server = await service;
      if (!isClosed && !socket.destroyed) server.accept(socket);
    },
    close() {
      isClosed = true;
      void service?.then((server) => server.close());
      for (const socket of sockets) socket.destroy();
    },
  };
}

function handlersOf({ cluster, audit }: AdminServerDependencies): ReadonlyMap<string, GrpcHandler> {
  const handlers = new Map<string, GrpcHandler>();
  const stream = <Request, Reply>(
    { path, requestDeserialize, responseSerialize }: Method<Request, Reply>,
    replies: (request: Request, cluster: ClusterOperations, signal: AbortSignal) => AsyncIterable<Reply>,
  ): void => {
    handlers.set(path, async function* (bytes, signal, caller) {
      const request = requestDeserialize(bytes);
      const plain = replies(request, cluster(), signal);
      const audited = audit?.()?.(path.slice(path.lastIndexOf('/') + 1), request, actorOf(caller), plain);
      for await (const reply of audited ?? plain) yield responseSerialize(reply);
    });
  };
  const unary = <Request, Reply>(
    method: Method<Request, Reply>,
    answer: (request: Request, cluster: ClusterOperations) => Promise<Reply>,
  ): void =>
    stream(method, async function* (request, operations) {
      yield await answer(request, operations);
    });

  unary(methods.Status, async (_request, { admin }) => statusToReply(await admin.status()));
  stream(methods.AddNode, ({ nodeId, timeoutMs }, { admin }, signal) =>
    admin.addNode(nodeId, timeoutMs || JOIN_TIMEOUT_MS, signal),
  );
  stream(methods.RemoveNode, ({ nodeId }, { admin }, signal) => admin.removeNode(nodeId, signal));
  unary(methods.CancelRemoval, async ({ nodeId }, { admin }) => {
    await admin.cancelRemoval(nodeId);
    return {};
  });
  unary(methods.TransferLeader, async ({ topic, partition, nodeId, timeoutMs }, { admin }) => {
    await admin.transferLeader({ topic, partition }, nodeId, timeoutMs || TRANSFER_TIMEOUT_MS);
    return {};
  });
  unary(methods.RestartPartition, async ({ topic, partition, offset }, { admin }) => {
    await admin.restartPartition({ topic, partition }, offset);
    return {};
  });
  unary(methods.PlanRebalance, async (request, { admin }) =>
    planToReply(await admin.planRebalance(rebalanceOptions(request))),
  );
  stream(methods.Rebalance, (request, { admin }, signal) => admin.rebalance(rebalanceOptions(request), signal));
  unary(methods.Reassign, async ({ moves }, { controller }) => {
    const wanted = moves.map(({ topic, partition, replicas, cancel }) => ({
      topic,
      partition,
      replicas: cancel ? null : replicas,
    }));
    const outcomes = await controller.reassign(wanted, { allowReplicationFactorChange: true });
    return { outcomes: outcomes.map((each) => ({ ...each, errorMessage: each.errorMessage ?? '' })) };
  });
  unary(methods.CheckMoves, async ({ moves }, { admin }) => ({
    outcomes: admin.checkMoves(moves).map((each) => ({ ...each, errorMessage: each.errorMessage ?? '' })),
  }));
  stream(methods.RestoreCluster, (request, { recovery }, signal) =>
    replies(recoveryOf(recovery).restoreCluster(request, signal)),
  );
  unary(methods.FreeNames, async (_request, { recovery }) => {
    await recoveryOf(recovery).freeNames();
    return {};
  });
  stream(methods.RestoreTopic, ({ topic, as, offset, timestampMs }, { recovery }, signal) => {
    const to = offset > 0 ? { offset } : timestampMs > 0 ? { timestampMs } : 'end';
    return replies(recoveryOf(recovery).restoreTopic({ topic, as, to }, signal));
  });
  return handlers;
}

function actorOf({ host, commonName, headers }: GrpcCaller): AuditActor {
  const visitor = headers[FORWARDED_FOR_HEADER];
  return {
    principal: commonName === undefined ? 'User:ANONYMOUS' : `User:CN=${commonName}`,
    host,
    via: 'admin',
    clientId: null,
    forwardedFor: typeof visitor === 'string' ? Buffer.from(visitor, 'base64').toString() : null,
  };
}

function recoveryOf(recovery: ClusterRecovery | undefined): ClusterRecovery {
  if (recovery !== undefined) return recovery;
  throw new ApiError(
    ErrorCode.INVALID_REQUEST,
    'This cluster has no object store to restore from. Set the address of one on all nodes, and restart them.',
  );
}

async function* replies(steps: AsyncIterable<RestoreStep>): AsyncIterable<ReturnType<typeof stepToReply>> {
  for await (const step of steps) yield stepToReply(step);
}

function rebalanceOptions({ replicationFactor }: { readonly replicationFactor: number }): {
  replicationFactor?: number;
} {
  return replicationFactor > 0 ? { replicationFactor } : {};
}

/** Converts an error to a gRPC status; the trailer has Kafka's error code. */
function statusOf(error: unknown, path: string, logger: Logger): GrpcStatus {
  if (error instanceof ProtobufError) return { code: GrpcCode.InvalidArgument, message: error.message };
  if (!(error instanceof ApiError)) logger.error({ err: error, method: path }, 'a command for the cluster failed');
  const code = error instanceof ApiError ? error.code : ErrorCode.UNKNOWN_SERVER_ERROR;
  return {
    code: grpcCodeOf(code),
    message: error instanceof Error ? error.message : String(error),
    metadata: { 'kafka-error-code': String(code) },
  };
}

function grpcCodeOf(errorCode: number): GrpcCode {
  switch (errorCode) {
    case ErrorCode.UNKNOWN_SERVER_ERROR:
      return GrpcCode.Internal;
    case ErrorCode.UNKNOWN_TOPIC_OR_PARTITION:
    case ErrorCode.BROKER_ID_NOT_REGISTERED:
      return GrpcCode.NotFound;
    case ErrorCode.REQUEST_TIMED_OUT:
      return GrpcCode.DeadlineExceeded;
    case ErrorCode.NOT_CONTROLLER:
    case ErrorCode.BROKER_NOT_AVAILABLE:
      return GrpcCode.Unavailable;
    default:
      return GrpcCode.FailedPrecondition;
  }
}
