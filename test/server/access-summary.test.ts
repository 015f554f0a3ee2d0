import assert from 'node:assert/strict';
import { test } from 'node:test';
import { parseServerOptions } from '../../src/config/index.ts';
import { accessSummary } from '../../src/server/process/access-summary.ts';

function summaryOf(settings: Readonly<Record<string, string>>): string {
  const flags = Object.entries(settings).flatMap(([name, value]) => ['--set', `${name}=${value}`]);
  const command = parseServerOptions([...flags, 'standalone'], {}, () => '');
  assert.ok(command.kind === 'run');
  return accessSummary(command.options);
}

test('the server says at its start who can connect', () => {
  assert.equal(summaryOf({}), 'everyone who reaches port 9092 may do everything');
  assert.equal(summaryOf({ 'bind.addr': '127.0.0.1' }), 'everyone on this machine may do everything');
  const authorizer = 'org.apache.kafka.metadata.authorizer.StandardAuthorizer';
  const secure = { listeners: 'PLAINTEXT://127.0.0.1:9092,SASL_SSL://:9093', 'authorizer.class.name': authorizer };
  assert.equal(summaryOf(secure), 'everyone on this machine, and users who log in may do what ACLs allow');
  const certificates = { listeners: 'SSL://:9093', 'listener.name.ssl.ssl.client.auth': 'required' };
  assert.equal(summaryOf(certificates), 'owners of a certificate may do everything');
});
