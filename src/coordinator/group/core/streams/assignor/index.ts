import type { ByRole, TaskIds } from '../../../records/streams-model.ts';
import { byRole, taskKey } from '../tasks.ts';
import { assignActive, type TaskHistory } from './active.ts';
import { assignStandbys } from './standby.ts';
import type { TaskAssignmentInput } from './types.ts';
import { newTask, type Task, type Worker, workersFor } from './worker.ts';

/**
 * Assigns every task to exactly one member, and copies of those with state to members of other processes. Balances
 * tasks with state and all tasks, moves few of them, and prefers members that have the state. A pure function of its
 * input.
 *
 * Contains no warm-up tasks, because clients of Kafka 4.4 cannot run them.
 */
export function assignTasks(input: TaskAssignmentInput): Map<string, ByRole<TaskIds>> {
  const workers = workersFor(input.members);
  if (workers.length === 0) return new Map();
  const stateful: Task[] = [];
  const stateless: Task[] = [];
  for (const [subtopologyId, { taskCount, isStateful }] of input.subtopologies) {
    const tasks = isStateful ? stateful : stateless;
    for (let partition = 0; partition < taskCount; partition++) tasks.push(newTask(subtopologyId, partition));
  }
  const histories = historiesOf(input, workers);
  const historyOf = (task: Task) => histories.get(task.key);
  assignActive(stateful, workers, historyOf);
  assignActive(stateless, workers, historyOf);
  assignStandbys(stateful, workers, { replicas: input.standbyReplicas, rackTags: input.rackTags }, historyOf);
  return new Map(workers.map(({ memberId, tasks }) => [memberId, byRole((role) => sorted(tasks[role]))]));
}

function historiesOf({ members }: TaskAssignmentInput, workers: readonly Worker[]): Map<string, TaskHistory> {
  const byId = new Map(workers.map((worker) => [worker.memberId, worker]));
  const owners = new Map<string, Worker>();
  const copies = new Map<string, Map<Worker, number>>();
  const addCopy = (key: string, worker: Worker, offset: number): void => {
    const known = copies.get(key);
    if (known === undefined) copies.set(key, new Map([[worker, offset]]));
    else known.set(worker, Math.max(offset, known.get(worker) ?? 0));
  };
  for (const { memberId, previous, restored } of members) {
    const worker = byId.get(memberId)!;
    for (const key of keysOf(previous.active)) owners.set(key, worker);
    for (const key of keysOf(previous.standby)) addCopy(key, worker, 0);
    for (const key of keysOf(previous.warmup)) addCopy(key, worker, 0);
    for (const { subtopologyId, partition, offset } of restored) {
      addCopy(taskKey(subtopologyId, partition), worker, offset);
    }
  }
  const histories = new Map<string, TaskHistory>();
  for (const key of new Set([...owners.keys(), ...copies.keys()])) {
    const best = [...(copies.get(key) ?? [])].sort(([, a], [, b]) => b - a).map(([worker]) => worker);
    histories.set(key, { owner: owners.get(key), copies: best });
  }
  return histories;
}

function* keysOf(tasks: TaskIds): Generator<string> {
  for (const [subtopologyId, partitions] of tasks) {
    for (const partition of partitions) yield taskKey(subtopologyId, partition);
  }
}

/** Sorts the tasks, so that an unchanged assignment is recognized. */
function sorted(tasks: ReadonlyMap<string, readonly number[]>): TaskIds {
  return new Map(
    [...tasks]
      .sort(([a], [b]) => (a < b ? -1 : 1))
      .map(([id, partitions]) => [id, [...partitions].sort((a, b) => a - b)]),
  );
}
