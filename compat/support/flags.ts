import { type ParseArgsOptionsConfig, parseArgs } from 'node:util';

/**
 * The flags of a program as its help shows them, with their descriptions. The spelling decides the type: `--keep` is a
 * boolean, `--seed N` a string, and `--only NAME...` a list of strings.
 */
type Flags = Readonly<Record<string, string | readonly [description: string, byDefault: string]>>;

type NameOf<Flag> = Flag extends `--${infer Name} ${string}` ? Name : Flag extends `--${infer Name}` ? Name : never;
type ValueOf<Flag, Entry> = Flag extends `${string}...`
  ? string[]
  : Flag extends `${string} ${string}`
    ? string | (Entry extends string ? undefined : never)
    : boolean;
type Values<Of extends Flags> = { readonly [Flag in keyof Of as NameOf<Flag>]: ValueOf<Flag, Of[Flag]> };

export const SEED = { '--seed N': 'repeat the choices of a run (default: another seed each time)' } as const;
export const START = { '--start KIND': ['chronik, or kafka as the reference', 'chronik'] } as const;
export const KEEP = { '--keep': 'keep data and logs' } as const;

/** Returns the value of `--seed`, or a new seed. */
export function seedOf(values: { readonly seed: string | undefined }): number {
  return Number(values.seed ?? Math.floor(Math.random() * 1e9));
}

export function columns(rows: readonly (readonly [string, string])[]): string {
  const width = Math.max(...rows.map(([left]) => left.length));
  return rows.map(([left, right]) => `  ${left.padEnd(width)}  ${right}`).join('\n');
}

/** Reads the command line. Ends the process after `--help`, or if a flag is wrong. */
export function readFlags<const Of extends Flags>(
  flags: Of,
  { notes, allowPositionals = false }: { readonly notes?: string; readonly allowPositionals?: boolean } = {},
): { readonly values: Values<Of>; readonly positionals: string[] } {
  const options: ParseArgsOptionsConfig = {};
  const help: [string, string][] = [];
  for (const [flag, entry] of Object.entries(flags)) {
    const [description, byDefault] = typeof entry === 'string' ? [entry] : entry;
    const [name, operand] = flag.slice(2).split(' ') as [string, string?];
    if (operand === undefined) options[name] = { type: 'boolean', default: false };
    else if (operand.endsWith('...')) options[name] = { type: 'string', multiple: true, default: [] };
    else options[name] = { type: 'string', ...(byDefault === undefined ? {} : { default: byDefault }) };
    help.push([flag, byDefault ? `${description} (default: ${byDefault})` : description]);
  }
  if (process.argv.includes('--help')) {
    console.log(`\n${columns(help)}${notes === undefined ? '' : `\n\n${notes}`}`);
    process.exit(0);
  }
  try {
    const { values, positionals } = parseArgs({ options, allowPositionals });
    return { values: values as Values<Of>, positionals };
  } catch (error) {
    console.error(`${(error as Error).message}; see --help`);
    process.exit(1);
  }
}
