import { globSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { repositoryRoot } from '../../test/support/system/paths.ts';
import { temporaryDirectory } from '../../test/support/system/temporary.ts';
import { readFlags } from '../support/flags.ts';
import { printTotals } from '../support/verdict.ts';
import { type Example, examplesOf } from './manual/examples.ts';
import { unexplained, unpackPreviousManual } from './manual/previous-release.ts';
import { runPage } from './manual/run-page.ts';

const { values, positionals } = readFlags(
  {
    '--jobs N': ['pages that run at the same time', '3'],
    '--timeout SECONDS': ['the limit for one block', '120'],
    '--previous': 'run the pages of the previous release, from compat/promise/',
    '--keep': 'keep the folder of each page, with the output of its blocks',
  },
  {
    allowPositionals: true,
    notes: `Further arguments are pages, such as docs/cluster.md; by default, all pages run.
Needs Linux, curl, ip, and the right to make namespaces. CONTRIBUTING.md has the conventions for examples.`,
  },
);

const previous = values.previous ? temporaryDirectory('previous-manual') : undefined;
if (previous !== undefined) unpackPreviousManual(previous.path);
await main(previous?.path ?? repositoryRoot).finally(() => previous?.remove());

async function main(root: string): Promise<void> {
  const paths = positionals.length > 0 ? positionals : globSync(['README.md', 'docs/**/*.md'], { cwd: root });
  const queue = paths
    .map((path) => ({ path, examples: examplesOf(readFileSync(join(root, path), 'utf8')) }))
    .filter(({ examples }) => examples.length > 0)
    // Long pages first, so that short ones fill the gaps.
    .sort((a, b) => b.examples.length - a.examples.length);
  const total = queue.length;
  const stop = new AbortController();
  for (const signal of ['SIGINT', 'SIGTERM'] as const) process.once(signal, () => stop.abort());
  let passed = 0;
  const worker = async (): Promise<void> => {
    for (let page = queue.shift(); page !== undefined && !stop.signal.aborted; page = queue.shift()) {
      if (await check(page.path, page.examples, stop.signal)) passed++;
    }
  };
  await Promise.all(Array.from({ length: Number(values.jobs) }, worker));
  printTotals(passed, total - passed);
}

async function check(path: string, examples: readonly Example[], signal: AbortSignal): Promise<boolean> {
  const began = performance.now();
  const folder = temporaryDirectory('manual');
  try {
    const blockTimeoutMs = Number(values.timeout) * 1000;
    const found = await runPage(path, examples, { folder: folder.path, blockTimeoutMs, signal });
    const problems = values.previous ? unexplained(path, found) : found;
    const seconds = ((performance.now() - began) / 1000).toFixed(1);
    const outcome = problems.length === 0 ? 'passed' : 'FAILED';
    console.log(
      `${outcome} ${path}: ${examples.length} blocks (${seconds} s)${values.keep ? ` in ${folder.path}` : ''}`,
    );
    for (const problem of problems) console.log(problem.replace(/^/gm, '    '));
    return problems.length === 0;
  } finally {
    if (!values.keep) folder.remove();
  }
}
