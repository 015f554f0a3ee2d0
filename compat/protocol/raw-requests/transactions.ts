import { fetchApi } from '../../../src/protocol/generated/fetch.ts';
import { ErrorCode } from '../../../src/protocol/index.ts';
import { pause } from '../../../test/support/system/expect.ts';
import { type Place, patiently, TransactionalId } from '../../../test/support/system/transactional-id.ts';
import type { Wire } from '../../../test/support/system/wire.ts';
import type { Script, ScriptRun } from './script.ts';

const NOWHERE: Place = { topic: 'answers-no-such-topic', partition: 0 };
/** The timeout of transactions that are left open, and when the broker has certainly aborted them. */
const SHORT_MS = 300;
const ABORTED_MS = 2_500;
const STABLE_MS = 5_000;

/** Adds the partition first, as clients of protocol 1 must. */
async function begin(id: TransactionalId, place: Place, value = 'x'): Promise<number> {
  const added = id.protocol === 1 ? await patiently(() => id.add(place)) : ErrorCode.NONE;
  return added === ErrorCode.NONE ? patiently(() => id.produce(place, [value])) : added;
}

/**
 * The end of what a read_committed consumer can read, and of the partition, once all transactions have ended; if one
 * does not, after 5 s.
 */
async function ends(wire: Wire, { topic, partition }: Place): Promise<string> {
  const deadline = performance.now() + STABLE_MS;
  for (;;) {
    const partitions = [{ partition, fetchOffset: 0, partitionMaxBytes: 1 << 20 }];
    const topics = [{ topic, partitions }];
    const request = { maxWaitMs: 0, minBytes: 0, maxBytes: 1 << 20, isolationLevel: 1, topics };
    const { lastStableOffset, highWatermark } = (await wire.call(fetchApi, 11, request)).responses[0]!.partitions[0]!;
    const isStable = lastStableOffset === highWatermark;
    if (isStable || performance.now() > deadline) return `stable to ${lastStableOffset} of ${highWatermark}`;
    await pause(20);
  }
}

/** Orders of requests that both protocols allow, and those that neither does. */
function ending(protocol: 1 | 2): Script {
  return async (run: ScriptRun) => {
    const place = await run.topic();
    const id = await run.id(protocol);
    await run.step('commit an empty transaction', id.end(true));
    await run.step('abort an empty transaction', id.end(false));
    await run.step('epoch after that', `${id.epoch}`);
    await run.step('begin', begin(id, place));
    await run.patient('commit', () => id.end(true, true));
    await run.patient('commit again', () => id.end(true, true));
    await run.patient('abort after the commit', () => id.end(false, true));
    await run.patient('commit once more', () => id.end(true));
    await run.step('epoch after the commit', `${id.epoch}`);
    await run.step('begin the next', begin(id, place));
    await run.patient('abort', () => id.end(false, true));
    await run.patient('abort again', () => id.end(false, true));
    await run.patient('commit after the abort', () => id.end(true, true));
    await run.step('ends', ends(run.wire, place));
  };
}

function wrongIdentity(protocol: 1 | 2): Script {
  return async (run: ScriptRun) => {
    const place = await run.topic();
    const id = await run.id(protocol);
    await patiently(() => id.init());
    const { producerId, epoch } = id;
    const group = run.name('group');
    await run.coordinator(group, 0);
    await run.step('begin', begin(id, place));
    for (const [what, wrong] of [
      ['an older epoch', { producerId, epoch: epoch - 1 }],
      ['a newer epoch', { producerId, epoch: epoch + 1 }],
      ['another producer id', { producerId: producerId + 100_000, epoch }],
    ] as const) {
      Object.assign(id, wrong);
      await run.step(`add a partition with ${what}`, id.add(place));
      await run.step(`produce with ${what}`, id.produce(place, ['wrong'], 0));
      await run.step(`add offsets with ${what}`, id.addOffsets(group));
      await run.step(`commit an offset with ${what}`, id.commitOffset(group, place, 1));
      await run.step(`commit with ${what}`, id.end(true, true));
      Object.assign(id, { producerId, epoch });
    }
    await run.patient('commit', () => id.end(true, true));
    await run.step('ends', ends(run.wire, place));
    for (const [what, wrong] of [
      ['another producer id', { producerId: producerId + 100_000, epoch }],
      ['an older epoch', { producerId, epoch: epoch - 1 }],
      ['a newer epoch', { producerId, epoch: epoch + 5 }],
    ] as const) {
      Object.assign(id, wrong);
      await run.patient(`start with ${what}`, () => id.init(60_000, true));
    }
    const unknown = new TransactionalId(run.wire, run.name('unknown'), protocol);
    Object.assign(unknown, { producerId, epoch });
    await run.coordinator(unknown.name, 1);
    await run.step('add a partition to an unknown id', unknown.add(place));
    await run.step('produce with an unknown id', unknown.produce(place, ['x'], 0));
    await run.step('add offsets to an unknown id', unknown.addOffsets(group));
    await run.step('commit an unknown id', unknown.end(true));
  };
}

