import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { IS_PUBLISHABLE, NAMES } from './names.ts';
import { run } from './project.ts';

/**
 * Writes the checkout's package with the owner's names. It stays private while one is missing, because npm runs no
 * script that could refuse when it publishes a file.
 */
export function writeNpmPackage(folder: string, tarball: string, work: string): void {
  run(work, 'tar', '-xzf', tarball);
  const path = join(work, 'package/package.json');
  const manifest = {
    ...JSON.parse(readFileSync(path, 'utf8')),
    name: NAMES.npm,
    private: IS_PUBLISHABLE ? undefined : true,
    repository: NAMES.repository && { type: 'git', url: `git+${NAMES.repository}.git` },
  };
  // They need tools/, which the package lacks.
  delete manifest.scripts.prepack;
  delete manifest.scripts.postprepare;
  writeFileSync(path, `${JSON.stringify(manifest, null, 2)}\n`);
  run(join(work, 'package'), 'npm', 'pack', '--silent', '--ignore-scripts', '--pack-destination', folder);
}
