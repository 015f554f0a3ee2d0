import type { ByRole } from '../../../records/streams-model.ts';
import { byRole, type Role, taskKey } from '../tasks.ts';
import type { AssignableWorker } from './types.ts';

export interface Task {
  readonly key: string;
  readonly subtopologyId: string;
  readonly partition: number;
}

export function newTask(subtopologyId: string, partition: number): Task {
  return { key: taskKey(subtopologyId, partition), subtopologyId, partition };
}

/** A process during the computation of an assignment. */
export interface Process {
  readonly tags: ReadonlyMap<string, string>;
  /** The keys of the tasks that its members have, in any role. */
  readonly tasks: Set<string>;
}

/** A member during the computation of an assignment. */
export class Worker {
  readonly memberId: string;
  readonly process: Process;
  readonly tasks: ByRole<Map<string, number[]>> = byRole(() => new Map());
  /** The number of tasks in all roles. */
  load = 0;

  constructor(memberId: string, process: Process) {
    this.memberId = memberId;
    this.process = process;
  }

  add(role: Role, task: Task): void {
    const partitions = this.tasks[role].get(task.subtopologyId);
    if (partitions === undefined) this.tasks[role].set(task.subtopologyId, [task.partition]);
    else partitions.push(task.partition);
    this.process.tasks.add(task.key);
    this.load += 1;
  }
}

/** The workers for `members`, so ordered that of equally loaded ones, those of different processes alternate. */
export function workersFor(members: readonly AssignableWorker[]): Worker[] {
  const processes = new Map<string, { readonly process: Process; size: number }>();
  const ranked = members.map(({ memberId, processId, clientTags }) => {
    let found = processes.get(processId);
    if (found === undefined) {
      const tags = new Map(clientTags.map(({ key, value }) => [key, value]));
      found = { process: { tags, tasks: new Set() }, size: 0 };
      processes.set(processId, found);
    }
    found.size += 1;
    return { worker: new Worker(memberId, found.process), rank: found.size };
  });
  return ranked.sort((a, b) => a.rank - b.rank).map(({ worker }) => worker);
}

/** Finds the least loaded workers. While it is in use, only `place` may give tasks to them. */
export class WorkersByLoad {
  readonly #levels: Worker[][] = [];
  #lowest = 0;

  constructor(workers: readonly Worker[]) {
    for (const worker of workers) this.#put(worker);
  }

  /**
   * Gives the task to the first of the least loaded workers that are accepted, and returns it; undefined if none is.
   */
  place(role: Role, task: Task, accepts: (worker: Worker) => boolean): Worker | undefined {
    while (this.#levels[this.#lowest]?.length === 0) this.#lowest += 1;
    for (let load = this.#lowest; load < this.#levels.length; load++) {
      const level = this.#levels[load]!;
      const at = level.findIndex(accepts);
      if (at < 0) continue;
      const worker = level.splice(at, 1)[0]!;
      worker.add(role, task);
      this.#put(worker);
      return worker;
    }
    return undefined;
  }

  #put(worker: Worker): void {
    while (this.#levels.length <= worker.load) this.#levels.push([]);
    this.#levels[worker.load]!.push(worker);
  }
}
