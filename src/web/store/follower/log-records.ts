import {
  batchRecords,
  eachRecord,
  type Fetcher,
  KafkaClient,
  type ReadNetwork,
  visibleBatches,
} from '../../../client/index.ts';
import { batchHeader, iterateBatches, type KafkaRecord, RecordsError } from '../../../protocol/index.ts';
import { type NodeFacts, nodeNetwork } from '../../api/index.ts';
import { type KnownPartition, readCommittedRange } from '../../scan/index.ts';

/** Fewer records than this are fetched from the broker instead of being read from segment files. */
const TAIL_RECORDS = 20_000;
const FETCH_BYTES = 1024 * 1024;

export interface LogSource {
  readonly network: ReadNetwork;
  readonly fetcher: Pick<Fetcher, 'read'>;
  /** Throws RecordsError at a damaged batch of the leader. */
  readonly checksCrc?: boolean;
}

/** Reads with the permissions of the node. */
export function ownNetwork(facts: NodeFacts, clientId: string, relay: Parameters<typeof nodeNetwork>[1]): ReadNetwork {
  return facts.login === undefined ? new KafkaClient([facts.kafka], clientId) : nodeNetwork(facts.nodeId, relay);
}

export interface LogPiece {
  readonly records: Iterable<KafkaRecord>;
  readonly isAppendTime: boolean;
  /** All committed records before this offset were read. It also passes markers and aborted records. */
  readonly next: number;
}

/**
 * Reads a large backlog from the segment files, and the newest records as a consumer does. It may end before `to`: a
 * new leader may not yet know what is committed.
 */
export async function* logRecords(
  { network, fetcher, checksCrc = false }: LogSource,
  own: KnownPartition,
  from: number,
  to: number,
  signal?: AbortSignal,
): AsyncGenerator<LogPiece, void> {
  let next = from;
  function* piecesOf(batches: Buffer): Generator<LogPiece, void> {
    for (const at of iterateBatches(batches)) {
      if (checksCrc && batchHeader.crc(batches, at) !== batchHeader.computeCrc(batches, at))
        throw new RecordsError('corrupt', 'the CRC of the batch is wrong');
      const records = eachRecord(batchRecords(batches, at, next, to));
      next = Math.min(to, Math.max(next, batchHeader.lastOffset(batches, at) + 1));
      yield { records, isAppendTime: batchHeader.isLogAppendTime(batches, at), next };
    }
  }
  if (to - from > TAIL_RECORDS)
    for await (const batches of readCommittedRange(network, own, from, to, signal)) yield* piecesOf(batches);
  const { topic, topicId, partition } = own;
  while (next < to) {
    // A leader sends at least one batch.
    const limits = { maxBytes: to - next === 1 ? 1 : FETCH_BYTES, maxWaitMs: 0 };
    const fetched = await fetcher.read({ topic, topicId, partition, offset: next }, limits);
    if (fetched.nextOffset === next) return;
    for (const batches of visibleBatches(fetched, to)) yield* piecesOf(batches);
    next = Math.min(to, fetched.nextOffset);
    yield { records: [], isAppendTime: false, next };
  }
}
