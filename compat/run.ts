// Starts one of the programs of this folder: node compat/run.ts SUITE/NAME [ARGUMENTS]
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { pathToFileURL } from 'node:url';
import { columns } from './support/flags.ts';
import { fileOf, PROGRAMS } from './support/programs.ts';

const [name = '--help', ...parameters] = process.argv.slice(2);
const program = PROGRAMS.get(name);

if (name === '--help') {
  console.log('usage: node compat/run.ts SUITE/NAME [ARGUMENTS]; with --help, each program lists its arguments\n');
  console.log(columns([...PROGRAMS].map(([each, { shows }]) => [each, shows])));
} else if (program === undefined) {
  console.error(`no program is called ${name}; \`node compat/run.ts --help\` lists them`);
  process.exitCode = 1;
} else if (parameters.includes('--help')) {
  console.log(`usage: node compat/run.ts ${name} ${program.takes ?? '[FLAGS]'}`.trimEnd());
  console.log(`\n${program.shows}`);
  if (program.takes === undefined) await start(fileOf(name));
} else {
  await start(fileOf(name));
}

async function start(file: string): Promise<void> {
  if (file.endsWith('.sh')) {
    const script = spawn('bash', [file, ...parameters], { stdio: 'inherit' });
    for (const signal of ['SIGINT', 'SIGTERM'] as const) process.on(signal, () => script.kill(signal));
    const [code] = (await once(script, 'exit')) as [number | null];
    process.exitCode = code ?? 1;
  } else {
    // The program sees the command line of a direct start. Some start themselves again with it, in namespaces.
    process.argv = [process.execPath, file, ...parameters];
    await import(pathToFileURL(file).href);
  }
}
