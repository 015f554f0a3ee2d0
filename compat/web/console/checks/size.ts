import assert from 'node:assert/strict';
import { readdirSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { repositoryRoot } from '../../../../test/support/system/paths.ts';
import type { Check } from '../check.ts';

const BYTES_MAX = 250 * 1_024;

export const size: Check = {
  name: 'the whole console is small',
  async run() {
    const folder = join(repositoryRoot, 'bundle/ui');
    const files = readdirSync(folder).filter((name) => name.endsWith('.br'));
    const bytes = files.reduce((sum, name) => sum + statSync(join(folder, name)).size, 0);
    assert.ok(files.length > 0 && bytes < BYTES_MAX, `${files.length} files with ${bytes} bytes`);
  },
};
