import { type Task, type Worker, WorkersByLoad } from './worker.ts';

/** The members that held a task or its state in earlier assignments. */
export interface TaskHistory {
  /** The member that had the active task. */
  readonly owner: Worker | undefined;
  /** Members with a copy of its state, the best one first. */
  readonly copies: readonly Worker[];
}

/**
 * Gives each task to one worker, so that afterwards the loads differ by one at most. As many tasks as this allows stay
 * where they are, and the others go to members that have a copy of their state, if possible.
 */
export function assignActive(
  tasks: readonly Task[],
  workers: readonly Worker[],
  historyOf: (task: Task) => TaskHistory | undefined,
): void {
  const total = workers.reduce((sum, { load }) => sum + load, tasks.length);
  const share = Math.floor(total / workers.length);
  /** How many workers may still get one task more than the others. */
  let extras = (total % workers.length) - workers.filter(({ load }) => load > share).length;
  const hasRoom = (worker: Worker): boolean => worker.load < share || (worker.load === share && extras > 0);
  const give = (task: Task, worker: Worker): void => {
    if (worker.load === share) extras -= 1;
    worker.add('active', task);
  };

  // The extra tasks come last: otherwise a member could use them up that has to give tasks away in any case.
  const beyondShare: [Task, Worker][] = [];
  const moving: Task[] = [];
  for (const task of tasks) {
    const owner = historyOf(task)?.owner;
    if (owner === undefined) moving.push(task);
    else if (owner.load < share) give(task, owner);
    else beyondShare.push([task, owner]);
  }
  for (const [task, owner] of beyondShare) {
    if (hasRoom(owner)) give(task, owner);
    else moving.push(task);
  }
  const left: Task[] = [];
  for (const task of moving) {
    const next = historyOf(task)?.copies.find(hasRoom);
    if (next === undefined) left.push(task);
    else give(task, next);
  }
  const byLoad = new WorkersByLoad(workers);
  for (const task of left) byLoad.place('active', task, () => true);
}
