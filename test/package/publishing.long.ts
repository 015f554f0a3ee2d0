import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { once } from 'node:events';
import { cpSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { delimiter, dirname, join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { promisify } from 'node:util';
import { ROOT, VERSION } from '../../tools/release/project.ts';

const OWN = {
  repository: 'https://git.example/owner/broker',
  developer: 'An owner',
  npm: '@owner/broker',
  pypi: 'owner-broker',
  mavenGroup: 'example.owner',
  image: 'registry.example/owner/broker',
  charts: 'registry.example/owner/charts',
};

/** A checkout with the release tools but no server, whose npm knows only a stand-in for the registry. */
async function checkout(t: TestContext, names: object) {
  const cwd = mkdtempSync(join(tmpdir(), 'chronik-publishing-'));
  t.after(() => rmSync(cwd, { recursive: true }));
  for (const name of ['tools', 'LICENSE', 'src/base/version.ts'])
    cpSync(join(ROOT, name), join(cwd, name), { recursive: true });
  const manifest = JSON.parse(readFileSync(join(ROOT, 'package.json'), 'utf8'));
  const scripts = { ...manifest.scripts, prepare: 'exit 0', build: 'exit 0' };
  writeFileSync(join(cwd, 'package.json'), JSON.stringify({ ...manifest, scripts, files: ['src'] }));
  mkdirSync(join(cwd, '.ci'));
  writeFileSync(join(cwd, '.ci/run'), '[ "$1" != --release ]');
  writeFileSync(join(cwd, 'publishing.json'), JSON.stringify(names));

  const uploads: string[] = [];
  const registry = createServer((request, response) => {
    if (request.method === 'PUT') uploads.push(decodeURIComponent(request.url!));
    request.resume().on('end', () => response.writeHead(request.method === 'PUT' ? 200 : 404).end('{}'));
  });
  await once(registry.listen(0, '127.0.0.1'), 'listening');
  t.after(() => registry.close());
  const address = `//127.0.0.1:${(registry.address() as AddressInfo).port}/`;
  writeFileSync(join(cwd, '.npmrc'), `${address}:_authToken=test\nupdate-notifier=false\nnoproxy=127.0.0.1\n`);
  // Nothing else is inherited, so that npm finds none of the user's registries and tokens.
  const env = {
    PATH: dirname(process.execPath) + delimiter + process.env['PATH'],
    HOME: cwd,
    npm_config_globalconfig: join(cwd, 'none'),
    npm_config_registry: `http:${address}`,
  };
  const run = async (program: string, ...args: string[]): Promise<string> =>
    (await promisify(execFile)(program, args, { cwd, env })).stdout.trim();
  const build = (...flags: string[]): Promise<string> => run('node', 'tools/release.ts', '--only', 'npm', ...flags);
  const pythonMetadata = async (stem: string): Promise<string> => {
    await run('node', '-e', "require('./tools/release/wheel.ts').writeSourcePackage('.', '.')");
    return readFileSync(join(cwd, `${stem}-${VERSION}/PKG-INFO`), 'utf8');
  };
  return { run, build, pythonMetadata, uploads };
}

test('without names, packages are built, but every way to publish them is refused', async (t) => {
  const { run, build, pythonMetadata, uploads } = await checkout(t, { npm: '' });
  const advice = /enter names that you own in publishing.json.*"npm": the name of your npm package/s;
  await assert.rejects(run('node', 'tools/check-publishing.ts'), advice);
  await assert.rejects(run('node', 'tools/maven-bundle.ts', 'maven', 'bundle.zip'), advice);
  await assert.rejects(run('npm', 'publish'), advice);
  await assert.rejects(run('npm', 'publish', '--ignore-scripts'), /EPRIVATE/);
  await assert.rejects(run('npm', 'publish', await build()), /EPRIVATE/);
  assert.deepEqual(uploads, []);
  assert.match(await pythonMetadata('chronik_stream'), /^Classifier: Private :: Do Not Upload\nDescription/m);
});

test('a malformed name stops both the build and the publication', async (t) => {
  const { run, build } = await checkout(t, { ...OWN, image: 'broker' });
  const advice = /publishing.json:\n {2}"image": .*\nSee/;
  await assert.rejects(run('node', 'tools/check-publishing.ts'), advice);
  await assert.rejects(build(), advice);
});

test('packages are published under the entered names, and still know their version', async (t) => {
  const { run, build, pythonMetadata, uploads } = await checkout(t, OWN);
  await run('node', 'tools/check-publishing.ts');
  await assert.rejects(run('npm', 'publish'), /run npm run release/);
  await assert.rejects(build(), /not every check has passed/);
  const tarball = await build('--unchecked');
  await run('npm', 'publish', tarball);
  assert.deepEqual(uploads, [`/${OWN.npm}`]);
  await run('tar', '-xzf', tarball);
  assert.equal(
    await run('node', '-p', "require('./package/package.json').repository.url"),
    `git+${OWN.repository}.git`,
  );
  assert.equal(await run('node', '-p', "require('./package/src/base/version.ts').version()"), VERSION);
  const metadata = await pythonMetadata('owner_broker');
  assert.ok(metadata.includes(`Source, ${OWN.repository}\n`));
  assert.doesNotMatch(metadata, /Private/);
});
