import assert from 'node:assert/strict';
import { test } from 'node:test';
import { SaslLogin } from '../../src/broker/security/sasl-login.ts';
import { ApiKey } from '../../src/protocol/index.ts';
import { ManualClock } from '../log/manual-clock.ts';

async function loggedIn(remainingMs: number): Promise<SaslLogin> {
  const clock = new ManualClock();
  const identity = { user: 'billing', expiresMs: clock.wallMs() + remainingMs };
  const exchange = { next: async () => ({ kind: 'done', reply: Buffer.alloc(0), identity }) as const };
  const mechanisms = new Map([['OAUTHBEARER', () => exchange]]);
  const options = {
    clock,
    mechanisms,
    lifetimeMsMax: () => 0,
    failureDelayMs: () => 0,
    onLogin: () => {},
    checkAddress: async () => '',
  };
  const login = new SaslLogin(options, '127.0.0.1', () => {});
  login.handshake('OAUTHBEARER', false);
  await login.authenticate(Buffer.alloc(0));
  return login;
}

test('a token that has expired admits no request, however quickly it follows the login', async () => {
  const [valid, expired] = await Promise.all([loggedIn(1), loggedIn(-1)]);
  valid.admit(ApiKey.Metadata, 'Metadata');
  assert.throws(() => expired.admit(ApiKey.Metadata, 'Metadata'), /its login has expired/);
});
