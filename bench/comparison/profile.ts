import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import { until } from '../../test/support/system/expect.ts';
import type { Subject } from './setups.ts';

/** The debugger's address is logged only once. */
const addresses = new WeakMap<Subject, string>();

async function debuggerOf(subject: Subject): Promise<string> {
  if (!addresses.has(subject)) {
    process.kill(subject.pids()[0]!, 'SIGUSR1');
    const logged = (): string | undefined => /Debugger listening on (ws:\S+)/.exec(subject.logTail())?.[1];
    await until(10_000, 'the node can be profiled', () => logged() !== undefined);
    addresses.set(subject, logged()!);
  }
  return addresses.get(subject)!;
}

/** Writes a CPU profile of the main thread of the subject's first node during the load. */
export async function withProfile<Answer>(
  subject: Subject,
  file: string,
  load: () => Promise<Answer>,
): Promise<Answer> {
  const socket = new WebSocket(await debuggerOf(subject));
  await once(socket, 'open', { signal: AbortSignal.timeout(10_000) });
  const call = async (method: string): Promise<{ readonly profile?: unknown }> => {
    socket.send(JSON.stringify({ id: 1, method }));
    const [{ data }] = (await once(socket, 'message', { signal: AbortSignal.timeout(30_000) })) as [{ data: string }];
    const { result } = JSON.parse(data) as { result?: { profile?: unknown } };
    if (result === undefined) throw new Error(`${method} failed: ${data}`);
    return result;
  };
  try {
    await call('Profiler.enable');
    await call('Profiler.start');
    const answer = await load();
    writeFileSync(file, JSON.stringify((await call('Profiler.stop')).profile));
    return answer;
  } finally {
    socket.close();
  }
}
