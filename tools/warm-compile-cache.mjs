// Run by `npm ci`: starts the server, sends requests and stops it, so that the compiled code of a start is cached in
// node_modules/.cache. Without this, the first start would take a second longer and use 30 MB more, for the compiler of
// TypeScript's syntax. Plain JavaScript that fails silently, because an installation must also succeed if Node is too
// old or the folder is not writable.
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { fileURLToPath } from 'node:url';

const TIMEOUT_MS = 20_000;

/** Resolves when the command in bin/ has ended. */
async function chronik(args, input) {
  const child = start('chronik', args, ['pipe', 'ignore', 'ignore']);
  child.stdin.on('error', () => {}).end(input);
  await once(child, 'exit');
}

function start(name, args, stdio) {
  const path = fileURLToPath(new URL(`../bin/${name}.cjs`, import.meta.url));
  return spawn(process.execPath, [path, ...args], { stdio, timeout: TIMEOUT_MS, killSignal: 'SIGKILL' });
}

/**
 * Returns the fields of the server's log line `started`, or undefined if it ended without one. Warnings and other
 * output are copied to standard error.
 */
async function started(server) {
  for await (const line of createInterface({ input: server.stderr })) {
    const entry = line.startsWith('{') ? JSON.parse(line) : { msg: line };
    if (entry.msg === 'started') return entry;
    if (entry.level === undefined || entry.level >= 40) process.stderr.write(`${line}\n`);
  }
  return undefined;
}

async function warm(dataDir) {
  const server = start(
    'chronik-server',
    ['--bind-addr', '127.0.0.1', '--kafka-port', '0', '--metrics-port', '0', '--data-dir', dataDir, 'standalone'],
    ['ignore', 'ignore', 'pipe'],
  );
  const exit = once(server, 'exit');
  const facts = await started(server);
  if (facts !== undefined) {
    await chronik(['-b', facts.bootstrap, 'produce', 'warm-up'], 'one\n');
    await chronik(['-b', facts.bootstrap, 'consume', 'warm-up'], '');
    await (await fetch(`http://127.0.0.1:${facts.httpPort}/metrics`)).text();
    await (await fetch(`http://127.0.0.1:${facts.webPort}/`, { headers: { accept: 'text/html' } })).text();
    server.kill('SIGTERM');
  }
  await exit;
}

const dataDir = await mkdtemp(join(tmpdir(), 'chronik-warm-'));
try {
  await warm(dataDir);
} catch (error) {
  process.stderr.write(`the first start will be slower than the next ones: ${error.message}\n`);
} finally {
  await rm(dataDir, { recursive: true, force: true, maxRetries: 5 });
}
