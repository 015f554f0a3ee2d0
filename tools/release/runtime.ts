import { copyFileSync, mkdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { PLATFORMS, type Platform, ROOT, run } from './project.ts';
import { folderEntries, type ZipEntry, zipEntry } from './zip.ts';

const NOT_NEEDED = /^(dist|docs|wrappers)\/|^package-lock\.json$|\/\.bin\/|\.(map|d\.[cm]?ts)$|(README|CHANGELOG)\.md$/;

/** The files that run the server on a platform: the npm package, its locked dependencies, and Node.js. */
export function runtimeEntries(tarball: string, platform: Platform, work: string): ZipEntry[] {
  const [server, node] = [join(work, platform), join(work, `node-${platform}`)];
  const unpack = (file: string, folder: string): void => {
    mkdirSync(folder);
    run(work, 'tar', '-xzf', file, '-C', folder, '--strip-components=1');
  };
  unpack(tarball, server);
  copyFileSync(join(ROOT, 'package-lock.json'), join(server, 'package-lock.json'));
  const [os, cpu] = platform.split('-');
  const target = [`--os=${os}`, `--cpu=${cpu}`, '--libc=glibc'];
  run(server, 'npm', 'ci', '--omit=dev', '--omit=peer', '--ignore-scripts', '--no-audit', '--no-fund', ...target);
  const { version } = JSON.parse(readFileSync(join(ROOT, 'package-lock.json'), 'utf8')).packages['node_modules/node'];
  unpack(run(work, 'npm', 'pack', '--silent', `${PLATFORMS[platform].node}@${version}`), node);
  const binary = os === 'win32' ? 'node.exe' : 'node';
  return [
    ...folderEntries(server, (name) => !NOT_NEEDED.test(name)),
    zipEntry(binary, readFileSync(join(node, 'bin', binary)), true),
    // The package for Windows has no licence file; the text is the same for all platforms.
    zipEntry('LICENSE-node', readFileSync(join(ROOT, `node_modules/node/node_modules/${ownNode()}/LICENSE`))),
  ];
}

function ownNode(): string {
  return PLATFORMS[`${process.platform}-${process.arch}` as Platform].node;
}
