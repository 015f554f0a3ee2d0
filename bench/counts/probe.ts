// Loaded into a server (NODE_OPTIONS=--import). Each SIGUSR2 writes its counts so far to PID.json in COUNTS_FOLDER.
import { renameSync, writeFileSync } from 'node:fs';
import { Socket } from 'node:net';
import { join } from 'node:path';
import { GCProfiler, getHeapStatistics } from 'node:v8';

const file = join(process.env['COUNTS_FOLDER']!, `${process.pid}.json`);
const collections = new GCProfiler();
let [socketWrites, freedBytes] = [0, 0];

// Each call is one write to the kernel, however many buffers it has.
for (const name of ['_write', '_writev'] as const) {
  const write = Socket.prototype[name] as (...parameters: unknown[]) => void;
  Socket.prototype[name] = function (this: Socket, ...parameters: unknown[]): void {
    socketWrites++;
    write.apply(this, parameters);
  };
}

collections.start();
process.on('SIGUSR2', () => {
  for (const { beforeGC, afterGC } of collections.stop().statistics)
    freedBytes += beforeGC.heapStatistics.usedHeapSize - afterGC.heapStatistics.usedHeapSize;
  collections.start();
  const allocatedBytes = freedBytes + getHeapStatistics().used_heap_size;
  const turns = performance.nodeTiming.uvMetricsInfo.loopCount;
  writeFileSync(`${file}.next`, JSON.stringify({ socketWrites, turns, allocatedBytes }));
  renameSync(`${file}.next`, file);
});
