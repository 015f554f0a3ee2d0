import assert from 'node:assert/strict';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { pathToFileURL } from 'node:url';
import { exportJWK, generateKeyPair, SignJWT } from 'jose';
import { Kafka, logLevel } from 'kafkajs';
import { Chronik } from '../../src/server/index.ts';
import { freePort } from '../support/free-port.ts';

test('clients log in with the access tokens of an issuer', async (t) => {
  const folder = await mkdtemp(join(tmpdir(), 'chronik-oauth-'));
  t.after(() => rm(folder, { recursive: true }));
  const { privateKey, publicKey } = await generateKeyPair('ES256');
  await writeFile(join(folder, 'keys.json'), JSON.stringify({ keys: [await exportJWK(publicKey)] }));
  const port = await freePort();
  await using _ = await Chronik.start({
    topics: ['orders'],
    settings: {
      listeners: `PLAINTEXT://127.0.0.1:0,SASL_PLAINTEXT://127.0.0.1:${port}`,
      'sasl.enabled.mechanisms': 'OAUTHBEARER',
      'sasl.oauthbearer.jwks.endpoint.url': pathToFileURL(join(folder, 'keys.json')).href,
      'sasl.oauthbearer.expected.audience': 'kafka',
      'sasl.oauthbearer.expected.issuer': 'issuer',
      'connection.failed.authentication.delay.ms': 1,
    },
  });
  const send = async (expiration: string): Promise<void> => {
    const token = new SignJWT({ aud: 'kafka', iss: 'issuer' })
      .setProtectedHeader({ alg: 'ES256' })
      .setSubject('alice')
      .setIssuedAt();
    const value = await token.setExpirationTime(expiration).sign(privateKey);
    const kafka = new Kafka({
      brokers: [`127.0.0.1:${port}`],
      sasl: { mechanism: 'oauthbearer', oauthBearerProvider: async () => ({ value }) },
      logLevel: logLevel.NOTHING,
      retry: { retries: 0 },
    });
    const producer = kafka.producer();
    try {
      await producer.connect();
      await producer.send({ topic: 'orders', messages: [{ value: 'x' }] });
    } finally {
      await producer.disconnect();
    }
  };
  await send('1 hour');
  // This client does not read why its token is refused, and goes on.
  await assert.rejects(send('1 hour ago'), /Closed connection/);
});
