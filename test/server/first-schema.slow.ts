import assert from 'node:assert/strict';
import { test } from 'node:test';
import { createAcls, KafkaClient } from '../../src/client/index.ts';
import { presetAcls } from '../../src/security/index.ts';
import { Chronik } from '../../src/server/index.ts';
import { freePort } from '../support/free-port.ts';

test('the preset for producers is enough to register the first schema of a cluster', async (t) => {
  await using chronik = await Chronik.start({
    consolePort: 0,
    settings: {
      listeners: `PLAINTEXT://127.0.0.1:0,SASL_PLAINTEXT://127.0.0.1:${await freePort()}`,
      'sasl.enabled.mechanisms': 'PLAIN',
      'sasl.jaas.config': 'org.apache.kafka.common.security.plain.PlainLoginModule required user_alice="x";',
      'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
      'super.users': 'User:ANONYMOUS',
    },
  });
  const kafka = new KafkaClient([{ host: '127.0.0.1', port: chronik.port }]);
  t.after(() => kafka.close());
  const rules = presetAcls({ preset: 'producer', principal: 'User:alice', topics: ['t'], schemasTopic: '_schemas' });
  assert.ok(typeof rules !== 'string');
  await createAcls(kafka, rules);
  const response = await fetch(`${chronik.consoleUrl}/subjects/t-value/versions`, {
    method: 'POST',
    headers: { authorization: `Basic ${btoa('alice:x')}`, 'content-type': 'application/json' },
    body: JSON.stringify({ schema: '"int"' }),
  });
  assert.equal(response.status, 200, await response.text());
});
