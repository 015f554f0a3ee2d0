import { globSync, readFileSync, statSync } from 'node:fs';
import { basename, join } from 'node:path';
import { freePort } from '../../test/support/free-port.ts';
import { Cgroup } from '../../test/support/system/cgroup.ts';
import { describe } from '../../test/support/system/describe.ts';
import { equal, pause, until } from '../../test/support/system/expect.ts';
import { repositoryRoot } from '../../test/support/system/paths.ts';
import { ServerProcess } from '../../test/support/system/server-process.ts';
import { temporaryDirectory } from '../../test/support/system/temporary.ts';
import { ask } from './ask.ts';

export interface MeasuredNode {
  readonly port: number;
  /** That of search and SQL. */
  readonly url: string;
  /** Has the data folder, and is deleted at the end. */
  readonly folder: string;
  /** Of all its processes. */
  cpuSeconds(): number;
  /** The size of the files in the data folder that match. */
  megabytes(pattern: string): number;
  /** The records of the topic `t` that are not indexed yet. */
  lag(): Promise<number>;
}

/** `mebibytes`: the node runs in a cgroup of this size, which needs root. */
export async function withNode(
  mebibytes: string | undefined,
  work: (node: MeasuredNode) => Promise<void>,
  command = join(repositoryRoot, 'bin', 'chronik-server'),
): Promise<void> {
  const folder = temporaryDirectory('queries');
  const data = join(folder.path, 'data');
  const cgroup = mebibytes === undefined ? undefined : new Cgroup(basename(folder.path));
  const server = new ServerProcess(join(folder.path, 'node.log'));
  const port = await freePort();
  const url = `http://127.0.0.1:${port + 2_000}`;
  try {
    cgroup?.create(Number(mebibytes) * 2 ** 20);
    const place = ['--bind-addr', '127.0.0.1', '--kafka-port', `${port}`, '--data-dir', data];
    const [program, ...parameters] = [...(cgroup?.enter ?? []), command, ...place];
    server.spawn({ program: program!, parameters, environment: {} });
    await until(60_000, 'the start', async () => (await describe('127.0.0.1', port)) !== undefined);
    await work({
      port,
      url,
      folder: folder.path,
      cpuSeconds: () => cpuSeconds(String(server.pid)),
      megabytes: (pattern) => globSync(join(data, pattern)).reduce((sum, path) => sum + statSync(path).size, 0) / 1e6,
      lag: async () => Number((await ask(`${url}/_cat/indices/t?format=json`, undefined, 'GET'))[0]['index.lag']),
    });
    if (cgroup !== undefined) equal(cgroup.kills, 0, 'processes killed by the kernel');
  } catch (error) {
    console.error(server.logTail());
    throw error;
  } finally {
    await server.kill();
    await cgroup?.remove();
    folder.remove();
  }
}

/** Waits until a server has finished its merges, and returns its CPU seconds. */
export async function settled(seconds: () => number | Promise<number>): Promise<number> {
  for (let before = await seconds(); ;) {
    await pause(3_000);
    const now = await seconds();
    if (now - before < 0.2) return now;
    before = now;
  }
}

/** Of a process and its children. */
export function cpuSeconds(pid: string): number {
  const ticks = readFileSync(`/proc/${pid}/stat`, 'utf8')
    .replace(/^.*\) /s, '')
    .split(' ')
    .slice(11, 15);
  const children = readFileSync(`/proc/${pid}/task/${pid}/children`, 'utf8').match(/\d+/g) ?? [];
  return [...ticks.map((each) => Number(each) / 100), ...children.map(cpuSeconds)].reduce((sum, each) => sum + each);
}
