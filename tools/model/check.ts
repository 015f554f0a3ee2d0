// Checks replicas.pml with Spin: `npm run model`. Needs `spin` and `gcc`. See docs/internals/model.md.
import { execFile } from 'node:child_process';
import { copyFileSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';

interface Search {
  readonly name: string;
  readonly bounds: Readonly<Record<string, number>>;
  /** The rules that are removed, and the assertion that must fail then. */
  readonly without?: { readonly rules: readonly string[]; readonly violates: RegExp };
}

const MOVES = { N: 3, FIRST: 3, ENTRIES: 5, TERMS: 2, EPOCHS: 2, WIPES: 1, ABSENCES: 0, WRITES: 0 };
const CACHING = { ...MOVES, TERMS: 3, EPOCHS: 0, WIPES: 0, WRITES: 2 };
const CACHING_AND_MOVE = { ...CACHING, TERMS: 2, EPOCHS: 1, WRITES: 1 };
/** A folder that stays absent covers a lost disk. */
const PAIR = { N: 2, FIRST: 2, ENTRIES: 4, TERMS: 3, EPOCHS: 3, MOVES: 0, WIPES: 0, ABSENCES: 2, WRITES: 1 };
const REFILL = { ...PAIR, ENTRIES: 7, EPOCHS: 4, WRITES: 0 };
const ONE_TO_TWO = { ...PAIR, FIRST: 1, ENTRIES: 5, MOVES: 1, ABSENCES: 1 };
const THREE_TO_TWO = { ...MOVES, ENTRIES: 4, EPOCHS: 3, MOVES: 1 };
const PAIR_AND_MOVE = { ...MOVES, FIRST: 2, ENTRIES: 4, TERMS: 3, WIPES: 0, ABSENCES: 1 };
/** The assertions of `replicate` and `acknowledge`, and that of `checkVoters`, as Spin prints them. */
const LOSS = /\.commit|acknowledged/;
const DELETED_VOTER = /wiped/;

const SEARCHES: readonly Search[] = [
  { name: 'moves and a lost disk', bounds: MOVES },
  { name: 'write caching', bounds: CACHING },
  { name: 'write caching and a move', bounds: CACHING_AND_MOVE },
  { name: 'two replicas, lost and returning folders, and write caching', bounds: PAIR },
  { name: 'two replicas, a refill and a second loss', bounds: REFILL },
  {
    name: 'if either replica counts as the refiller, the new one lacks records',
    bounds: REFILL,
    without: { rules: ['ANY_REFILLER'], violates: LOSS },
  },
  { name: 'two replicas, a lost folder and a move', bounds: PAIR_AND_MOVE },
  { name: 'a move from three replicas to two, and a lost disk', bounds: THREE_TO_TWO },
  {
    name: 'without a look at other holders, a removed voter leads beside the remaining one',
    bounds: THREE_TO_TWO,
    without: { rules: ['NO_THIRD'], violates: LOSS },
  },
  { name: 'a move from one replica to two, a lost folder and write caching', bounds: ONE_TO_TWO },
  {
    name: 'without a confirmation, a new voter lacks what the first one has committed alone',
    bounds: ONE_TO_TWO,
    without: { rules: ['NO_GROWTH'], violates: LOSS },
  },
  {
    name: 'without doubt, a folder that has returned continues alone',
    bounds: { ...PAIR, WRITES: 0 },
    without: { rules: ['NO_DOUBT'], violates: LOSS },
  },
  {
    name: 'without a look at uncommitted changes, one of three voters continues alone',
    bounds: PAIR_AND_MOVE,
    without: { rules: ['NO_PENDING'], violates: LOSS },
  },
  {
    name: 'with the rules of 0.4.0, an emptied replica elects a former member',
    bounds: { ...MOVES, WIPES: 0 },
    without: { rules: ['NO_IDS', 'NO_EPOCHS', 'FORMER_MEMBER'], violates: LOSS },
  },
  {
    name: 'without epochs, a voter deletes its log',
    bounds: { ...MOVES, WIPES: 0 },
    without: { rules: ['NO_EPOCHS'], violates: DELETED_VOTER },
  },
  {
    name: 'without uncertain votes, cached records are lost',
    bounds: CACHING,
    without: { rules: ['NO_UNCERTAINTY'], violates: LOSS },
  },
];

/** Returns what the verifier prints. */
async function verify({ bounds, without }: Search): Promise<string> {
  const cwd = mkdtempSync(join(tmpdir(), 'chronik-model-'));
  const run = async (command: string, ...args: string[]): Promise<string> =>
    (await promisify(execFile)(command, args, { cwd })).stdout;
  try {
    copyFileSync(join(import.meta.dirname, 'replicas.pml'), join(cwd, 'replicas.pml'));
    const defines = [...Object.entries(bounds).map(([name, value]) => `${name}=${value}`), ...(without?.rules ?? [])];
    await run('spin', ...defines.map((each) => `-D${each}`), '-a', 'replicas.pml');
    // A search that ends at its first violation is over before an optimizing compiler would be.
    await run(
      'gcc',
      without === undefined ? '-O2' : '-O0',
      '-w',
      '-DSAFETY',
      '-DNOREDUCE',
      '-DMEMLIM=2000',
      '-o',
      'pan',
      'pan.c',
    );
    return await run('./pan', '-m100000', '-w22', '-n');
  } finally {
    rmSync(cwd, { recursive: true });
  }
}

function isAsExpected({ without }: Search, output: string): boolean {
  const violation = /assertion violated (.*)/.exec(output)?.[1];
  if (without !== undefined) return violation !== undefined && without.violates.test(violation);
  return output.includes('errors: 0') && !/not completed|depth too small|MEMLIM/.test(output);
}

let failed = 0;
const waiting = [...SEARCHES];
async function work(): Promise<void> {
  for (let search = waiting.shift(); search !== undefined; search = waiting.shift()) {
    const output = await verify(search);
    const isPassed = isAsExpected(search, output);
    const states = Number(/([\d.e+]+) states, stored/.exec(output)?.[1]);
    console.log(`${isPassed ? 'ok    ' : 'FAILED'} ${search.name}: ${states.toLocaleString('en')} states`);
    if (isPassed) continue;
    console.log(output);
    failed++;
  }
}
await Promise.all([work(), work()]);
console.log(`${SEARCHES.length - failed} passed, ${failed} failed`);
process.exitCode = failed === 0 ? 0 : 1;
