import assert from 'node:assert/strict';
import type { TestContext } from 'node:test';
import { listClusters } from '../../src/disaster-recovery/source/cluster-listing.ts';
import { readClusterSource } from '../../src/disaster-recovery/source/cluster-source.ts';
import { type ObjectStore, ObjectStoreError } from '../../src/object-store/index.ts';
import { ErrorCode } from '../../src/protocol/index.ts';
import type { RaftPartition } from '../../src/replication/raft-partition.ts';
import { eventually } from '../support/patience.ts';
import { TransactionalClient } from '../support/transactional-client.ts';
import type { LostCluster } from './lab.ts';

/** The options of a topic that uploads only the segments that a test closes. */
export const TIERED = '--config remote.storage.enable=true --config remote.copy.interval.ms=-1';

export function partitionOf({ servers }: LostCluster, topic: string, partition = 0): RaftPartition {
  return servers[0]!.partitions.get(topic, partition) as RaftPartition;
}

/** Closes the segment when the log has reached `endOffset`, and waits for its upload. */
export async function upload(partition: RaftPartition, endOffset: number): Promise<void> {
  await eventually(() => partition.status.highWatermark >= endOffset, 'the records');
  await partition.closeSegment();
  await uploaded(partition, endOffset);
}

export async function uploaded(partition: RaftPartition, endOffset: number): Promise<void> {
  await eventually(() => (partition.status.remoteHead?.endOffset ?? 0) >= endOffset, 'the upload');
}

/** Waits until the snapshots of the only cluster in the store have this high watermark. */
export async function savedEnd(store: ObjectStore, topic: string, partition: number, offset: number): Promise<void> {
  await eventually(async () => {
    // The mark of a restore without snapshots is listed as a cluster too, before or after the random id.
    const cluster = [...(await listClusters(store)).values()].find(({ copies }) => copies.size > 0);
    const source = cluster && (await readClusterSource(store, cluster, '_schemas'));
    const id = source?.metadata?.topic(topic)?.id;
    return id !== undefined && source?.watermarks.get(id, partition)?.highWatermark === offset;
  }, 'the snapshot of the watermarks');
}

/** Writes transactions to `orders`. */
export async function startProducer(t: TestContext, { bootstrapServers }: LostCluster) {
  const client = await TransactionalClient.start(Number(bootstrapServers.split(':')[1]), 'writer', 2);
  t.after(() => client.close());
  return {
    write: (partition: number, value: string) =>
      eventually(async () => (await client.produce('orders', partition, value)) === ErrorCode.NONE, 'the record'),
    commit: async () => assert.equal(await client.end(true), ErrorCode.NONE),
  };
}

export async function keysUnder(store: ObjectStore, prefix = ''): Promise<string[]> {
  const keys: string[] = [];
  for await (const { key } of store.list(prefix)) keys.push(key);
  return keys;
}

export async function keysOf(store: ObjectStore, pattern: RegExp): Promise<string[]> {
  return (await keysUnder(store)).filter((key) => pattern.test(key));
}

/** The keys of the topic `orders` that contain `part`. */
export async function keysOfOrders(store: ObjectStore, part = ''): Promise<string[]> {
  return (await keysUnder(store, 'topics/orders/')).filter((key) => key.includes(part));
}

/** Lets the requests for some keys fail, until the returned function is called. */
export function refuse(store: ObjectStore, method: 'get' | 'put' | 'upload', pattern: RegExp): () => void {
  const real = store[method];
  const refusing = (key: string, ...rest: unknown[]): unknown =>
    pattern.test(key)
      ? Promise.reject(new ObjectStoreError('busy', 'no answer'))
      : Reflect.apply(real, store, [key, ...rest]);
  Object.assign(store, { [method]: refusing });
  return () => void Object.assign(store, { [method]: real });
}
