import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import type { ClusterNode } from '../../test/support/system/cluster.ts';
import { until } from '../../test/support/system/expect.ts';
import { cpuSeconds } from '../../test/support/system/usage.ts';
import type { Figures } from '../metrics.ts';

/** Release 0.4 has no metric for the appends alone. */
export const APPENDS_AND_RESPONSES = 'raft_rpc_calls_total.*"append_entries"';

/** The variables with which a server loads the probe. */
export function probeVariables(folder: string): Record<string, string> {
  return { COUNTS_FOLDER: folder, NODE_OPTIONS: `--import=${new URL('./probe.ts', import.meta.url).href}` };
}

/** What all nodes together do during `load`. Each node has a replica of every partition. */
export async function countDuring(
  nodes: readonly ClusterNode[],
  folder: string,
  load: () => Promise<void>,
): Promise<Figures> {
  const before = await totals(nodes, folder);
  const systemCalls = await systemCallsDuring(nodes, load);
  const after = await totals(nodes, folder);
  return { ...Object.fromEntries(Object.keys(after).map((name) => [name, after[name]! - before[name]!])), systemCalls };
}

/** Reads the node's metrics, and returns a function for the sum of those whose name, without `chronik_`, has a start. */
export async function metricsOf({ address }: ClusterNode): Promise<(start: string) => number> {
  const metrics = await (await fetch(`http://${address.host}:${address.kafkaPort + 1000}/metrics`)).text();
  return (start) => {
    const found = [...metrics.matchAll(new RegExp(`^chronik_${start}.* (\\S+)$`, 'gm'))];
    return found.reduce((sum, [, value]) => sum + Number(value), 0);
  };
}

async function totals(nodes: readonly ClusterNode[], folder: string): Promise<Figures> {
  const sums: Record<string, number> = {};
  for (const node of nodes) {
    const { pid } = node;
    const sum = await metricsOf(node);
    const counts = {
      ...(await probed(pid, folder)),
      batches: sum('raft_log_last_index') / nodes.length,
      appends: sum(APPENDS_AND_RESPONSES),
      messages: sum('raft_rpc_calls_total'),
      walCommits: sum('wal_sync_duration_seconds_count'),
      cpuMs: cpuSeconds(pid) * 1_000,
    };
    for (const [name, count] of Object.entries(counts)) sums[name] = (sums[name] ?? 0) + count;
  }
  return sums;
}

/** Asks the probe in a server for its counts. */
export async function probed(pid: number, folder: string): Promise<Figures> {
  const file = join(folder, `${pid}.json`);
  rmSync(file, { force: true });
  process.kill(pid, 'SIGUSR2');
  await until(60_000, 'the probe answers', () => existsSync(file));
  return JSON.parse(readFileSync(file, 'utf8'));
}

/** NaN without `perf`, or without the right to trace. */
async function systemCallsDuring(nodes: readonly ClusterNode[], load: () => Promise<void>): Promise<number> {
  const pids = nodes.map(({ pid }) => pid).join();
  // It counts until `cat` ends.
  const perf = spawn('perf', [
    'stat',
    '-x,',
    '-e',
    'raw_syscalls:sys_enter',
    '-p',
    pids,
    '--',
    'sh',
    '-c',
    'echo; cat',
  ]);
  const report = text(perf.stderr);
  await Promise.race([once(perf.stdout, 'data'), once(perf, 'close')]).catch(() => {});
  try {
    await load();
  } finally {
    perf.stdin.on('error', () => {}).end();
  }
  return Number(/^(\d+),.*raw_syscalls/m.exec(await report)?.[1]);
}
