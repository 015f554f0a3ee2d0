import assert from 'node:assert/strict';
import { existsSync, readFileSync } from 'node:fs';
import { join, posix } from 'node:path';
import { test } from 'node:test';
import { filesOf, missing, type Page, pages, ROOT, readPage } from './pages.ts';

function linksOf({ prose }: Page): string[] {
  const targets = [...prose.replace(/`[^`]*`/g, '').matchAll(/\]\(([^)\s]+)\)/g)].map(([, target]) => target!);
  return targets.filter((target) => !/^\w+:/.test(target));
}

/** The anchors that GitHub gives to the headings. */
function anchorsOf({ prose }: Page): string[] {
  return [...prose.matchAll(/^#+ (.+)$/gm)].map(([, title]) =>
    title!
      .toLowerCase()
      .replace(/[^\p{L}\p{N} _-]/gu, '')
      .replaceAll(' ', '-'),
  );
}

test('every link leads to a file, and to a heading in it', () => {
  const resolves = (link: string, page: Page): boolean => {
    const [file, anchor] = link.split('#');
    const path = file === '' ? page.path : posix.join(posix.dirname(page.path), file!);
    return existsSync(join(ROOT, path)) && (anchor === undefined || anchorsOf(readPage(path)).includes(anchor));
  };
  assert.deepEqual(missing(linksOf, resolves), []);
});

test('every alert links to a heading of the runbook, which names it', () => {
  const runbook = readPage('docs/runbook.md');
  const rules = readFileSync(join(ROOT, 'deploy/alerts.yaml'), 'utf8').split('- alert: ').slice(1);
  const isLinked = (rule: string): boolean =>
    runbook.spans.includes(rule.split('\n')[0]!) &&
    anchorsOf(runbook).some((anchor) => rule.includes(`runbook_url: docs/runbook.md#${anchor}\n`));
  assert.deepEqual(
    rules.filter((rule) => !isLinked(rule)),
    [],
  );
});

test('the index lists every page', () => {
  const listedIn = (folder: string): string[] =>
    linksOf(readPage(`${folder}/README.md`)).map((link) => posix.join(folder, link));
  const listed = ['docs', 'docs/internals'].flatMap(listedIn);
  const unlisted = pages.map(({ path }) => path).filter((path) => path !== 'docs/README.md' && !listed.includes(path));
  assert.deepEqual(unlisted, []);
});

const FOLDERS = ['src', 'test', 'tools', 'bench', 'compat', 'deploy', 'docs', 'sim', 'ui', 'bin', '.ci', '.github'];
/** Made by the build, or files of users and of other projects. */
const NOT_IN_REPOSITORY = /^(bundle|dist|node_modules)\//;

test('every file of the repository that a page names exists', () => {
  const paths = filesOf('*', ...FOLDERS.map((folder) => `${folder}/**`)).map((path) => `/${path}`);
  const filesIn = ({ spans, commands }: Page): string[] =>
    [...spans, ...commands]
      .flatMap((code) => code.split(/[\s'"=()]+/))
      .filter((word) => /^[\w.][\w./*-]*$/.test(word) && !NOT_IN_REPOSITORY.test(word))
      .filter((word) => /\w\.(tsx?|[cm]js|md)$/.test(word) || FOLDERS.some((folder) => word.startsWith(`${folder}/`)));
  // The pages about a module name its files without the folders above it.
  const exists = (name: string): boolean =>
    name.includes('*')
      ? filesOf(name, `src/**/${name}`).length > 0
      : paths.some((path) => path.endsWith(`/${name.replace(/^\.\/|\/$/g, '')}`));
  assert.deepEqual(missing(filesIn, exists), []);
});

test('the links in the pages of the npm package stay within it', () => {
  const { files } = JSON.parse(readFileSync(join(ROOT, 'package.json'), 'utf8')) as { readonly files: string[] };
  const isPacked = (path: string): boolean => files.some((each) => `${path}/`.startsWith(`${each}/`));
  const packed = filesOf('docs/**/*.md', ...files.filter((each) => each.endsWith('.md'))).map(readPage);
  const dead = packed.flatMap((page) =>
    linksOf(page)
      .filter((link) => !link.startsWith('#') && !isPacked(posix.join(posix.dirname(page.path), link.split('#')[0]!)))
      .map((link) => `${page.path}: ${link}`),
  );
  assert.deepEqual(dead, []);
});
