// Requests that real shippers sent, each with the status after which they went on. A line of a file is one request.
// - filebeat: Filebeat 9.7.0 with the access log of its module nginx
// - fluent-bit: Fluent Bit 5.2.2 with the output es, also with Logstash_Format and gzip, and with opentelemetry and zstd
// - logstash: logstash-output-elasticsearch 12.1.6 with its defaults, and with a daily index and a batch above 20 MiB
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { after, suite, test } from 'node:test';
import { brotliDecompressSync } from 'node:zlib';
import { searchModule } from '../../../src/web/elastic/index.ts';
import { otlpModule } from '../../../src/web/ingest/index.ts';
import { startAnsweredWeb } from '../host/support/web.ts';

const web = await startAnsweredWeb([searchModule, otlpModule]);

async function replay(shipper: string): Promise<void> {
  const text = brotliDecompressSync(readFileSync(new URL(`recorded/${shipper}.jsonl.br`, import.meta.url))).toString();
  for (const line of text.trim().split('\n')) {
    const { method, url, headers, body, status } = JSON.parse(line);
    const response = await fetch(web.url + url, {
      method,
      headers,
      body: body === '' ? null : Buffer.from(body, 'base64'),
    });
    const answer = await response.text();
    assert.equal(response.status, status, `${method} ${url}: ${answer}`);
    if (url.startsWith('/_bulk')) assert.match(answer, /"errors":false,"items":\[/);
  }
}

const count = async (topic: string, query = '*') => (await web.request(`/${topic}/_count?q=${query}`)).body.count;

suite('recorded shippers', () => {
  after(() => web[Symbol.asyncDispose]());

  test("Filebeat installs its module, policy and template, and the template's keywords apply", async () => {
    await replay('filebeat');
    const queries = ['message:curl', 'event.dataset:nginx.access', 'event.dataset:nginx'];
    assert.deepEqual(await Promise.all(queries.map((query) => count('filebeat-*', query))), [20, 20, 0]);
  });

  test('Fluent Bit sends through both outputs', async () => {
    await replay('fluent-bit');
    assert.deepEqual(
      await Promise.all(['fluent-bit', 'fluent-daily', 'otel-logs'].map((topic) => count(topic))),
      [20, 20, 20],
    );
  });

  test('Logstash sends to a data stream, and a divided batch to an index with its template', async () => {
    await replay('logstash');
    assert.deepEqual([await count('logs-generic-default'), await count('ecs-logstash-*')], [20, 125]);
    assert.equal(await count('ecs-logstash-*', 'host.name:web'), 63);
  });
});
