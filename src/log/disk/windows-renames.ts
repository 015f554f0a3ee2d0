import * as fs from 'node:fs';
import { join, sep } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';

const IN_USE_CODES: ReadonlySet<string> = new Set(['EPERM', 'EACCES', 'EBUSY']);
/** Virus scanners and indexers open new files for a moment. */
const PAUSES_MS = [10, 50, 200, 500, 1_000, 2_000];

/**
 * Windows can rename and delete a file that Node has open, but can neither replace it nor rename its folder. Those two
 * take several steps here. The log only does them to segments and to folders of deleted logs, and repeats them after a
 * crash.
 */
export class WindowsRenames {
  readonly #open = new Set<{ path: string }>();

  /** Returns what to call when the file is closed. */
  opened(path: string): () => void {
    const file = { path };
    this.#open.add(file);
    return () => this.#open.delete(file);
  }

  async rename(from: string, to: string): Promise<void> {
    for (let attempt = 0; ; attempt++) {
      try {
        await this.#renameOnce(from, to);
        break;
      } catch (error) {
        const pauseMs = PAUSES_MS[attempt];
        if (pauseMs === undefined || !IN_USE_CODES.has((error as NodeJS.ErrnoException).code ?? '')) throw error;
        await sleep(pauseMs);
      }
    }
    for (const file of this.#open) {
      if (file.path === to) this.#open.delete(file);
      else if (file.path === from || file.path.startsWith(from + sep)) file.path = to + file.path.slice(from.length);
    }
  }

  async #renameOnce(from: string, to: string): Promise<void> {
    const paths = [...this.#open].map(({ path }) => path);
    if (paths.some((path) => path.startsWith(from + sep))) {
      await fs.promises.mkdir(to, { recursive: true });
      for (const name of await fs.promises.readdir(from)) await fs.promises.rename(join(from, name), join(to, name));
      await fs.promises.rmdir(from);
      return;
    }
    if (paths.includes(to)) {
      // Nothing is deleted for a rename that cannot succeed.
      await fs.promises.access(from);
      await fs.promises.rm(to, { force: true });
    }
    await fs.promises.rename(from, to);
  }
}
