import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { DESCRIPTION, PLATFORMS, type Platform, ROOT, VERSION } from './project.ts';
import { below, folderEntries, writeZip, type ZipEntry, zipEntry } from './zip.ts';

const METADATA = `Metadata-Version: 2.4
Name: chronik-stream
Version: ${VERSION}
Summary: ${DESCRIPTION}, with a pytest fixture
License-Expression: Apache-2.0
License-File: LICENSE
Requires-Python: >=3.9
Classifier: Framework :: Pytest
`;

const ENTRY_POINTS = `[console_scripts]
chronik = chronik_stream.commands:cli
chronik-server = chronik_stream.commands:server

[pytest11]
chronik = chronik_stream.pytest_plugin
`;

export function writeWheel(folder: string, platform: Platform, runtime: readonly ZipEntry[]): void {
  const tag = `py3-none-${PLATFORMS[platform].wheel}`;
  const info = `chronik_stream-${VERSION}.dist-info`;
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
  const path = join(folder, `chronik_stream-${VERSION}-${tag}.whl`);
  writeZip(path, [...entries, zipEntry(`${info}/RECORD`, `${record}${info}/RECORD,,\n`)]);
}
