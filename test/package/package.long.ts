import assert from 'node:assert/strict';
import { execFile, spawnSync } from 'node:child_process';
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { mkdir, mkdtemp, readdir, rm, symlink, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { delimiter, dirname, join } from 'node:path';
import { after, before, test } from 'node:test';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';

const ROOT = fileURLToPath(new URL('../../', import.meta.url));
const NODE_NEEDED = 26;
const PERMITTED =
  /^(package\.json|(README|CHANGELOG|ARCHITECTURE|CONTRIBUTING)\.md|(bench|compat(\/\w+)?)\/README\.md|deploy\/(alerts\.yaml|grafana\/[^/]+\.json)|LICENSE|bin\/((chronik|chronik-server)(\.cjs)?|portable\.cjs|launch\.mjs)|wrappers\/node\/testing\.cjs|docs\/.+|bundle\/([^/]+\.js|LICENSES\.txt|ui\/[^/]+\.(js|css|html)(\.br|\.gz)?)|dist\/.+\.(js|d\.ts))$/;

const manifest = JSON.parse(readFileSync(join(ROOT, 'package.json'), 'utf8')) as {
  readonly name: string;
  readonly version: string;
  readonly bin: Readonly<Record<string, string>>;
  readonly dependencies: Readonly<Record<string, string>>;
};

const run = promisify(execFile);
let folder: string;
/** Paths of the files in the package. */
let content: readonly string[];

async function pack(): Promise<string> {
  // What the script `prepare` does before packing, except for the compile cache, which is not in the package.
  await Promise.all(
    ['bundle', 'bundle-ui', 'compile'].map((tool) => run(process.execPath, [join(ROOT, `tools/${tool}.mjs`)])),
  );
  await run('npm', ['pack', '--ignore-scripts', '--pack-destination', folder], { cwd: ROOT });
  const tarball = (await readdir(folder)).find((name) => name.endsWith('.tgz'));
  assert.ok(tarball !== undefined, 'npm pack gives a file');
  return join(folder, tarball);
}

/**
 * Installs the package in a folder as `npm install` does, without a registry. Then compiles a project that
 * uses it.
 */
before(async () => {
  folder = await mkdtemp(join(tmpdir(), 'chronik-package-'));
  const tarball = process.env['TEST_TARBALL'] ?? (await pack());
  const { stdout } = await run('tar', ['-tzf', tarball], { maxBuffer: 1 << 20 });
  content = stdout
    .trim()
    .split('\n')
    .map((path) => path.replace(/^package\//, ''));

  const modules = join(folder, 'node_modules');
  const installed = join(modules, manifest.name);
  await mkdir(installed, { recursive: true });
  await run('tar', ['-xzf', tarball, '-C', installed, '--strip-components=1']);
  // Only the dependencies that the package declares, and the types of Node, which every TypeScript project has.
  for (const name of [...Object.keys(manifest.dependencies), '@types/node']) {
    await mkdir(dirname(join(modules, name)), { recursive: true });
    await symlink(join(ROOT, 'node_modules', name), join(modules, name));
  }
  await mkdir(join(modules, '.bin'));
  for (const [name, path] of Object.entries(manifest.bin)) {
    await symlink(join('..', manifest.name, path), join(modules, '.bin', name));
  }
  await writeFile(join(folder, 'package.json'), '{ "type": "module" }');
  const files = [['consumer.ts', CONSUMER] as const, ...examples()];
  await Promise.all(files.map(([name, code]) => writeFile(join(folder, name), code)));
  await compile(files.map(([name]) => name));
});

after(() => rm(folder, { recursive: true, force: true }));

test('the package contains compiled code, types, commands and documents, and nothing else', () => {
  assert.deepEqual(
    content.filter((path) => !PERMITTED.test(path)),
    [],
  );
  const sources = readdirSync(join(ROOT, 'src'), { recursive: true, encoding: 'utf8' });
  for (const source of sources.filter((path) => path.endsWith('.ts'))) {
    const compiled = `dist/${source.slice(0, -'.ts'.length)}`;
    const shipped = !source.startsWith('sim/');
    assert.equal(content.includes(`${compiled}.js`), shipped, `${compiled}.js`);
    assert.equal(content.includes(`${compiled}.d.ts`), shipped, `${compiled}.d.ts`);
  }
  for (const path of [
    'README.md',
    'CHANGELOG.md',
    'LICENSE',
    'docs/configuration.md',
    'bundle/main.js',
    'bundle/cli.js',
    'bundle/LICENSES.txt',
    ...Object.values(manifest.bin),
  ]) {
    assert.ok(content.includes(path), path);
  }
});

const CONSUMER = `
import { Chronik, type ChronikOptions, ConfigError, type Logger } from '${manifest.name}';
import { ApiKey, loadApi, Reader, Writer } from '${manifest.name}/protocol';
import { startTestServer, type TestServer } from '${manifest.name}/testing';

const logger: Logger = { debug() {}, info() {}, warn() {}, error() {}, fatal() {} };
const options: ChronikOptions = { logger, settings: { 'num.partitions': 3 } };
const chronik: Chronik = await Chronik.start(options);
if (!/^127\\.0\\.0\\.1:\\d+$/.test(chronik.bootstrapServers)) throw new Error(chronik.bootstrapServers);
await chronik.stop();

const refused: unknown = await Chronik.start({ settings: { 'num.partitions': -1 } }).catch((error: unknown) => error);
if (!(refused instanceof ConfigError)) throw new Error('a setting that cannot be is refused');

const metadata = await loadApi(ApiKey.Metadata);
if (metadata === undefined) throw new Error('Metadata has a layout');
const writer = new Writer();
metadata.writeRequest(writer, { topics: [{ name: 'orders' }] }, metadata.maxVersion);
const bytes = Buffer.concat(writer.takeFrame()).subarray(4);
const request = metadata.readRequest(new Reader(bytes), metadata.maxVersion) as { topics?: { name: string }[] };
if (request.topics?.[0]?.name !== 'orders') throw new Error('a request comes back as it went');

await using server: TestServer = await startTestServer();
console.log(server.bootstrapServers);
`;

test('a strict TypeScript project can use the server, the protocol codec and the test helpers', async () => {
  const { stdout } = await run(process.execPath, [join(folder, 'consumer.js')]);
  assert.match(stdout, /^127\.0\.0\.1:\d+\n$/);
});

const RECOMPRESSING = `
import { execFile } from 'node:child_process';
import { Chronik } from '${manifest.name}';

process.on('worker', (worker) => worker.once('message', () => console.log('a thread has answered')));
const chronik = await Chronik.start({ settings: { 'compression.type': 'gzip' }, topics: ['t'] });
const produce = ['node_modules/${manifest.name}/bin/chronik.cjs', 'produce', 't', '--bootstrap', chronik.bootstrapServers];
execFile(process.execPath, produce, (error) => {
  if (error) throw error;
  chronik.stop();
}).stdin.end('x'.repeat(100_000));
`;

test('an embedded server compresses on another thread, which ends with it', async () => {
  const { stdout } = await run(process.execPath, ['--input-type=module', '-e', RECOMPRESSING], { cwd: folder });
  assert.equal(stdout, 'a thread has answered\n');
});

test('the TypeScript examples of the README and of the embedding guide run unchanged', async () => {
  const files = examples().map(([name]) => name);
  assert.ok(files.length > 3);
  for (const file of files) await run(process.execPath, [join(folder, file.replace('.ts', '.js'))]);
});

test('the commands run through the links that npm creates', async () => {
  const env = { ...process.env, PATH: [dirname(process.execPath), process.env['PATH']].join(delimiter) };
  const expected = { chronik: `${manifest.version}\n`, 'chronik-server': `chronik-server ${manifest.version}\n` };
  for (const [name, version] of Object.entries(expected)) {
    const { stdout } = await run(join(folder, 'node_modules/.bin', name), ['--version'], { env, cwd: tmpdir() });
    assert.equal(stdout, version);
  }
});

test('without Node on the PATH, the commands say what they need', async () => {
  const tools = join(folder, 'tools');
  await mkdir(tools);
  for (const tool of ['sh', 'readlink']) await symlink(findOnPath(tool) ?? assert.fail(tool), join(tools, tool));
  for (const name of Object.keys(manifest.bin)) {
    const start = (...path: string[]) =>
      spawnSync(join(folder, 'node_modules', ...path), { env: { PATH: tools }, encoding: 'utf8' });
    // npm's links lead to Node programs, so that they work on Windows too. Their message comes from `env`.
    const linked = start('.bin', name);
    assert.equal(linked.status, 127);
    assert.match(linked.stderr, /\bnode\b/);
    const { status, stderr } = start(manifest.name, 'bin', name);
    assert.equal(status, 1);
    assert.equal(stderr, `${name}: needs Node.js ${NODE_NEEDED} or newer, and there is no 'node' on the PATH\n`);
  }
});

const oldNode = findOldNode();

test('with an old Node, the commands name the required and the present version', {
  skip: oldNode === undefined && 'this machine has no old Node',
}, () => {
  const launcher = join(folder, 'node_modules', manifest.name, 'bin/launch.mjs');
  const { status, stderr } = spawnSync(oldNode!, [launcher, 'main'], { encoding: 'utf8' });
  assert.equal(status, 1);
  assert.match(stderr, /^chronik: needs Node\.js 26 or newer, but this is v\d+\.\d+\.\d+ \(.+\)\n$/);
});

/** The examples in the documentation, with a file name for each. */
function examples(): readonly (readonly [name: string, code: string])[] {
  const pages = ['README.md', 'docs/embedding.md'].map((page) => readFileSync(join(ROOT, page), 'utf8'));
  const found = pages.flatMap((page) => [...page.matchAll(/^```ts\n(.+?)^```/gms)].map(([, code]) => code!));
  return found.map((code, at) => [`example-${at}.ts`, code]);
}

/** Compiles files of the project with the strictest settings, including the types of the package. */
async function compile(files: readonly string[]): Promise<void> {
  const compilerOptions = {
    strict: true,
    skipLibCheck: false,
    module: 'nodenext',
    target: 'es2024',
    lib: ['es2024', 'esnext.disposable'],
    types: ['node'],
  };
  await writeFile(join(folder, 'tsconfig.json'), JSON.stringify({ compilerOptions, files }));
  const tsc = join(ROOT, 'node_modules/typescript-native/bin/tsc');
  await run(process.execPath, [tsc, '-p', folder]).catch((error: { stdout: string }) => assert.fail(error.stdout));
}

function folders(): string[] {
  return (process.env['PATH'] ?? '').split(delimiter);
}

function findOnPath(name: string): string | undefined {
  return folders()
    .map((path) => join(path, name))
    .find((path) => existsSync(path));
}

function findOldNode(): string | undefined {
  for (const path of new Set(folders())) {
    const node = join(path, 'node');
    if (!existsSync(node)) continue;
    const version = spawnSync(node, ['--version'], { encoding: 'utf8' }).stdout;
    if (Number(/^v(\d+)/.exec(version)?.[1] ?? NODE_NEEDED) < NODE_NEEDED) return node;
  }
  return undefined;
}
