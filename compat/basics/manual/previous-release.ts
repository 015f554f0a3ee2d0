import { execFileSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { brotliDecompressSync } from 'node:zlib';
import { repositoryRoot } from '../../../test/support/system/paths.ts';

const PROMISE = join(repositoryRoot, 'compat', 'promise');

/** Unpacks the pages of the previous release into `folder`. */
export function unpackPreviousManual(folder: string): void {
  execFileSync('tar', ['-x', '-C', folder], {
    input: brotliDecompressSync(readFileSync(join(PROMISE, 'manual.tar.br'))),
  });
}

/** Judges the problems of a page of the previous release: it may fail only with an upgrade step in the changelog. */
export function unexplained(page: string, problems: readonly string[]): readonly string[] {
  const lines = readFileSync(join(PROMISE, 'manual-breaks.txt'), 'utf8').split('\n');
  const step = lines.find((line) => line.startsWith(`${page}: `))?.slice(page.length + 2);
  if (step === undefined)
    return problems.length === 0
      ? []
      : [...problems, 'If users gain by this, name its upgrade step in manual-breaks.txt.'];
  if (problems.length === 0) return ['It passes: remove it from manual-breaks.txt.'];
  const [, newest = ''] = readFileSync(join(repositoryRoot, 'CHANGELOG.md'), 'utf8').split(/^## /m);
  return newest.split('### Upgrade steps')[1]?.includes(step) ? [] : [`The newest upgrade steps lack "${step}".`];
}
