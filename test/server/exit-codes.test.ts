import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { test } from 'node:test';
import { ConfigError } from '../../src/config/index.ts';
import { DiskError, LogError } from '../../src/log/index.ts';
import { ClusterError } from '../../src/metadata/index.ts';
import { ExitCode, exitCodeOfFailure, exitCodeOfStart } from '../../src/server/process/exit-code.ts';
import { addressError, StartError } from '../../src/server/start-error.ts';
import { startProcess, withFolder } from '../support/process.ts';

function refusal(cause: Error): Error {
  return new StartError(cause.message, { cause });
}

test('a start exits with 1 if a restart cannot help, and with 75 if it may', () => {
  const system = (code: string): Error => Object.assign(new Error(code), { code });
  for (const error of [
    new ConfigError('no such setting'),
    refusal(new DiskError('EACCES', 'not allowed to write')),
    refusal(new DiskError('EIO', 'cannot make folder /dev/null/x', { cause: system('ENOTDIR') })),
    refusal(new LogError('damaged', 'written by a later release')),
    refusal(new ClusterError('the folder belongs to node 2')),
    addressError(system('EACCES'), 'metrics', 'localhost', 80, '--metrics-port'),
  ]) {
    assert.equal(exitCodeOfStart(error), ExitCode.NeedsOperator, error.message);
  }
  for (const error of [
    refusal(new DiskError('ENOSPC', 'the disk is full')),
    refusal(new ClusterError('the next start takes this folder back', { needsOperator: false })),
    refusal(new LogError('io-error', 'cannot read', { cause: new DiskError('EIO', 'cannot read') })),
    addressError(system('EADDRINUSE'), 'metrics', 'localhost', 80, '--metrics-port'),
    addressError(system('EAI_AGAIN'), 'metrics', 'broker', 80, '--metrics-port'),
  ]) {
    assert.equal(exitCodeOfStart(error), ExitCode.StartAgain, error.message);
  }
});

test('the exit code of a failure asks for a restart, unless the node was removed from its cluster', () => {
  assert.equal(exitCodeOfFailure(new ClusterError('Node 4 is no member of its cluster any more')), 1);
  assert.equal(exitCodeOfFailure(new ClusterError('damaged: rebuilt at the next start', { needsOperator: false })), 75);
  assert.equal(exitCodeOfFailure(new LogError('io-error', 'the write-ahead log cannot be written')), 75);
  assert.equal(exitCodeOfFailure(new TypeError('a defect')), 75);
});

test('systemd restarts a server unless its exit code asks for an operator', () => {
  const unit = readFileSync(new URL('../../deploy/chronik.service', import.meta.url), 'utf8');
  assert.match(unit, /^Restart=on-failure$/m);
  assert.match(unit, new RegExp(`^RestartPreventExitStatus=${ExitCode.NeedsOperator}$`, 'm'));
});

test('SIGHUP does not stop a server without a terminal, and a second SIGTERM has no effect', async (t) => {
  await withFolder(async (folder) => {
    const server = await startProcess(t, folder);
    server.child.kill('SIGHUP');
    const ready = await fetch(`http://127.0.0.1:${server.httpPort}/health`);
    assert.equal(ready.status, 200);
    server.child.kill('SIGTERM');
    assert.equal(await server.end('SIGTERM'), 0);
    assert.match(server.log(), /SIGHUP is ignored.*\n(.*\n)*.*"stopped"/);
  });
});
