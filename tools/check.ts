// npm run check [-- SCRIPT...]: formatter and linter, types, module layers and unused code, at the same time. Prints the
// output of those that fail, and exits with 1 if any does.
import { spawn } from 'node:child_process';
import { once } from 'node:events';

const CHECKS = ['format:check', 'typecheck', 'layers', 'unused'];
/** The type checker is a Go program, and needs less CPU time if it collects garbage less often. */
const ENVIRONMENT = { GOGC: '400', ...process.env };

async function passes(name: string): Promise<boolean> {
  const startMs = performance.now();
  const child = spawn(`npm run --silent ${name}`, { env: ENVIRONMENT, shell: true, stdio: ['ignore', 'pipe', 'pipe'] });
  const output: Buffer[] = [];
  for (const stream of [child.stdout, child.stderr]) stream.on('data', (bytes: Buffer) => output.push(bytes));
  const [code] = (await once(child, 'close')) as [number | null];
  const seconds = ((performance.now() - startMs) / 1_000).toFixed(1);
  console.log(`${code === 0 ? '✔' : '✖'} ${name} (${seconds} s)`);
  if (code !== 0) process.stdout.write(Buffer.concat(output));
  return code === 0;
}

const named = process.argv.slice(2);
const results = await Promise.all((named.length > 0 ? named : CHECKS).map(passes));
process.exitCode = results.every((passed) => passed) ? 0 : 1;
