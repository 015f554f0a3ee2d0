// The thread of WatchThread.

import { parentPort } from 'node:worker_threads';
import { containerMemory } from '../../base/index.ts';
import { MemoryWatch } from './memory-watch.ts';
import { WatchRecord } from './watch-record.ts';
import type { ToWatch } from './watch-thread.ts';

const watch = new MemoryWatch(containerMemory());
const removals = new Map<number, () => void>();

function add(pid: number, record: WatchRecord): () => void {
  return watch.add({
    pid,
    limits: record,
    onExcess: (excess) => {
      record.noteExcess(excess);
      try {
        process.kill(pid, 'SIGKILL');
      } catch (error) {
        // The process has ended, and the message that says so is on its way.
        if ((error as NodeJS.ErrnoException).code !== 'ESRCH') throw error;
      }
    },
  });
}

parentPort!.on('message', ({ pid, numbers }: ToWatch) => {
  removals.get(pid)?.();
  if (numbers === undefined) removals.delete(pid);
  else removals.set(pid, add(pid, new WatchRecord(numbers)));
});
