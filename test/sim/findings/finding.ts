import { execFile } from 'node:child_process';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import type { LayerName } from '../../../tools/sim-layers.ts';

/** Replaces the only occurrence of `from` in a source file while it is loaded. */
export interface Edit {
  readonly file: string;
  readonly from: string;
  readonly to: string;
}

/** A defect that Chronik once had, as edits that bring it back. The plans of `npm run sim` must find it unchanged. */
export interface Finding {
  readonly name: string;
  /** What a user suffers. */
  readonly bug: string;
  /** Must be found within the seeds of a default CI run; the others within those of `--all`. */
  readonly isCritical?: true;
  readonly layer: LayerName;
  /** An early seed that finds it. Tests try it first, and search only if a change has given it another meaning. */
  readonly firstSeed: number;
  readonly edits: readonly Edit[];
}

export interface Catch {
  readonly seed: number;
  readonly invariant: string;
}

const SEARCH = fileURLToPath(new URL('search.ts', import.meta.url));

/** Returns the first seed of the range that fails with the defect and passes without it. */
export async function findCatch(finding: Finding, first: number, last: number): Promise<Catch | undefined> {
  for (let from = first; from <= last;) {
    const caught = await firstFailure(finding.layer, finding.edits, from, last);
    if (caught === undefined) return undefined;
    if ((await firstFailure(finding.layer, [], caught.seed, caught.seed)) === undefined) return caught;
    from = caught.seed + 1;
  }
  return undefined;
}

/** Uses a process of its own, because a module that is loaded cannot be edited. */
async function firstFailure(layer: LayerName, edits: readonly Edit[], first: number, last: number) {
  const job = JSON.stringify({ layer, edits, first, last });
  const { stdout } = await promisify(execFile)(process.execPath, [SEARCH, job]);
  return stdout === '' ? undefined : (JSON.parse(stdout) as Catch);
}

/** Returns the text of `file` with its edits. */
export function applyEdits(file: string, source: string, edits: readonly Edit[]): string {
  let text = source;
  for (const { from, to } of edits.filter((edit) => edit.file === file)) {
    const parts = text.split(from);
    if (parts.length !== 2) {
      throw new Error(`${file} has "${from}" ${parts.length - 1} times, not once; adapt the edit in test/sim/findings`);
    }
    text = parts.join(to);
  }
  return text;
}
