import assert from 'node:assert/strict';
import { mkdtemp, readdir, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, before, describe, it } from 'node:test';
import { type Clock, type Logger, silentLogger, systemClock, systemRandom } from '../../src/base/index.ts';
import { ServerConfig } from '../../src/config/index.ts';
import { openConfiguredStore } from '../../src/server/node/object-store.ts';
import { StartError } from '../../src/server/start-error.ts';
import { TinyS3 } from '../object-store/tiny-s3.ts';

/** A busy machine may need longer for the check than a start waits. */
const patientClock: Clock = { ...systemClock, setTimer: () => ({ cancel: () => {} }) };

describe('the object store of a server, when it starts', () => {
  let server: TinyS3;
  before(async () => {
    server = await TinyS3.start();
  });
  after(() => server.stop());

  function open(settings: Record<string, string>, { clock = patientClock, warnings = [] as string[] } = {}) {
    const config = new ServerConfig(new Map(Object.entries(settings)));
    const logger: Logger = { ...silentLogger, warn: (_, message) => void warnings.push(message) };
    return openConfiguredStore({ config, clock, random: systemRandom, logger });
  }

  const bucket = (): Record<string, string> => ({
    'remote.log.storage.system.enable': 'true',
    'object.store.url': 's3://bucket',
    's3.endpoint': server.endpoint,
    's3.access.key': 'key',
    's3.secret.key': 'secret',
  });

  it('is not opened unless the settings say so', async () => {
    assert.equal(await open({ 'object.store.url': 's3://bucket' }), undefined);
  });

  it('is checked, and nothing is left of that', async () => {
    const folder = await mkdtemp(join(tmpdir(), 'chronik-start-store-'));
    const opened = await open({ 'remote.log.storage.system.enable': 'true', 'object.store.url': folder });
    await opened!.store.close();
    assert.deepEqual(await readdir(folder), ['.~unfinished']);
    await rm(folder, { recursive: true });
  });

  it('prevents the start if it refuses the keys', async () => {
    server.fault = () => ({ status: 403, code: 'SignatureDoesNotMatch' });
    await assert.rejects(open(bucket()), (error) => {
      assert.ok(error instanceof StartError);
      return /secret key is wrong: correct s3\.secret\.key/.test(error.message);
    });
  });

  it('is missed with a warning if it does not answer', async () => {
    server.fault = () => 'silence';
    const clock: Clock = { ...systemClock, setTimer: (_, callback) => systemClock.setTimer(0, callback) };
    const warnings: string[] = [];
    const opened = await open(bucket(), { clock, warnings });
    assert.match(warnings.join(), /has not answered for 5 s\. The server works without it/);
    await opened!.store.close();
  });
});
