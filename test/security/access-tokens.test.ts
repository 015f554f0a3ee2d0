import assert from 'node:assert/strict';
import { once } from 'node:events';
import { mkdtemp, rm, utimes, writeFile } from 'node:fs/promises';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, before, describe, test } from 'node:test';
import { pathToFileURL } from 'node:url';
import { type CryptoKey, exportJWK, exportSPKI, generateKeyPair, SignJWT, UnsecuredJWT } from 'jose';
import { silentLogger, systemClock } from '../../src/base/index.ts';
import { AccessTokens, IssuerKeys, OAuthBearerExchange, SaslError } from '../../src/security/index.ts';

const HOUR = 3_600;
/** From the time of the call: a test may run long after its file was loaded. */
const inSeconds = (seconds: number): number => Math.floor(Date.now() / 1_000) + seconds;
const now = inSeconds(0);
const claims = { sub: 'alice', iss: 'https://issuer.example', aud: 'kafka', iat: now, exp: now + HOUR };

describe('access tokens', () => {
  let folder: string;
  let file: string;
  let privateKey: CryptoKey;
  let publicKey: CryptoKey;
  before(async () => {
    folder = await mkdtemp(join(tmpdir(), 'chronik-tokens-'));
    file = join(folder, 'keys.json');
    ({ privateKey, publicKey } = await generateKeyPair('ES256'));
    await writeFile(file, JSON.stringify({ keys: [{ ...(await exportJWK(publicKey)), kid: 'one' }] }));
  });
  after(() => rm(folder, { recursive: true }));

  const tokens = (keys = pathToFileURL(file)): AccessTokens =>
    new AccessTokens(
      { audience: ['kafka', 'other'], issuer: claims.iss, clockSkewSeconds: 30, userClaim: 'sub' },
      new IssuerKeys({ keys, keysMsMax: HOUR * 1_000 }, systemClock, silentLogger),
    );
  const sign = (changes: object = {}, key = privateKey, alg = 'ES256', kid = 'one'): Promise<string> =>
    new SignJWT({ ...claims, ...changes }).setProtectedHeader({ alg, kid }).sign(key);

  test('a valid one names its user and its end', async () => {
    assert.deepEqual(await tokens().identify(await sign()), { user: 'alice', expiresMs: claims.exp * 1_000 });
    // The clocks may differ a little.
    await tokens().identify(await sign({ exp: inSeconds(-10) }));
  });

  test('others are refused', async () => {
    const stranger = await generateKeyPair('ES256');
    const shared = new TextEncoder().encode(await exportSPKI(publicKey));
    const refused: readonly (readonly [string, string | Promise<string>])[] = [
      ['expired', sign({ exp: now - 100 })],
      ['not valid yet', sign({ nbf: inSeconds(100) })],
      ['for somebody else', sign({ aud: 'shop' })],
      ['of another issuer', sign({ iss: 'https://other.example' })],
      ['without an end', sign({ exp: undefined })],
      ['without a user', sign({ sub: undefined })],
      ['with an empty user', sign({ sub: ' ' })],
      ['signed by a stranger', sign({}, stranger.privateKey)],
      ['with an unknown key', sign({}, privateKey, 'ES256', 'two')],
      ['signed with the public key as a secret', sign({}, shared as never, 'HS256')],
      ['without a signature', new UnsecuredJWT(claims).encode()],
      ['no token at all', 'x'],
    ];
    for (const [what, token] of refused)
      await assert.rejects(tokens().identify(await token), SaslError, `a token ${what} must be refused`);
  });

  test('keys that are replaced in the file count at once', async () => {
    const subject = tokens();
    await subject.identify(await sign());
    const next = await generateKeyPair('RS256');
    await writeFile(file, JSON.stringify({ keys: [{ ...(await exportJWK(next.publicKey)), kid: 'next' }] }));
    await utimes(file, now, now + 10);
    await subject.identify(await sign({}, next.privateKey, 'RS256', 'next'));
    await assert.rejects(subject.identify(await sign()), SaslError);
  });

  test('keys can come from a server, without whose first answer logins are refused', async () => {
    const jwks = JSON.stringify({ keys: [{ ...(await exportJWK(publicKey)), kid: 'one' }] });
    const server = createServer((_, response) => response.end(jwks)).listen(0, '127.0.0.1');
    await once(server, 'listening');
    const address = new URL(`http://127.0.0.1:${(server.address() as AddressInfo).port}/keys`);
    assert.equal((await tokens(address).identify(await sign())).user, 'alice');
    server.close();
    server.closeAllConnections();
    await assert.rejects(tokens(address).identify(await sign()), SaslError);
  });

  test('a client learns that its token is refused before the login fails', async () => {
    const message = (token: string, user = ''): Buffer => Buffer.from(`n,${user},\x01auth=Bearer ${token}\x01\x01`);
    const exchange = (): OAuthBearerExchange =>
      new OAuthBearerExchange(async (token) => {
        if (token === 'good') return { user: 'a,b' };
        throw new SaslError('refused');
      });
    const done = await exchange().next(message('good', 'a=a=2Cb'));
    assert.ok(done.kind === 'done' && done.identity.user === 'a,b');
    await assert.rejects(exchange().next(message('good', 'a=bob')), /wants to act as bob/);
    const refused = exchange();
    assert.equal((await refused.next(message('bad'))).reply.toString(), '{"status":"invalid_token"}');
    await assert.rejects(refused.next(Buffer.from('\x01')), { clientMessage: '{"status":"invalid_token"}' });
    for (const wrong of ['', 'n,,', 'y,,\x01auth=Bearer good\x01\x01', 'n,,\x01auth=Basic good\x01\x01'])
      await assert.rejects(exchange().next(Buffer.from(wrong)), SaslError);
  });
});
