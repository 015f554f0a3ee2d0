import { joinGroupApi } from '../../../src/protocol/generated/join-group.ts';
import { offsetFetchApi } from '../../../src/protocol/generated/offset-fetch.ts';
import { syncGroupApi } from '../../../src/protocol/generated/sync-group.ts';
import { ErrorCode } from '../../../src/protocol/index.ts';
import { until } from '../../../test/support/system/expect.ts';
import { type Place, patiently } from '../../../test/support/system/transactional-id.ts';
import { nameOf, type Script, type ScriptRun } from './script.ts';

const EMPTY = Buffer.alloc(0);

/** The committed offset of a group, or the error. `requireStable`: as exactly-once consumers ask. */
async function committed(run: ScriptRun, groupId: string, place: Place, requireStable: boolean): Promise<string> {
  const topics = [{ name: place.topic, partitionIndexes: [place.partition] }];
  const answer = await run.wire.call(offsetFetchApi, 7, { groupId, topics, requireStable });
  const found = answer.topics[0]!.partitions[0]!;
  return found.errorCode === ErrorCode.NONE ? `offset ${found.committedOffset}` : nameOf(found.errorCode);
}

function offsets(protocol: 1 | 2): Script {
  return async (run) => {
    const place = await run.topic();
    const group = run.name('group');
    await run.coordinator(group, 0);
    const id = await run.id(protocol);
    await run.patient('commit an offset before the group is added', () => id.commitOffset(group, place, 3));
    if (protocol === 1) await run.patient('add the group', () => id.addOffsets(group));
    await run.patient('commit an offset', () => id.commitOffset(group, place, 5));
    await run.step('committed before the end', committed(run, group, place, false));
    await run.step('committed before the end, stable', committed(run, group, place, true));
    await run.patient('commit', () => id.end(true));
    await until(10_000, 'the offset is stable', async () => (await committed(run, group, place, true)) === 'offset 5');
    if (protocol === 1) await run.patient('add the group again', () => id.addOffsets(group));
    await run.patient('commit a second offset', () => id.commitOffset(group, place, 9));
    await run.patient('abort', () => id.end(false));
    await until(10_000, 'the offset is back', async () => (await committed(run, group, place, true)) === 'offset 5');
    if (protocol === 1) await run.patient('add an empty group', () => id.addOffsets(''));
    await run.patient('commit an offset of an empty group', () => id.commitOffset('', place, 1));
    await run.step('commit an offset of an unknown topic', commitUnknown(run, id.protocol));
  };
}

async function commitUnknown(run: ScriptRun, protocol: 1 | 2): Promise<number> {
  const id = await run.id(protocol);
  const group = run.name('unknown');
  await run.coordinator(group, 0);
  if (protocol === 1) await patiently(() => id.addOffsets(group));
  return patiently(() => id.commitOffset(group, { topic: 'answers-no-such-topic', partition: 0 }, 1));
}

/** Fencing by the generation of the group (KIP-447). */
function generations(protocol: 1 | 2): Script {
  return async (run) => {
    const place = await run.topic();
    const groupId = run.name('members');
    await run.coordinator(groupId, 0);
    const join = {
      groupId,
      sessionTimeoutMs: 30_000,
      rebalanceTimeoutMs: 30_000,
      protocolType: 'consumer',
      protocols: [{ name: 'range', metadata: EMPTY }],
    };
    const first = await run.wire.call(joinGroupApi, 5, { ...join, memberId: '' });
    const { memberId, generationId } = await run.wire.call(joinGroupApi, 5, { ...join, memberId: first.memberId });
    const assignments = [{ memberId, assignment: EMPTY }];
    await run.wire.call(syncGroupApi, 3, { groupId, generationId, memberId, assignments });
    const id = await run.id(protocol);
    if (protocol === 1) await run.patient('add the group', () => id.addOffsets(groupId));
    const commit = (member: { generationId?: number; memberId?: string }) =>
      patiently(() => id.commitOffset(groupId, place, 5, member));
    await run.step('commit as the member', commit({ generationId, memberId }));
    await run.step('commit with an older generation', commit({ generationId: generationId - 1, memberId }));
    await run.step('commit with a newer generation', commit({ generationId: generationId + 1, memberId }));
    await run.step('commit as another member', commit({ generationId, memberId: 'nobody' }));
    await run.step('commit as no member', commit({}));
    await run.step('commit with a generation only', commit({ generationId }));
    await run.patient('commit the transaction', () => id.end(true));
  };
}

export const transactionalOffsets: Readonly<Record<string, Script>> = {
  'offsets, protocol 1': offsets(1),
  'offsets, protocol 2': offsets(2),
  'generations, protocol 1': generations(1),
  'generations, protocol 2': generations(2),
};
