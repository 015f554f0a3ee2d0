// The program of a process that runs many test files; see tools/run-tests.ts.
import { mkdirSync } from 'node:fs';
import { createRequire, flushCompileCache } from 'node:module';
import { join, resolve } from 'node:path';
import { after, describe } from 'node:test';
import { cancelFileTimers } from './support/file-clock.ts';

/** Runs each file that no other process has claimed in `folder`, so that all processes end at about the same time. */
export async function runUnclaimed(files: readonly string[], folder: string): Promise<void> {
  const require = createRequire(import.meta.url);
  for (const [index, file] of files.entries()) {
    if (!claim(join(folder, `${index}`))) continue;
    // Within a suite, the hooks of a file apply to its own tests only.
    await new Promise<void>((next) => {
      describe(file, () => {
        // The first hook, because a failing one keeps the later ones from running.
        after(() => next());
        require(resolve(file));
        // Node would write the cache only when this process ends, too late for the workers that the tests start.
        flushCompileCache();
      });
    });
    cancelFileTimers();
  }
}

function claim(path: string): boolean {
  try {
    mkdirSync(path);
    return true;
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'EEXIST') return false;
    throw error;
  }
}
