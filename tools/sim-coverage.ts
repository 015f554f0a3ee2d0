// Prints the line coverage of the modules that keep records, from the files that runs have written to NODE_V8_COVERAGE:
// `node tools/sim-coverage.ts FOLDER [--lines]`.
import { globSync, readFileSync } from 'node:fs';
import type { Profiler } from 'node:inspector';
import { stripTypeScriptTypes } from 'node:module';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { parseArgs } from 'node:util';

const MODULES = ['raft', 'log', 'replication', 'cluster', 'coordinator'];
/** Lines without a statement: comments, closing brackets, and what remains of types. */
const NO_CODE = /^\s*(\/\/.*|\/?\*.*|[\])};,]*)\s*$/;

const { positionals, values } = parseArgs({ allowPositionals: true, options: { lines: { type: 'boolean' } } });
const scripts = globSync(join(positionals[0] ?? '', 'coverage-*.json')).flatMap(
  (file) => (JSON.parse(readFileSync(file, 'utf8')) as { result: Profiler.ScriptCoverage[] }).result,
);
if (scripts.length === 0) {
  console.error(`there is no coverage in "${positionals[0] ?? ''}": give the folder that NODE_V8_COVERAGE named`);
  process.exit(1);
}
const scriptsByUrl = Map.groupBy(scripts, ({ url }) => url);

const summary: string[] = [];
for (const module of MODULES) {
  let [all, missed] = [0, 0];
  for (const file of globSync(`src/${module}/**/*.ts`).sort()) {
    const lines = codeLines(file);
    const runs = scriptsByUrl.get(pathToFileURL(file).href) ?? [];
    const unreached = lines.filter(({ position }) => !runs.some((run) => isReached(run, position)));
    all += lines.length;
    missed += unreached.length;
    if (values.lines) for (const { number, text } of unreached) console.log(`${file}:${number}: ${text.trim()}`);
  }
  summary.push(`${module}: ${(100 - (100 * missed) / all).toFixed(1)} % of ${all} lines`);
}
console.log(summary.join('\n'));

/** `position` is that of the line's first character that is no space. */
function codeLines(file: string): { number: number; position: number; text: string }[] {
  let start = 0;
  return stripTypeScriptTypes(readFileSync(file, 'utf8'))
    .split('\n')
    .map((text, at) => {
      const position = start + text.search(/\S/);
      start += text.length + 1;
      return { number: at + 1, position, text };
    })
    .filter(({ text }) => !NO_CODE.test(text));
}

/** The innermost range around the position has its count. */
function isReached({ functions }: Profiler.ScriptCoverage, position: number): boolean {
  let innermost: Profiler.CoverageRange | undefined;
  for (const range of functions.flatMap(({ ranges }) => ranges)) {
    if (range.startOffset > position || range.endOffset <= position) continue;
    if (innermost === undefined || range.startOffset >= innermost.startOffset) innermost = range;
  }
  return (innermost?.count ?? 0) > 0;
}
