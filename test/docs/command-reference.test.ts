import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { test } from 'node:test';
import { COMMAND_REFERENCE, renderCommandReference } from '../../tools/generate-command-docs.ts';

test('the command reference is what --help prints', async () => {
  const isCurrent = readFileSync(COMMAND_REFERENCE, 'utf8') === (await renderCommandReference());
  assert.ok(isCurrent, 'run node tools/generate-command-docs.ts');
});
