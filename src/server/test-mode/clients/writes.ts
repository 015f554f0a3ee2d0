import { ErrorCode, errorInfo, type ProduceRequest, type ProduceResponseInput } from '../../../protocol/index.ts';
import type { Message } from '../request-subjects.ts';
import type { ClientConnection } from './connections.ts';
import { type PartitionName, partitionItems } from './partition-items.ts';
import type { ClientCall } from './positions.ts';
import { keyOf } from './starts.ts';

export interface FailedWrite {
  readonly connection: ClientConnection;
  readonly partition: PartitionName;
  readonly atMs: number;
}

/** Knows the producers that may send records again. */
export class Writes {
  /** By client id and partition, until a later write has an answer that ends the retries. */
  readonly #failed = new Map<string, FailedWrite>();

  get failed(): FailedWrite[] {
    return [...this.#failed.values()];
  }

  clear(): void {
    this.#failed.clear();
  }

  async handle({ handler, context, request, connection, metadata, wasHeld }: ClientCall): Promise<unknown> {
    const { acks, transactionalId, topicData } = request as unknown as ProduceRequest;
    // The reset ends an open transaction, and a later one must not lose a part of its records.
    if (transactionalId) return handler.handle(context, request);
    if (wasHeld) return acks === 0 ? undefined : confirmation(topicData);
    const partitions = [...partitionItems(topicData, metadata())].map(([partition]) => partition);
    const response = (await handler.handle(context, request)) as Message | undefined;
    if (acks === 0) return response;
    const results = new Map(partitionItems(response?.['responses'], metadata()));
    for (const partition of partitions) {
      const errorCode = results.get(partition)?.['errorCode'] as number | undefined;
      const isLost = errorCode === undefined || connection.cutInTest !== undefined;
      const key = keyOf(connection.clientId, partition);
      if (isLost || errorInfo.get(errorCode)?.retriable)
        this.#failed.set(key, { connection, partition, atMs: performance.now() });
      else this.#failed.delete(key);
    }
    return response;
  }
}

/** Records that arrive during a reset count as written just before it. An error would make the producer retry. */
function confirmation(topicData: ProduceRequest['topicData']): ProduceResponseInput {
  const responses = topicData.map(({ name, topicId, partitionData }) => {
    const partitionResponses = partitionData.map(({ index }) => ({ index, errorCode: ErrorCode.NONE, baseOffset: 0 }));
    return { name, topicId, partitionResponses };
  });
  return { responses };
}
