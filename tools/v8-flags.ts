/**
 * By default V8 starts a full garbage collection for every 64 MB of buffers, which servers and simulated disks allocate
 * quickly. That took a quarter of the CPU time of all tests.
 */
export const V8_FLAGS = [
  '--external-memory-accounted-in-global-limit',
  '--initial-old-space-size=256',
  '--no-flush-bytecode',
];
