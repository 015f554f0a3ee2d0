import { FairSteps } from '../../base/index.ts';
import { ErrorCode } from '../../protocol/index.ts';
import type { PartitionCoordinator } from './partition-coordinator.ts';
import type { CoordinatorRuntime, Located } from './runtime.ts';

/**
 * Runs `operation` on the state machine that coordinates `key`. Resolves with its reply, or with `fail(errorCode)` if
 * this node does not coordinate the key now. State machines always reply, at the latest when they are unloaded. An
 * immediate reply may depend on a change that is still being written and that a new leader could lack, so it is sent
 * only when that change is committed.
 */
export function ask<Core, Rec, Result>(
  runtime: CoordinatorRuntime<Core, Rec>,
  key: string,
  fail: (errorCode: number) => Result,
  operation: (core: Core, reply: (result: Result) => void) => void,
): Promise<Result> {
  return askPartition(runtime, runtime.partitionFor(key), fail, operation);
}

/** Like {@link ask}, for a partition of the coordinator's topic, which transaction markers name. */
export async function askPartition<Core, Rec, Result>(
  runtime: CoordinatorRuntime<Core, Rec>,
  partitionId: number,
  fail: (errorCode: number) => Result,
  operation: (core: Core, reply: (result: Result) => void) => void,
): Promise<Result> {
  const located = runtime.coordinatorOf(partitionId);
  const coordinator = located instanceof Promise ? await located : located;
  if (typeof coordinator === 'number') return fail(coordinator);
  return new Promise((resolve) => {
    let isImmediate = true;
    operation(coordinator.core, (result) => {
      if (!isImmediate) {
        runtime.replies.add(() => resolve(result));
        return;
      }
      coordinator.whenCommitted().then((errorCode) => resolve(errorCode === ErrorCode.NONE ? result : fail(errorCode)));
    });
    isImmediate = false;
  });
}

/** Items of a request that are started in one turn of the event loop; this many take a few milliseconds at most. */
const ASKED_AT_ONCE = 50;

/**
 * Calls `operation` for each item of a request, in steps, since administrators may name everything at once. The results
 * are in the order of the items.
 */
export async function askEach<Core, Rec, Item, Result>(
  runtime: CoordinatorRuntime<Core, Rec>,
  items: readonly Item[],
  operation: (item: Item) => Promise<Result>,
): Promise<Result[]> {
  const steps = new FairSteps(runtime.clock);
  const results: Promise<Result>[] = [];
  for (const item of items) {
    if (results.length > 0 && results.length % ASKED_AT_ONCE === 0) await steps.next();
    const result = operation(item);
    // Promise.all reports a failure once all operations have been started.
    result.catch(() => {});
    results.push(result);
  }
  return Promise.all(results);
}

/** {@link readEach} for a single key. */
export async function readOne<Core, Rec, Result>(
  runtime: CoordinatorRuntime<Core, Rec>,
  key: string,
  fail: (errorCode: number) => Result,
  read: (core: Core) => Result,
): Promise<Result> {
  const [result] = await readEach(runtime, [key], { keyOf: (only) => only, fail: (_key, code) => fail(code), read });
  return result!;
}

/**
 * Reads from the state machines that coordinate the items of a request, without changing anything. The results are in
 * the order of the items.
 *
 * Resolves after a majority has confirmed, once for each partition, that this node is still the leader: a leader
 * without contact to the others does not know what was committed to its successor, and a consumer that resumed from an
 * older offset would read records twice.
 */
export async function readEach<Core, Rec, Item, Result>(
  runtime: CoordinatorRuntime<Core, Rec>,
  items: readonly Item[],
  how: {
    keyOf(item: Item): string;
    fail(item: Item, errorCode: number): Result;
    read(core: Core, item: Item): Result;
  },
): Promise<Result[]> {
  const steps = new FairSteps(runtime.clock);
  const partitionOf = items.map((item) => runtime.partitionFor(how.keyOf(item)));
  const partitionIds = [...new Set(partitionOf)];
  const coordinators = new Map<number, Located<Core, Rec>>();
  const loading: Promise<unknown>[] = [];
  for (const id of partitionIds) {
    const located = runtime.coordinatorOf(id);
    if (located instanceof Promise) loading.push(located.then((coordinator) => coordinators.set(id, coordinator)));
    else coordinators.set(id, located);
  }
  if (loading.length > 0) {
    await Promise.all(loading);
    steps.begin();
  }
  let isLong = false;
  const results: Result[] = [];
  for (const [at, item] of items.entries()) {
    const coordinator = coordinators.get(partitionOf[at]!)!;
    results.push(typeof coordinator === 'number' ? how.fail(item, coordinator) : how.read(coordinator.core, item));
    if (!steps.isOver) continue;
    isLong = true;
    await steps.next();
  }

  const errorCodes = new Map<number, number>();
  const confirm = async (id: number): Promise<void> => {
    const coordinator = coordinators.get(id)!;
    const errorCode = typeof coordinator === 'number' ? ErrorCode.NONE : await confirmReads(coordinator);
    if (errorCode !== ErrorCode.NONE) errorCodes.set(id, errorCode);
  };
  await Promise.all(partitionIds.map(confirm));
  // A long response takes a few milliseconds to encode, which gets a turn of its own.
  if (isLong) await steps.next();
  if (errorCodes.size === 0) return results;
  return results.map((result, at) => {
    const errorCode = errorCodes.get(partitionOf[at]!);
    return errorCode === undefined ? result : how.fail(items[at]!, errorCode);
  });
}

/** Returns 0 if what was read from the coordinator is committed and the newest, otherwise the error for the client. */
async function confirmReads<Core, Rec>(coordinator: PartitionCoordinator<Core, Rec>): Promise<number> {
  const [errorCode, isLeader] = await Promise.all([
    coordinator.whenCommitted(),
    coordinator.partition.confirmLeadership(),
  ]);
  if (errorCode !== ErrorCode.NONE) return errorCode;
  return isLeader ? ErrorCode.NONE : ErrorCode.NOT_COORDINATOR;
}
