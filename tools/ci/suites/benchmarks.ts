import { suite } from '../check.ts';
import { CLIENTS, S3 } from './shared.ts';

export const benchmarks = suite('benchmarks', 'limits of size, and whether the benchmarks run', [
  {
    name: 'sizes',
    shows: 'pauses with many topics, groups and partitions',
    lane: 'alone',
    needs: CLIENTS,
    commands: [
      // A server that has just started, on a shared machine, needs several times the CPU time.
      "echo 'WIDENED: pauses may take 150 ms here; only `npm run sizes` checks the limit of 20 ms'",
      'node bench/sizes.ts --factors 0.1,1 --pause-ms 150 --quick',
      'node bench/partitions.ts --partitions 100 --kilobytes 250 --idle-seconds 1',
      'node bench/partitions-simulated.ts 100',
    ],
  },
  {
    name: 'sizes-counted',
    shows: 'costs that must not grow with the stored data',
    when: 'all',
    commands: ['node bench/sizes.ts stored age backlog'],
  },
  // The benchmarks run with a small load, to show that they work; their figures are not judged.
  {
    name: 'main',
    shows: 'the main benchmark, with a small load',
    needs: CLIENTS,
    commands: [
      'node bench/main.ts --quick start single produce-1 produce-16 lz4 tls consume zstd-latency drain sustained transactions share-group',
    ],
  },
  {
    name: 'others',
    shows: 'the other benchmarks, with a small load',
    when: 'all',
    needs: [...S3, 'embedded-kafka', 'postgres'],
    commands: [
      'node bench/first-record.ts 1',
      'node bench/protocol.ts',
      'node bench/counts.ts --seconds 1',
      'node bench/search.ts 10',
      'node bench/queries.ts --records 20000',
      'node bench/logs.ts --lines 20000',
      'node bench/stored-logs.ts --records 100000',
      'node bench/searches.ts --records 4000 --rounds 1',
      'node bench/relevance.ts',
      'node bench/keys.ts 20000',
      'node bench/postgres.ts --records 20000',
      'node bench/vectors.ts 5000',
      'node bench/alerts.ts --alerts 8 --seconds 8',
      'node bench/schemas.ts 0.2',
      'node bench/indexing.ts 1',
      'node bench/ingest.ts --records 20000',
      'node bench/scan.ts --mb 32 --rounds 1 --seconds 1',
      'node bench/iceberg.ts --mb 20 --seconds 1',
      'node bench/cold-reads.ts --mb 300 --rounds 1',
      'node bench/uploads.ts --quick',
      'node bench/loops.ts --rounds 1 --seconds 1',
      'node bench/link.ts --quick',
      'node bench/quotas.ts',
      'node bench/moves.ts',
      'node bench/main.ts --quick --sides chronik,caching steady moves distant-latency cluster-1 failover',
    ],
  },
  {
    name: 'large-node',
    shows: 'a node within the memory of a cgroup',
    when: 'all',
    lane: 'alone',
    needs: CLIENTS,
    commands: [
      `[ -w /sys/fs/cgroup/memory ] || [ -n "\${PARENT_CGROUP:-}" ] || { echo 'needs cgroup v1 or PARENT_CGROUP'; exit 1; }`,
      'node bench/large-node.ts --small',
      'node compat/run.ts web/memory-limit 512',
      'node compat/run.ts web/memory-limit 1024 --cores 2',
    ],
  },
]);
