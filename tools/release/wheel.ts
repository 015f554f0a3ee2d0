import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { IS_PUBLISHABLE, NAMES } from './names.ts';
import { DESCRIPTION, NEEDS_GLIBC, PLATFORMS, type Platform, ROOT, run, VERSION } from './project.ts';
import { below, folderEntries, writeZip, type ZipEntry, zipEntry } from './zip.ts';

/** Begins the names of all files for PyPI. */
const STEM = `${NAMES.pypi.replaceAll(/[-.]/g, '_')}-${VERSION}`;

/** PyPI refuses files with this classifier. */
const PRIVATE = IS_PUBLISHABLE ? '' : 'Classifier: Private :: Do Not Upload\n';
const SOURCE = NAMES.repository === undefined ? '' : `Project-URL: Source, ${NAMES.repository}\n`;

const METADATA = `Metadata-Version: 2.4
Name: ${NAMES.pypi}
Version: ${VERSION}
Summary: ${DESCRIPTION}, with a pytest fixture
License-Expression: Apache-2.0
License-File: LICENSE
Requires-Python: >=3.14
Classifier: Framework :: Pytest
${PRIVATE}${SOURCE}Description-Content-Type: text/plain

This package has the server, its commands and a pytest fixture, and needs no Node.js. ${NEEDS_GLIBC}
`;

const ENTRY_POINTS = `[console_scripts]
chronik = chronik_stream.commands:cli
chronik-server = chronik_stream.commands:server

[pytest11]
chronik = chronik_stream.pytest_plugin
`;

export function writeWheel(folder: string, platform: Platform, runtime: readonly ZipEntry[]): void {
  const tag = `py3-none-${PLATFORMS[platform].wheel}`;
  const info = `${STEM}.dist-info`;
  const entries = [
    ...folderEntries(join(ROOT, 'wrappers/python'), (name) => !name.includes('__pycache__')),
    ...below('chronik_stream/runtime', runtime),
    ...below(info, [
      zipEntry('METADATA', METADATA),
      zipEntry('WHEEL', `Wheel-Version: 1.0\nGenerator: chronik\nRoot-Is-Purelib: false\nTag: ${tag}\n`),
      zipEntry('entry_points.txt', ENTRY_POINTS),
      zipEntry('licenses/LICENSE', readFileSync(join(ROOT, 'LICENSE'))),
    ]),
  ];
  const record = entries.map(({ name, sha256, size }) => `"${name}",sha256=${sha256},${size}\n`).join('');
  const path = join(folder, `${STEM}-${tag}.whl`);
  writeZip(path, [...entries, zipEntry(`${info}/RECORD`, `${record}${info}/RECORD,,\n`)]);
}

/** pip takes this package where no wheel fits. It only says why; pip alone would report that no version exists. */
export function writeSourcePackage(folder: string, work: string): void {
  const message = `${NAMES.pypi} has no wheel for this system; it has them for ${Object.keys(PLATFORMS).join(', ')}. ${NEEDS_GLIBC}`;
  const files = {
    'PKG-INFO': METADATA,
    LICENSE: readFileSync(join(ROOT, 'LICENSE')),
    'pyproject.toml': '[build-system]\nrequires = []\nbuild-backend = "no_wheel"\nbackend-path = ["."]\n',
    'no_wheel.py': `raise SystemExit(${JSON.stringify(message)})\n`,
  };
  mkdirSync(join(work, STEM));
  for (const [name, content] of Object.entries(files)) writeFileSync(join(work, STEM, name), content);
  run(work, 'tar', '-czf', join(folder, `${STEM}.tar.gz`), STEM);
}
