import { execFileSync } from 'node:child_process';
import { existsSync, readFileSync, rmSync, symlinkSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { repositoryRoot } from '../../../test/support/system/paths.ts';
import { unpackRelease } from '../../../test/support/system/releases.ts';

export const PREVIOUS_RELEASE = '0.7.0';
/** Holds the namespaces of each pod. */
export const SANDBOX_IMAGE = 'docker.io/library/sandbox:1';
export const IMAGE_ARCHIVES = ['current.tar', 'previous.tar', 'sandbox.tar'];

/** Builds the image in `work`, and exports it, one with the previous release's server, and the sandbox. Keeps what exists. */
export function buildImages(work: string): void {
  if (IMAGE_ARCHIVES.every((name) => existsSync(join(work, name)))) return;
  if (!existsSync(join(work, 'root')))
    execFileSync('bash', [join(repositoryRoot, 'compat/deployment/image/build.sh'), work], { stdio: 'inherit' });
  const store = ['--root', join(work, 'store'), '--runroot', join(work, 'run'), '--storage-driver', 'vfs'];
  const buildah = (...args: string[]): string =>
    execFileSync('buildah', [...store, ...args], { encoding: 'utf8', env: { ...process.env, TMPDIR: work } }).trim();
  const archive = (file: string, name: string): string => {
    rmSync(join(work, file), { force: true });
    return `docker-archive:${join(work, file)}:${name}`;
  };
  const { version } = JSON.parse(readFileSync(join(repositoryRoot, 'package.json'), 'utf8'));
  buildah('push', '--quiet', 'chronik', archive('current.tar', `chronik:${version}`));

  // The saved release has only the server, so the command line and the dependencies are the current ones.
  const previous = buildah('from', '--pull-never', 'chronik');
  const root = buildah('mount', previous);
  const server = unpackRelease(PREVIOUS_RELEASE, join(root, 'opt/previous'));
  relink(join(dirname(server), '../node_modules'), '/opt/chronik/node_modules');
  relink(join(root, 'usr/local/bin/chronik-server'), server.slice(root.length));
  buildah('commit', '--quiet', '--rm', previous, archive('previous.tar', `chronik:${PREVIOUS_RELEASE}`));

  const sandbox = buildah('from', '--pull-never', 'docker.io/library/node:26-slim');
  buildah('config', '--entrypoint', '["sleep", "infinity"]', sandbox);
  buildah('commit', '--quiet', '--rm', sandbox, archive('sandbox.tar', SANDBOX_IMAGE));
}

function relink(path: string, target: string): void {
  rmSync(path);
  symlinkSync(target, path);
}
