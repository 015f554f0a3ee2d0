import { execFile } from 'node:child_process';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { cacheRoot } from '../test/support/system/paths.ts';

const run = promisify(execFile);

/** Runs a mode of `load/rdload.c`, and returns what it measured. `settings`: for librdkafka, as name=value with commas between. */
export async function rdload(
  bootstrap: string,
  mode: string,
  options: Readonly<Record<string, string | number>>,
  settings?: string,
): Promise<Record<string, number>> {
  const parameters = Object.entries(options).flatMap(([name, value]) => [`-${name}`, `${value}`]);
  const { stdout } = await run(join(cacheRoot, 'bin', 'rdload'), [mode, '-b', bootstrap, ...parameters], {
    timeout: 400_000,
    env: { ...process.env, ...(settings === undefined ? {} : { RDLOAD_SETTINGS: settings }) },
  });
  return JSON.parse(stdout || '{}') as Record<string, number>;
}
