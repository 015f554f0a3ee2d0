import { createHash } from 'node:crypto';
import { type Clock, nextEvent, Steps, type Uuid } from '../../base/index.ts';
import type { NodeCalls } from '../../cluster/index.ts';
import { LogError, type Offset } from '../../log/index.ts';
import { ApiError, type MetadataView, RESTORING } from '../../metadata/index.ts';
import { batchHeader, buildEmptyBatch, buildTransactionMarker, ErrorCode } from '../../protocol/index.ts';
import type { AppendResult, Partition } from '../../replication/index.ts';
import { RpcError } from '../../transport/index.ts';

const APPEND = 'recovery.append';
const APPEND_PIECE = 'recovery.append-piece';
const FINISH = 'recovery.finish';
const CALL_TIMEOUT_MS = 30_000;
/** Maximum time to wait for a partition's leader. */
const LEADER_WAIT_MS = 60_000;
const RETRY_MS = 500;
/** As base64, this fits into the 16 MiB of a call between nodes. A batch can be larger. */
const PIECE_BYTES = 11 << 20;

interface PartitionRequest {
  readonly topic: string;
  readonly topicId: Uuid;
  readonly partition: number;
}

interface AppendRequest extends PartitionRequest {
  /** Whole batches, base64. Batches already in the log are skipped. */
  readonly batches: string;
}

/** A part of batches that are too large for one call. They are appended when the last part has arrived. */
interface PieceRequest extends PartitionRequest {
  /** A hash of all pieces, so that a late call cannot mix those of different batches. */
  readonly hash: string;
  readonly index: number;
  readonly isLast: boolean;
  /** Base64. */
  readonly piece: string;
}

interface FinishRequest extends PartitionRequest {
  readonly startOffset: Offset;
  /** Absent from release 0.4. */
  readonly continueAt?: Offset;
}

export interface RefilledPartitions {
  get(topic: string, partition: number): Partition | undefined;
}

/** Lets other nodes write the batches of another log to partitions that this node leads. They keep their offsets. */
export function serveRefill(calls: NodeCalls, partitions: RefilledPartitions, clock: Clock): void {
  const led = ({ topic, topicId, partition: number }: PartitionRequest): Partition => {
    const partition = partitions.get(topic, number);
    if (partition?.topicId === topicId && partition.status.isLeader) return partition;
    throw new ApiError(ErrorCode.NOT_LEADER_OR_FOLLOWER, `This node does not lead ${topic}-${number}.`);
  };
  calls.serve(APPEND, async (request: AppendRequest) =>
    appendBatches(led(request), Buffer.from(request.batches, 'base64'), clock),
  );
  // The pieces of an interrupted transfer stay until the next one, or as long as the replica.
  const transfers = new WeakMap<Partition, { readonly hash: string; readonly pieces: Buffer[] }>();
  calls.serve(APPEND_PIECE, async (request: PieceRequest): Promise<Offset> => {
    const partition = led(request);
    const { hash, index, isLast, piece } = request;
    if (index === 0) transfers.set(partition, { hash, pieces: [] });
    const transfer = transfers.get(partition);
    if (transfer?.hash !== hash || transfer.pieces.length !== index)
      throw new ApiError(ErrorCode.REQUEST_TIMED_OUT, `${request.topic}-${request.partition} lacks a part of a batch.`);
    transfer.pieces.push(Buffer.from(piece, 'base64'));
    if (!isLast) return -1;
    transfers.delete(partition);
    return appendBatches(partition, Buffer.concat(transfer.pieces), clock);
  });
  calls.serve(FINISH, async (request: FinishRequest): Promise<void> => {
    const partition = led(request);
    try {
      await endEarlierAttempt(partition, request.continueAt ?? 0, clock);
      const { logStartOffset, highWatermark } = partition.status;
      const startOffset = Math.min(request.startOffset, highWatermark);
      if (startOffset > logStartOffset) await partition.deleteRecordsBefore(startOffset);
    } catch (error) {
      if (!(error instanceof LogError)) throw error;
      throw new ApiError(ErrorCode.KAFKA_STORAGE_ERROR, error.message);
    }
  });
}

/** Returns the end of the log. */
async function appendBatches(partition: Partition, bytes: Buffer, clock: Clock): Promise<Offset> {
  const steps = new Steps(clock);
  const appends: Promise<AppendResult>[] = [];
  let copiedTo = partition.status.logEndOffset;
  for (let at = 0; at < bytes.length; at += batchHeader.sizeBytes(bytes, at)) {
    if (batchHeader.baseOffset(bytes, at) < copiedTo) {
      // The rest of a batch for lost offsets is added when the log is finished.
      if (batchHeader.lastOffset(bytes, at) < copiedTo || batchHeader.recordsCount(bytes, at) === 0) continue;
      throw new ApiError(
        ErrorCode.INVALID_REQUEST,
        `${partition.topic}-${partition.partition} ends at offset ${copiedTo}, within a batch that is to be restored, so it cannot be completed. Delete the topic, or restore on empty data folders.`,
      );
    }
    // The stored log may still have the values that these tombstones delete, so their retention begins again.
    if (batchHeader.hasDeleteHorizon(bytes, at)) batchHeader.clearDeleteHorizon(bytes, at);
    appends.push(append(partition, bytes.subarray(at, at + batchHeader.sizeBytes(bytes, at)), copiedTo));
    copiedTo = batchHeader.lastOffset(bytes, at) + 1;
    if (steps.isOver) await steps.next();
  }
  checkAppended(partition, await Promise.all(appends));
  const { highWatermark, logEndOffset } = partition.status;
  // The next leader may lack the batches that were skipped, and would accept later ones after a gap.
  if (highWatermark < logEndOffset) {
    throw new ApiError(ErrorCode.REQUEST_TIMED_OUT, `${partition.topic}-${partition.partition} is not replicated yet.`);
  }
  return logEndOffset;
}

