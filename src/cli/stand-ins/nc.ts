import { once } from 'node:events';
import { connect } from 'node:net';
import { UsageError } from '../failure.ts';
import { note } from '../output/output.ts';
import { Flags, numberOf } from './flags.ts';

const OPTIONS = { z: { type: 'boolean' }, v: { type: 'boolean' }, w: { type: 'string', short: 'w' } } as const;
const USAGE = 'Use nc -z [-v] [-w SECONDS] HOST PORT.';

/** Stands in for the check of one port by OpenBSD's netcat. */
export async function nc(args: readonly string[]): Promise<number> {
  const flags = new Flags(args, OPTIONS, USAGE);
  if (!flags.has('z') || flags.words.length !== 2) throw new UsageError(`it only checks one port. ${USAGE}`);
  const host = flags.words[0]!;
  const port = numberOf(flags.words[1], 'the port', 1, 65_535);
  const timeout = numberOf(flags.text('w') ?? '0', '-w', 0, 86_400) * 1000;
  const socket = connect({ host, port, timeout });
  socket.on('timeout', () => socket.destroy(new Error('timed out')));
  try {
    await once(socket, 'connect');
    if (flags.has('v')) note(`Connection to ${host} ${port} port [tcp/*] succeeded!`);
    return 0;
  } catch (error) {
    const { code, message } = error as NodeJS.ErrnoException;
    if (flags.has('v')) note(`nc: connect to ${host} port ${port} (tcp) failed: ${code ?? message}`);
    return 1;
  } finally {
    socket.destroy();
  }
}
