import { ALLOWED } from './allowed.ts';
import { type Difference, type Exchange, kindOf } from './compare.ts';
import type { Tree } from './normal-form.ts';
import { type Outcome, type Pair, play } from './play.ts';
import type { Sequence, Step } from './sequences.ts';
import { USERS } from './servers.ts';
import { shrink } from './shrink.ts';

export interface SurveyOptions {
  readonly shape: string;
  /** For all differences together. */
  readonly shrinkMs: number;
  /** Prints whole requests, and Kafka's answers. */
  readonly isVerbose: boolean;
}

/** A difference counts if this many further runs show it too. */
const REPETITIONS = 2;
/** Sequences that are tried for each kind of difference, so that an accident in one does not hide a defect in another. */
const CANDIDATES = 3;
const TEXT_MAX = 400;

/** Plays the sequences, and prints one shrunk example for each kind of difference. Returns the number of kinds. */
export async function survey(pair: Pair, sequences: readonly Sequence[], options: SurveyOptions): Promise<number> {
  const outcomes: Outcome[] = [];
  const candidates = new Map<string, (Sequence & { readonly first: Difference })[]>();
  await withEachUser(sequences, async (sequence, user) => {
    const outcome = await play(pair, sequence, user);
    outcomes.push(outcome);
    for (const [kind, [first]] of Map.groupBy(outcome.differences, kindOf))
      candidates.set(kind, [...(candidates.get(kind) ?? []), { ...sequence, steps: first!.steps, first: first! }]);
  });
  printCounts(options.shape, outcomes);

  const deadline = performance.now() + options.shrinkMs;
  let confirmed = 0;
  await withEachUser([...candidates], async ([kind, all], user) => {
    for (const sequence of all.sort((a, b) => a.steps.length - b.steps.length).slice(0, CANDIDATES)) {
      let example: Outcome | undefined;
      const repeats = async (steps: readonly Step[]): Promise<boolean> => {
        for (let run = 1; run <= REPETITIONS; run++) {
          const outcome = await play(pair, { ...sequence, steps }, user);
          if (!outcome.differences.some((each) => kindOf(each) === kind)) return false;
          if (run === REPETITIONS) example = outcome;
        }
        return true;
      };
      if (await repeats(sequence.steps)) {
        await shrink(sequence.steps, async (steps) => performance.now() < deadline && repeats(steps));
        confirmed++;
        return printExample(kind, sequence, example!, options);
      }
      console.log(`REPEATED: seed ${sequence.seed} on ${options.shape} did not differ again in ${kind}`);
      console.log(valuesOf(sequence.first, false));
    }
  });
  return confirmed;
}

async function withEachUser<Item>(
  items: readonly Item[],
  work: (item: Item, user: string) => Promise<void>,
): Promise<void> {
  const queue = items.values();
  await Promise.all(
    USERS.map(async (user) => {
      for (const item of queue) await work(item, user);
    }),
  );
}

function printCounts(shape: string, outcomes: readonly Outcome[]): void {
  const steps = outcomes.flatMap(({ exchanges }) => exchanges);
  const requests = steps.flat().filter(({ request }) => request !== null);
  const apis = new Set(requests.map(({ name }) => name)).size;
  console.log(
    `${shape}: ${outcomes.length} sequences, ${steps.length} steps, ${requests.length} answers of ${apis} APIs`,
  );
  const allowed = outcomes.flatMap((outcome) => outcome.allowed);
  for (const allowance of ALLOWED)
    console.log(`${`${allowed.filter((each) => each === allowance).length}`.padStart(6)} allowed: ${allowance.row}`);
}

function printExample(
  kind: string,
  { seed, theme }: Sequence,
  outcome: Outcome,
  { shape, isVerbose }: SurveyOptions,
): void {
  const { path, kafka, chronik, steps } = outcome.differences.find((each) => kindOf(each) === kind)!;
  const text = (tree: Tree): string => textOf(tree, isVerbose);
  const line = ({ name, version, request, answer, remarks }: Exchange): string =>
    `${[`${name} v${version}`, ...remarks].join(', ')} ${text(request)}${isVerbose ? `\n      -> ${text(answer)}` : ''}`;
  console.log(`\nDIFFERENT (${theme}): ${path}\n${valuesOf({ kafka, chronik }, isVerbose)}`);
  for (const [at, { number }] of steps.entries())
    for (const exchange of outcome.exchanges[at]!.filter(({ request }) => isVerbose || request !== null))
      console.log(`  ${number}: ${line(exchange)}`);
  console.log(
    `  node compat/run.ts protocol/differential --shapes ${shape} --seed ${seed} --steps ${steps.map(({ number }) => number).join()}`,
  );
}

function valuesOf({ kafka, chronik }: Pick<Difference, 'kafka' | 'chronik'>, isWhole: boolean): string {
  return `  Kafka:   ${textOf(kafka, isWhole)}\n  Chronik: ${textOf(chronik, isWhole)}`;
}

function textOf(tree: Tree | undefined, isWhole: boolean): string {
  return (JSON.stringify(tree) ?? 'missing').replaceAll('"', '').slice(0, isWhole ? undefined : TEXT_MAX);
}