/**
 * An attempt of an earlier release may have appended records of which this one knows nothing.
 * Aborts their open transactions, and skips the lost offsets behind them.
 */
async function endEarlierAttempt(partition: Partition, continueAt: Offset, clock: Clock): Promise<void> {
  const open = (await partition.activeProducers()).filter(({ currentTxnStartOffset }) => currentTxnStartOffset !== -1);
  // The request may be a late one, after which clients have begun transactions.
  if (partition.settings.remoteSource !== RESTORING) return;
  const appends: Promise<AppendResult>[] = [];
  let end = partition.status.logEndOffset;
  for (const { producerId, producerEpoch } of open) {
    const timestampMs = clock.wallMs();
    const marker = buildTransactionMarker({
      producerId: Number(producerId),
      producerEpoch,
      coordinatorEpoch: 0,
      committed: false,
      timestampMs,
    });
    batchHeader.setBaseOffset(marker, 0, end);
    appends.push(append(partition, marker, end++));
  }
  if (end < continueAt) appends.push(append(partition, buildEmptyBatch(end, continueAt), end));
  checkAppended(partition, await Promise.all(appends));
}

function append(partition: Partition, batch: Buffer, copiedTo: Offset): Promise<AppendResult> {
  const options = { acks: -1, origin: 'coordinator', timeoutMs: CALL_TIMEOUT_MS, apiVersion: -1 } as const;
  return partition.append(batch, { ...options, baseOffset: batchHeader.baseOffset(batch, 0), copiedTo });
}

function checkAppended({ topic, partition }: Partition, results: readonly AppendResult[]): void {
  const failed = results.find(({ errorCode }) => errorCode !== ErrorCode.NONE);
  if (failed === undefined) return;
  throw new ApiError(failed.errorCode, failed.errorMessage ?? `${topic}-${partition} cannot be written.`);
}

export interface RefillOptions {
  readonly calls: NodeCalls;
  readonly metadata: MetadataView;
  readonly clock: Clock;
}

export interface TopicToFill {
  readonly name: string;
  readonly id: Uuid;
}

/**
 * Sends batches to the leader of a partition, whichever node that is, and returns the end of its log. An empty buffer
 * only queries the end. Rejects with ApiError.
 */
export function sendBatches(
  options: RefillOptions,
  topic: TopicToFill,
  partition: number,
  batches: Buffer,
): Promise<Offset> {
  if (batches.length <= PIECE_BYTES)
    return askLeader(options, APPEND, topic, partition, [{ batches: batches.toString('base64') }]);
  const hash = createHash('sha256').update(batches).digest('base64');
  const length = Math.ceil(batches.length / PIECE_BYTES);
  const pieces = Array.from({ length }, (_, index) => ({
    hash,
    index,
    isLast: index === length - 1,
    piece: batches.toString('base64', index * PIECE_BYTES, (index + 1) * PIECE_BYTES),
  }));
  return askLeader(options, APPEND_PIECE, topic, partition, pieces);
}

/** Call after the last batch. Moves the log start to `startOffset`, which may be inside a batch. */
export function finishLog(
  options: RefillOptions,
  topic: TopicToFill,
  partition: number,
  { startOffset, continueAt }: Required<Omit<FinishRequest, keyof PartitionRequest>>,
): Promise<void> {
  return askLeader(options, FINISH, topic, partition, [{ startOffset, continueAt }]);
}

/** Sends the requests in order to one leader, and returns the last result. A retry begins with the first. */
async function askLeader<Result>(
  { calls, metadata, clock }: RefillOptions,
  method: string,
  { name, id }: TopicToFill,
  partition: number,
  requests: readonly object[],
): Promise<Result> {
  const deadlineMs = clock.monotonicMs() + LEADER_WAIT_MS;
  for (;;) {
    const leaderId = metadata.topicById(id)?.partitions[partition]?.leaderId ?? -1;
    const ask = (request: object): Promise<Result> =>
      calls.call(leaderId, method, { topic: name, topicId: id, partition, ...request }, CALL_TIMEOUT_MS);
    try {
      if (leaderId !== -1) {
        for (const request of requests.slice(0, -1)) await ask(request);
        return await ask(requests.at(-1)!);
      }
    } catch (error) {
      const mayPass = error instanceof RpcError || (error instanceof ApiError && RETRIABLE.has(error.code));
      if (!mayPass) throw error;
    }
    if (clock.monotonicMs() > deadlineMs) {
      throw new ApiError(ErrorCode.LEADER_NOT_AVAILABLE, `${name}-${partition} has no leader that can be written to.`);
    }
    await nextEvent(clock, RETRY_MS, (done) => metadata.onChange(done));
  }
}

/** Retriable errors. A retry is safe, because batches that the log already has are skipped. */
const RETRIABLE: ReadonlySet<number> = new Set([
  ErrorCode.NOT_LEADER_OR_FOLLOWER,
  ErrorCode.REQUEST_TIMED_OUT,
  // An earlier attempt was still appending.
  ErrorCode.OFFSET_OUT_OF_RANGE,
  ErrorCode.NOT_ENOUGH_REPLICAS,
  ErrorCode.NOT_ENOUGH_REPLICAS_AFTER_APPEND,
]);
