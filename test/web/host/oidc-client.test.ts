import assert from 'node:assert/strict';
import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { test } from 'node:test';
import { ServerConfig } from '../../../src/config/index.ts';
import { oidcSettings } from '../../../src/security/index.ts';
import { OidcClient } from '../../../src/web/host/login/oidc-client.ts';
import { newAuthority } from '../../security/support/certificates.ts';
import { withFolder } from '../../support/process.ts';
import { LoginProvider } from '../../support/sign-on/provider.ts';
import { loginSettings } from '../../support/sign-on/site.ts';

const CONSOLE_URL = 'http://localhost/';

function begin(issuer: string, more: Record<string, string> = {}): Promise<URL> {
  const config = new ServerConfig(new Map(Object.entries({ ...loginSettings(issuer, CONSOLE_URL), ...more })));
  return new OidcClient(oidcSettings(config)!).authorizationUrl({ state: 's', nonce: 'n', verifier: 'v' });
}

test('an issuer that stands for all tenants is refused', async () => {
  await using server = createServer((_, response) => {
    const metadata = { issuer, authorization_endpoint: issuer };
    response.writeHead(200, { 'content-type': 'application/json' }).end(JSON.stringify(metadata));
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const issuer: string = `http://127.0.0.1:${(server.address() as AddressInfo).port}/{tenantid}/v2.0`;
  await assert.rejects(begin(issuer), /must name one tenant/);
});

test('a provider with a private authority is trusted only with the trust store', () =>
  withFolder(async (folder) => {
    const authority = await newAuthority(folder, 'private');
    await using provider = await LoginProvider.start(CONSOLE_URL, await authority.issue('provider'));
    await assert.rejects(begin(provider.issuer), /certificate/);
    const { searchParams } = await begin(provider.issuer, { 'console.oidc.truststore.location': authority.file });
    assert.equal(searchParams.get('code_challenge_method'), 'S256');
  }));
