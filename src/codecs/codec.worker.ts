import { parentPort } from 'node:worker_threads';
import { lowerThreadPriority } from '../base/index.ts';
import { type Answer, type Job, runJob } from './jobs.ts';

/** The event loop and the disk's threads go first. Not the lowest priority, because producers wait for this one too. */
const NICENESS = 5;

lowerThreadPriority(NICENESS);

parentPort!.on('message', (job: Job) => {
  const result = runJob(job);
  const memory = job.bytes.buffer as ArrayBuffer;
  if ('bytes' in result) {
    // The result may share its memory with other data, or belong to a native library.
    const bytes = Buffer.allocUnsafeSlow(result.bytes.length);
    result.bytes.copy(bytes);
    parentPort!.postMessage({ result: { ...result, bytes }, memory } satisfies Answer, [memory, bytes.buffer]);
  } else parentPort!.postMessage({ result, memory } satisfies Answer, [memory]);
});
