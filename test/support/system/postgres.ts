import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { chmodSync, chownSync, globSync, mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { freePort } from '../free-port.ts';
import { until } from './expect.ts';
import { runProgram } from './tools.ts';

const HOST = '127.0.0.1';
const NOBODY = 65_534;

export interface Postgres {
  readonly port: number;
  stop(): Promise<void>;
}

/** Starts Debian's PostgreSQL, in which the user postgres needs no password. */
export async function startPostgres(parent: string): Promise<Postgres> {
  const programs = globSync('/usr/lib/postgresql/*/bin').at(-1)!;
  const [folder, port] = [join(parent, 'postgres'), await freePort()];
  mkdirSync(folder);
  // PostgreSQL refuses to run as root.
  const user = process.getuid?.() === 0 ? { uid: NOBODY, gid: NOBODY, cwd: folder } : undefined;
  if (user !== undefined) {
    chmodSync(parent, 0o711);
    chownSync(folder, NOBODY, NOBODY);
  }
  execFileSync(
    join(programs, 'initdb'),
    ['-U', 'postgres', '-A', 'trust', '-E', 'UTF8', '--locale=C', '-N', folder],
    user,
  );
  const settings = [
    `listen_addresses=${HOST}`,
    `port=${port}`,
    'unix_socket_directories=',
    'wal_level=logical',
    'fsync=off',
  ];
  const server = spawn(join(programs, 'postgres'), ['-D', folder, ...settings.flatMap((each) => ['-c', each])], {
    ...user,
    // postgres_fdw looks for a client certificate there.
    env: { ...process.env, HOME: folder },
    stdio: 'ignore',
  });
  const exit = once(server, 'exit');
  const isReady = async () =>
    (await runProgram(join(programs, 'pg_isready'), ['-h', HOST, '-p', `${port}`])).code === 0;
  await until(60_000, 'PostgreSQL starts', isReady);
  return {
    port,
    async stop() {
      server.kill('SIGQUIT');
      await exit;
    },
  };
}
