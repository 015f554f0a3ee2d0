import assert from 'node:assert/strict';
import { test } from 'node:test';
import { LogOutput } from '../../src/server/process/log-output.ts';
import { createLogger } from '../../src/server/process/logging.ts';
import { ManualClock } from '../log/manual-clock.ts';

/** A reader of log lines that can stop reading, fail, or accept only a few bytes. */
class Reader {
  text = '';
  room = Number.POSITIVE_INFINITY;
  error: string | undefined;

  readonly write = (bytes: Buffer): number => {
    if (this.error !== undefined) throw Object.assign(new Error(this.error), { code: this.error });
    if (this.room === 0) throw Object.assign(new Error('again'), { code: 'EAGAIN' });
    const taken = bytes.subarray(0, this.room);
    this.text += taken.toString();
    this.room -= taken.length;
    return taken.length;
  };
}

function outputTo(reader: Reader, waitingBytesMax?: number): { output: LogOutput; clock: ManualClock } {
  const clock = new ManualClock();
  return { clock, output: new LogOutput({ write: reader.write, clock, ...(waitingBytesMax && { waitingBytesMax }) }) };
}

test('a line is written before the call returns', () => {
  const reader = new Reader();
  outputTo(reader).output.write('one\n');
  assert.equal(reader.text, 'one\n');
});

test('lines wait for a reader that does not read, and arrive complete and in order', () => {
  const reader = new Reader();
  const { output, clock } = outputTo(reader);
  reader.room = 2;
  for (const line of ['one\n', 'two\n', 'three\n']) output.write(line);
  assert.equal(reader.text, 'on');
  reader.room = Number.POSITIVE_INFINITY;
  clock.advance(100);
  assert.equal(reader.text, 'one\ntwo\nthree\n');
  assert.equal(output.droppedLines, 0);
});

test('when too many lines wait, the newest are kept, and the log says how many are missing', async () => {
  const reader = new Reader();
  const { output, clock } = outputTo(reader, 1_000);
  const logger = await createLogger({ level: 'info', format: 'json', output });
  reader.room = 5;
  for (let line = 0; line < 100; line++) logger.info({ line }, 'said while nobody reads');
  const dropped = output.droppedLines;
  assert.ok(dropped > 50 && dropped < 100, `${dropped} dropped`);
  reader.room = Number.POSITIVE_INFINITY;
  clock.advance(100);
  const lines = reader.text
    .trim()
    .split('\n')
    .map((line) => JSON.parse(line) as { line?: number; droppedLines?: number; msg: string });
  assert.deepEqual(
    [lines[0]!.line, lines.at(-2)!.line],
    [0, 99],
    'what was begun is finished, and the last one is there',
  );
  assert.equal(lines.at(-1)!.droppedLines, dropped);
  assert.match(lines.at(-1)!.msg, new RegExp(`^${dropped} log lines were dropped`));
  assert.equal(lines.length, 100 - dropped + 1);
});

test('without a reader or disk space, lines are dropped and counted, and the server continues', async () => {
  for (const error of ['EPIPE', 'ENOSPC', 'EIO']) {
    const reader = new Reader();
    const { output } = outputTo(reader);
    const logger = await createLogger({ level: 'info', format: 'json', output });
    reader.error = error;
    logger.info({}, 'lost');
    logger.info({}, 'lost too');
    assert.equal(output.droppedLines, 2);
    reader.error = undefined;
    logger.info({}, 'written');
    assert.match(reader.text, /"written".*\n.*"2 log lines were dropped/);
  }
});

test('the last lines of a process wait for their reader for a limited time', () => {
  let calls = 0;
  const slow = new LogOutput({
    write(bytes) {
      if (++calls < 5) throw Object.assign(new Error('again'), { code: 'EAGAIN' });
      return bytes.length;
    },
  });
  slow.write('last\n');
  slow.flush();
  assert.equal(calls, 5, 'written at the fifth try');

  const reader = new Reader();
  reader.room = 0;
  const stalled = new LogOutput({ write: reader.write });
  stalled.write('last\n');
  stalled.flush();
  assert.equal(reader.text, '');
});
