// Starts a command from bundle/, or from src/ where that has changed since. In syntax that an old Node reads too, so that it can say what it lacks.
import { existsSync, readFileSync, statSync } from 'node:fs';
import module from 'node:module';
import { fileURLToPath, pathToFileURL } from 'node:url';

const needed = 26;
if (process.versions.bun || Number(process.versions.node.split('.')[0]) < needed) {
  const runtime = process.versions.bun ? 'Bun' : process.version;
  process.stderr.write(`chronik: needs Node.js ${needed} or newer, but this is ${runtime} (${process.execPath})\n`);
  process.exit(1);
}

const root = fileURLToPath(new URL('../', import.meta.url));
const [command] = process.argv.splice(2, 1);

/** Whether the bundle was made from the sources as they are; the package has it alone. */
function isCurrent(bundle) {
  if (!existsSync(bundle)) return false;
  if (!existsSync(`${root}src`)) return true;
  const { mtimeMs } = statSync(bundle);
  const sources = JSON.parse(readFileSync(`${root}bundle/sources.json`, 'utf8'));
  return sources.every((path) => (statSync(root + path, { throwIfNoEntry: false })?.mtimeMs ?? mtimeMs) < mtimeMs);
}

// Compiled code is kept between starts; where the folder can't be written, starting is only slower.
module.enableCompileCache(`${root}node_modules/.cache/chronik`);
const bundle = `${root}bundle/${command}.js`;
const source = `${root}src/${command === 'main' ? '' : `${command}/`}main.ts`;
if (command === 'main') {
  // Process 1 of a container gets no signal that it does not listen to. The server takes over once it is loaded.
  for (const signal of ['SIGTERM', 'SIGINT']) process.on(signal, () => process.exit(0));
} else if (command === 'web') {
  // Ctrl-C reaches this process too, but the server decides when it ends.
  for (const signal of ['SIGTERM', 'SIGINT', 'SIGHUP']) process.on(signal, () => {});
}
import(pathToFileURL(isCurrent(bundle) ? bundle : source).href).catch((error) => {
  if (error.code !== 'ERR_MODULE_NOT_FOUND' && error.code !== 'MODULE_NOT_FOUND') throw error;
  process.stderr.write(
    `chronik: a file of the package is missing; if it is being installed, start again after that: ${error.message}\n`,
  );
  process.exit(75);
});