function fencing(protocol: 1 | 2): Script {
  return async (run: ScriptRun) => {
    const place = await run.topic();
    const former = await run.id(protocol);
    await run.step('begin', begin(former, place));
    const next = new TransactionalId(run.wire, former.name, protocol);
    await run.patient('the next producer takes over', () => next.init());
    await run.step('same producer id', `${next.producerId === former.producerId}`);
    await run.step('epochs later', `${next.epoch - former.epoch}`);
    await run.step('the former one produces', former.produce(place, ['late']));
    await run.step('the former one adds a partition', former.add(place));
    await run.step('the former one commits', former.end(true, true));
    await run.step('the former one aborts', former.end(false, true));
    await run.step('the former one asks for a new epoch', former.init(60_000, true));
    await run.step('the next one begins', begin(next, place));
    await run.patient('the next one commits', () => next.end(true));
    await run.patient('the next one asks for a new epoch', () => next.init(60_000, true));
    await run.step('ends', ends(run.wire, place));
  };
}

function timeout(protocol: 1 | 2): Script {
  return async (run: ScriptRun) => {
    const place = await run.topic();
    for (const [what, request] of [
      ['commit', (id: TransactionalId) => id.end(true, true)],
      ['abort', (id: TransactionalId) => id.end(false, true)],
      ['add a partition', (id: TransactionalId) => id.add(place)],
      ['produce', (id: TransactionalId) => id.produce(place, ['late'])],
      ['ask for a new epoch', (id: TransactionalId) => id.init(SHORT_MS, true)],
      ['start again', (id: TransactionalId) => id.init(SHORT_MS)],
    ] as const) {
      const id = await run.id(protocol, SHORT_MS);
      await run.step('begin', begin(id, place));
      await pause(ABORTED_MS);
      await run.patient(`${what} after the timeout`, () => request(id));
    }
    // A transaction that the last producers may have begun ends by its timeout too.
    await pause(ABORTED_MS);
    await run.step('ends', ends(run.wire, place));
  };
}

const partitions: Script = async (run) => {
  const place = await run.topic(2);
  const other = { ...place, partition: 1 };
  const id = await run.id(1);
  await run.step('produce before the partition is added', id.produce(place, ['early']));
  await run.step('add two partitions', id.add(place, other));
  await run.step('add one again', id.add(place));
  await run.step('add an unknown topic', id.add(NOWHERE));
  await run.step('add an unknown partition', id.add({ ...place, partition: 7 }));
  await run.step('add a partition and an unknown topic: the last', id.add(place, NOWHERE));
  await run.step('add an unknown topic and a partition: the last', id.add(NOWHERE, place));
  await run.step('produce', id.produce(place, ['a']));
  await run.step('produce with a gap', id.produce(place, ['b'], 7));
  await run.patient('commit with a partition that got no record', () => id.end(true));
  await run.step('ends after the commit', ends(run.wire, place));
  await run.step('produce after the commit', id.produce(place, ['late']));
  await run.step('ends', ends(run.wire, place));
  await run.step('ends of the other', ends(run.wire, other));
};

/** The same id with clients of both protocols, as while its clients are upgraded or set back. */
const mixed: Script = async (run) => {
  const place = await run.topic();
  const older = await run.id(1);
  const newer = new TransactionalId(run.wire, older.name, 2);
  await run.step('begin with protocol 1', begin(older, place));
  Object.assign(newer, { producerId: older.producerId, epoch: older.epoch });
  await run.patient('commit with protocol 2', () => newer.end(true));
  await run.step('epochs later', `${newer.epoch - older.epoch}`);
  await run.step('begin with protocol 2', begin(newer, place));
  Object.assign(older, { producerId: newer.producerId, epoch: newer.epoch });
  await run.patient('commit with protocol 1', () => older.end(true));
  await run.patient('start with protocol 1', () => older.init());
  await run.step('begin with protocol 1 again', begin(older, place));
  await run.patient('start with protocol 2 meanwhile', () => newer.init());
  await run.step('commit with protocol 1 too late', older.end(true));
  await run.step('ends', ends(run.wire, place));
};

const initialization: Script = async (run) => {
  const id = await run.id(2);
  const start = (name: string, timeoutMs: number) => new TransactionalId(run.wire, name, 2).init(timeoutMs);
  await run.step('epoch of a first producer', `${id.epoch}`);
  await run.step('start again', id.init());
  await run.step('epoch of the second', `${id.epoch}`);
  await run.step('an empty id', start('', 1_000));
  await run.step('a timeout of 0', start(run.name('zero'), 0));
  await run.step('a negative timeout', start(run.name('negative'), -1));
  await run.step('a timeout above the maximum', start(run.name('long'), 900_001));
  const { producerId } = id;
  id.epoch = -1;
  await run.step('a producer id without an epoch', id.init(60_000, true));
  Object.assign(id, { producerId: -1, epoch: 1 });
  await run.step('an epoch without a producer id', id.init(60_000, true));
  const fresh = new TransactionalId(run.wire, run.name('fresh'), 2);
  await run.coordinator(fresh.name, 1);
  Object.assign(fresh, { producerId, epoch: 3 });
  await run.step('a new id with the producer id of another', fresh.init(60_000, true));
};

export const transactions: Readonly<Record<string, Script>> = {
  initialization,
  partitions,
  'both protocols': mixed,
  'ending, protocol 1': ending(1),
  'ending, protocol 2': ending(2),
  'wrong identity, protocol 1': wrongIdentity(1),
  'wrong identity, protocol 2': wrongIdentity(2),
  'fencing, protocol 1': fencing(1),
  'fencing, protocol 2': fencing(2),
  'timeout, protocol 1': timeout(1),
  'timeout, protocol 2': timeout(2),
};
