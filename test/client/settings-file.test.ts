import assert from 'node:assert/strict';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, test } from 'node:test';
import { ClientSettingsError, clientSecurityOfFile } from '../../src/client/index.ts';

const folder = mkdtempSync(join(tmpdir(), 'chronik-settings-'));
after(() => rmSync(folder, { recursive: true }));

function fileWith(jaas: string): string {
  const path = join(folder, 'client.properties');
  writeFileSync(path, `security.protocol=SASL_PLAINTEXT\nsasl.mechanism=PLAIN\nsasl.jaas.config=${jaas}\n`);
  return path;
}

test('the login is read from a properties file', () => {
  assert.deepEqual(clientSecurityOfFile(fileWith('M required username="ann" password="secret";'), []), {
    login: { mechanism: 'PLAIN', user: 'ann', password: 'secret', isToken: false },
  });
});

test('an error names the file, but no secret', () => {
  for (const jaas of ['M required username="ann" password="secret"', 'M required password="secret";', 'secret']) {
    const path = fileWith(jaas);
    assert.throws(
      () => clientSecurityOfFile(path, []),
      (error) => error instanceof ClientSettingsError && error.message.includes(path) && !/secret/.test(error.message),
    );
  }
  assert.throws(() => clientSecurityOfFile(join(folder, 'missing'), []), /cannot read .*missing/);
});

test("a file with librdkafka's names is read as kcat reads it", () => {
  const path = join(folder, 'kcat.conf');
  const lines = ['metadata.broker.list=sasl_plaintext://a:1 b', 'sasl.password=p\\t\\=\\', 'sasl.username=ann'];
  writeFileSync(path, [...lines, 'security.protocol=sasl_plaintext', 'sasl.mechanisms=PLAIN'].join('\n'));
  assert.deepEqual(clientSecurityOfFile(path, ['a:1', 'b:9092']), {
    login: { mechanism: 'PLAIN', user: 'ann', password: 'p\\t=\\', isToken: false },
  });
});

test('a placeholder of a config provider is refused by the name of its setting', () => {
  const path = fileWith(`M required username="ann" password="\${env:HOME}";`);
  assert.throws(() => clientSecurityOfFile(path, []), /sasl\.jaas\.config refers to a config provider/);
});
