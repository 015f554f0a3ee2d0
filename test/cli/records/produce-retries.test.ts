import assert from 'node:assert/strict';
import { PassThrough } from 'node:stream';
import { test } from 'node:test';
import { terminal, withTerminal } from '../../../src/cli/output/terminal.ts';
import { ErrorCode } from '../../../src/protocol/index.ts';
import { startTestServer } from '../../../src/server/testing.ts';
import { Commands } from '../support/commands.ts';

test('produce says once why it keeps trying', async () => {
  await using server = await startTestServer({ topics: ['orders'] });
  await server.addFault({ api: 'Produce', action: 'error', error: 'KAFKA_STORAGE_ERROR', times: 6 });
  const lines: string[] = [];
  const stderr = { write: (text: string) => lines.push(text) };
  await withTerminal({ ...terminal(), stderr }, () => new Commands(server).produce(['orders'], 'a\n'));
  assert.equal(lines.length, 2, lines.join(''));
  assert.match(lines[0]!, /\(KAFKA_STORAGE_ERROR\); trying again for up to 120 seconds/);
  assert.equal(lines[1], 'sent 1 record to orders\n');
});

test('produce fails at a refused batch while its input stays open', async () => {
  await using server = await startTestServer({ topics: ['orders'] });
  await server.addFault({ api: 'Produce', action: 'error', error: 'INVALID_RECORD' });
  const input = new PassThrough();
  input.write('a\n');
  await assert.rejects(new Commands(server).produceFrom(['orders'], input), { code: ErrorCode.INVALID_RECORD });
  assert.ok(input.destroyed);
});
