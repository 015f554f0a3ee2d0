// The work that was under way when writers.ts ended its servers must go on.
import { findOffsets } from '../../src/client/index.ts';
import { equal, expect, until } from '../../test/support/system/expect.ts';
import { FOLDER, type Kind } from './archives.ts';
import { digest, readRecords, recordFacts } from './contents.ts';
import type { Nodes } from './nodes.ts';
import { acquire, endTransaction, PATIENCE_MS, sendInTransaction } from './requests.ts';
import type { Json, Session } from './session.ts';
import { TOPICS } from './workload.ts';

export type Step = (session: Session, nodes: Nodes) => Promise<void>;

export const BACKUP = `backup --all --groups billing,readers --to ${FOLDER}/backup`;
/** Asks ListOffsets for the last offset in the object store (KIP-1005). */
const LATEST_TIERED = -5;

export const SEQUELS: Readonly<Record<Kind, Step>> = {
  async store(session) {
    await resumeClients(session);
    await uploaded(session, 'payments');
    await session.chronik(`restore payments --from ${FOLDER}/store --tiered --as copy -c remote.storage.enable=false`);
    await expectSame(session, 'copy', session, 'payments');
    await session.chronik('topic delete copy');
  },

  async backup(session) {
    await resumeClients(session);
    await session.chronik(BACKUP);
    await session.chronik(`backup verify --from ${FOLDER}/backup`);
    const restore = `restore --from ${FOLDER}/backup --no-groups --without-deleted`;
    for (const topic of TOPICS) {
      await session.chronik(`${restore} ${topic} --as copy-${topic}`);
      await expectSame(session, `copy-${topic}`, session, topic);
      await session.chronik(`topic delete copy-${topic}`);
    }
    await session.chronik(`${restore} again --generation 1 --as deleted`);
    const labels = (await readRecords(session, 'deleted')).map((record) => record.split(' ')[6]);
    equal(labels, Array(6).fill('deleted'), 'records of the deleted topic');
  },

  async link(session, nodes) {
    const source = session.atSource();
    await nodes.start([1]);
    await resumeClients(source);
    // This fails if the link has forgotten that `readers` has moved: the group would count as diverged.
    await session.chronik(`link promote move --quiet-seconds 1 --timeout ${PATIENCE_MS / 1_000}`);
    for (const topic of TOPICS) await expectSame(session, topic, source, topic);
    equal(await committedOffsets(session, 'billing'), [30, 30], 'offsets of the group that has stayed');
    equal(await committedOffsets(session, 'readers'), [150], 'offsets of the group that has moved');
  },

  async move(session) {
    await resumeClients(session);
    const compareReplicas = async (topic: string): Promise<void> => {
      const expected = await recordFacts(session, topic);
      for (const node of topic === 'moved' ? [2, 3] : [1, 2, 3]) {
        if (await lead(session, topic, node))
          equal(await recordFacts(session, topic), expected, `${topic} on node ${node}`);
      }
    };
    await Promise.all([...TOPICS, 'moved'].map(compareReplicas));
  },
};

/** Starts the nodes. The target of the move comes last, so that the move is seen before it can end. */
export async function finishMove(session: Session, nodes: Nodes): Promise<void> {
  const replicas = async (): Promise<string> =>
    (await session.client.metadata(['moved'])).topics[0]!.partitions[0]!.replicaNodes.toSorted().join();
  await nodes.start([0, 1]);
  equal(await replicas(), '1,2,3', 'replicas during the move');
  await nodes.start();
  await until(PATIENCE_MS, 'the move ends', async () => (await replicas()) === '2,3');
}

/** Commits the open transaction, and reads on in the share group. */
async function resumeClients(session: Session): Promise<void> {
  const { client } = session;
  const before = await readRecords(session, 'payments', 'read_uncommitted');
  const kept = before.filter((record) => !record.includes('aborted'));
  const describe = (): Promise<Json> => session.peek('transaction describe long-open');
  const transaction = await describe();
  // The partition must know this sequence number, and drop the batch.
  const last = kept.filter((record) => record.includes('open')).length - 1;
  const repeated = { value: Buffer.from('repeated'), timestamp: Date.now() };
  await sendInTransaction(client, transaction, { topic: 'payments', partition: 0 }, last, repeated);
  await endTransaction(client, transaction, true);
  await until(PATIENCE_MS, 'the commit ends', async () => (await describe()).state === 'COMPLETE_COMMIT');
  equal(digest(await readRecords(session, 'payments')), digest(kept), 'payments after the commit');
  equal(await acquire(client, 'jobs', 'again', []), [2, 3, 6, 7, 9], 'offsets that the share group has not accepted');
}

async function expectSame(session: Session, copy: string, origin: Session, topic: string): Promise<void> {
  const [copied, original] = await Promise.all([readRecords(session, copy), readRecords(origin, topic)]);
  expect(original.length > 0, `${topic} is empty`);
  // A backup keeps what compaction has removed since it was saved.
  const current = copied.filter((record) => !record.includes('outdated'));
  equal(digest(current), digest(original), `the copy of ${topic}`);
}

export async function committedOffsets(session: Session, group: string): Promise<number[]> {
  return (await session.peek(`group describe ${group}`)).offsets.map(({ committed }: Json) => committed);
}

/** Waits until the object store has all stable records of a topic. */
export async function uploaded({ client }: Session, topic: string): Promise<void> {
  const partitions = [...(await client.metadata([topic])).topics[0]!.partitions.keys()];
  const ends = await findOffsets(client, topic, partitions, -1, false);
  await until(PATIENCE_MS, `${topic} is uploaded`, async () => {
    const stored = await findOffsets(client, topic, partitions, LATEST_TIERED, true);
    return partitions.every((each) => stored.get(each)!.offset + 1 >= ends.get(each)!.offset);
  });
}

/** Makes a node the leader of all partitions of a topic. Returns whether a leader has changed. */
export async function lead(session: Session, topic: string, node: number): Promise<boolean> {
  const others = async () =>
    (await session.client.metadata([topic])).topics[0]!.partitions.filter(({ leaderId }) => leaderId !== node);
  await until(PATIENCE_MS, `${topic} is in sync on node ${node}`, async () =>
    (await others()).every(({ isrNodes }) => isrNodes.includes(node)),
  );
  const changing = await others();
  for (const { partitionIndex } of changing)
    await session.chronik(`cluster transfer-leader ${topic} ${partitionIndex} --to ${node}`);
  await until(PATIENCE_MS, `node ${node} leads ${topic}`, async () => (await others()).length === 0);
  return changing.length > 0;
}
