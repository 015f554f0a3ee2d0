import { globSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';

export const ROOT = fileURLToPath(new URL('../../', import.meta.url));

export interface Page {
  readonly path: string;
  readonly text: string;
  /** The text outside of code blocks. */
  readonly prose: string;
  /** Inline code spans. */
  readonly spans: readonly string[];
  /** The lines of the shell examples, with continued lines joined. */
  readonly commands: readonly string[];
}

const BLOCK = /^ *```(\w*)\n(.*?)^ *```$/gms;

export function readPage(path: string): Page {
  const text = readFileSync(join(ROOT, path), 'utf8');
  const prose = text.replace(BLOCK, '');
  const spans = [...prose.matchAll(/(`+)(.+?)\1(?!`)/gs)].map(([, , span]) => span!.replace(/\s+/g, ' '));
  const commands = [...text.matchAll(BLOCK)]
    .filter(([, language]) => language === 'sh' || language === 'shell')
    .flatMap(([, , lines]) => lines!.replaceAll('\\\n', ' ').split('\n'));
  return { path, text, prose, spans, commands };
}

export function filesOf(...patterns: string[]): string[] {
  const found = globSync(patterns, { cwd: ROOT, exclude: ['**/node_modules'] });
  return found.map((path) => path.replaceAll('\\', '/')).sort();
}

export const pages = filesOf('README.md', 'CONTRIBUTING.md', 'ARCHITECTURE.md', 'docs/**/*.md').map(readPage);

/** The names that `namesOf` finds in the pages and that do not exist, each with its page. */
export function missing(
  namesOf: (page: Page) => readonly string[],
  exists: (name: string, page: Page) => boolean,
): string[] {
  const named = pages.flatMap((page) => [...new Set(namesOf(page))].map((name) => ({ name, page })));
  if (named.length === 0) throw new Error('no page has such a name, so the pattern must be wrong');
  return named.filter(({ name, page }) => !exists(name, page)).map(({ name, page }) => `${page.path}: ${name}`);
}

/** The words in the code of these files. Comments are left out, because they can be as stale as a page. */
export function wordsOf(word: RegExp, ...patterns: string[]): ReadonlySet<string> {
  const code = filesOf(...patterns).map((path) => readFileSync(join(ROOT, path), 'utf8'));
  return new Set(code.flatMap((text) => text.replace(/^\s*(\/\/|\/?\*|# ).*$/gm, '').match(word) ?? []));
}
