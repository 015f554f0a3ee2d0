import assert from 'node:assert/strict';
import { once } from 'node:events';
import { get } from 'node:http';
import { connect } from 'node:net';
import { test } from 'node:test';
import { familyText, HistogramCounts, type MetricFamily, silentLogger } from '../../src/base/index.ts';
import { type HttpOptions, startHttp } from '../../src/http/index.ts';

async function withServer(
  options: Partial<HttpOptions>,
  run: (base: string, port: number) => Promise<void>,
): Promise<void> {
  const http = await startHttp({
    host: '127.0.0.1',
    port: 0,
    notReady: () => undefined,
    logger: silentLogger,
    metrics: () => [],
    ...options,
  });
  try {
    await run(`http://127.0.0.1:${http.port}`, http.port);
  } finally {
    await http.close();
  }
}

test('metrics have the Prometheus text format, with cumulative histograms and escaped labels', async () => {
  const latency = new HistogramCounts([0.1, 1]);
  for (const seconds of [0.05, 0.5, 5]) latency.observe(seconds);
  const families: readonly MetricFamily[] = [
    {
      name: 'chronik_requests_total',
      help: 'Requests.',
      type: 'counter',
      collect: () => [{ labels: { api: 'Fetch' }, value: 7 }],
    },
    {
      name: 'chronik_request_seconds',
      help: 'Latency.',
      type: 'histogram',
      collect: () => latency.samples({ api: 'Fetch' }),
    },
    {
      name: 'chronik_lag',
      help: 'Lag.',
      type: 'gauge',
      collect: () => [{ labels: { group: 'a"b\\c\nd', partition: 0 }, value: Number.POSITIVE_INFINITY }],
    },
  ];
  await withServer({ metrics: () => families.flatMap((family) => [...familyText(family)]) }, async (base) => {
    const response = await fetch(`${base}/metrics`);
    assert.equal(response.headers.get('content-type'), 'text/plain; version=0.0.4; charset=utf-8');
    const text = await response.text();
    assert.match(text, /^# TYPE chronik_requests_total counter$/m);
    assert.match(text, /^chronik_requests_total\{api="Fetch"\} 7$/m);
    assert.match(text, /^chronik_request_seconds_bucket\{.*le="1".*\} 2$/m);
    assert.match(text, /^chronik_request_seconds_bucket\{.*le="\+Inf".*\} 3$/m);
    assert.match(text, /^chronik_request_seconds_count\{api="Fetch"\} 3$/m);
    assert.ok(text.includes('\nchronik_lag{group="a\\"b\\\\c\\nd",partition="0"} +Inf\n'), text);
  });
});

test('a server that is not ready gives the reason, and is live', async () => {
  await withServer({ notReady: () => 'recovering 3 of 7 partitions' }, async (base) => {
    for (const path of ['/health', '/health/ready']) {
      const ready = await fetch(base + path);
      assert.equal(ready.status, 503);
      assert.deepEqual(await ready.json(), { status: 'not ready', reason: 'recovering 3 of 7 partitions' });
    }
    assert.equal((await fetch(`${base}/health/live`)).status, 200);
    assert.equal((await fetch(`${base}/nothing`)).status, 404);
    assert.equal((await fetch(`${base}/health`, { method: 'POST' })).status, 404);
  });
});

test('a node with an event loop that hangs is not live', async () => {
  await withServer({ isLive: () => false }, async (base) => {
    assert.equal((await fetch(`${base}/health/live`)).status, 503);
  });
});

test('readiness waits for replicas only if the probe asks for that', async () => {
  await withServer({ restartGate: () => 'replicas are catching up' }, async (base) => {
    assert.equal((await fetch(`${base}/health/ready`)).status, 200);
    assert.equal((await fetch(`${base}/health/ready?replicas`)).status, 503);
  });
});

test('generating a long page of metrics does not block the event loop, and simultaneous scrapes share it', async () => {
  let pages = 0;
  let isHealthy = false;
  function* metrics(): Iterable<string> {
    pages++;
    // Ends only after the health endpoint has responded in the meantime.
    while (!isHealthy) yield '';
    for (let line = 0; line < 100_000; line++) yield `chronik_long{line="${line}"} 1\n`;
  }
  await withServer({ metrics }, async (base) => {
    const scrapes = [1, 2, 3].map(async () => (await fetch(`${base}/metrics`)).text());
    assert.equal((await fetch(`${base}/health`)).status, 200);
    isHealthy = true;
    for (const text of await Promise.all(scrapes)) assert.equal(text.split('\n').length, 100_001);
    assert.equal(pages, 1);
    await (await fetch(`${base}/metrics`)).text();
    assert.equal(pages, 2, 'a later scrape sees new values');
  });
});

test('a page is generated only as fast as its reader receives it', async () => {
  const piece = 'x'.repeat(1 << 16);
  let pieces = 0;
  function* metrics(): Iterable<string> {
    for (; pieces < 4_000; pieces++) yield piece;
  }
  await withServer({ metrics }, async (base, port) => {
    const socket = connect(port, '127.0.0.1');
    socket.pause();
    socket.write('GET /metrics HTTP/1.1\r\nHost: x\r\n\r\n');
    // The reader accepts nothing: the number of pieces stops growing when the page has reached its memory limit.
    for (let before = -1; before !== pieces || pieces === 0;) {
      before = pieces;
      for (let turn = 0; turn < 50; turn++) await new Promise((resolve) => setImmediate(resolve));
      assert.equal((await fetch(`${base}/health`)).status, 200);
    }
    assert.ok(pieces < 1_000, `${pieces} pieces of 64 KiB`);
    socket.destroy();
  });
});

test('an invalid query is explained, and a failure during the generation of a page is an error', async () => {
  await withServer(
    {
      metrics: () => {
        throw new Error('a defect');
      },
    },
    async (base) => {
      const refused = await fetch(`${base}/metrics?partitions=some`);
      assert.equal(refused.status, 400);
      assert.match(await refused.text(), /partitions=some is not known; it can be auto, all, none/);
      assert.equal((await fetch(`${base}/metrics`)).status, 500);
    },
  );
});

test('metrics that need a login, but offer none, are refused with the remedy', async () => {
  await withServer({ access: { needsLogin: true } }, async (base) => {
    const response = await fetch(`${base}/metrics`);
    assert.deepEqual([response.status, /set metrics.token/.test(await response.text())], [403, true]);
    assert.equal((await fetch(`${base}/health`)).status, 200);
  });
});

test('open metrics refuse a browser that knows the server by a foreign name', async () => {
  await withServer({ access: { hostNames: ['kafka.example'] } }, async (base) => {
    const statusOf = async (host: string, agent: string): Promise<number> => {
      const [response] = await once(get(`${base}/metrics`, { headers: { host, 'user-agent': agent } }), 'response');
      return response.resume().statusCode;
    };
    assert.equal(await statusOf('other.example', 'Mozilla/5.0'), 403);
    assert.equal(await statusOf('kafka.example:10092', 'Mozilla/5.0'), 200);
    assert.equal(await statusOf('other.example', 'Prometheus/3'), 200);
  });
});

test('metrics can ask for a token; health checks need none', async () => {
  await withServer({ access: { token: 'sesame' } }, async (base) => {
    const statusOf = async (path: string, authorization?: string): Promise<number> =>
      (await fetch(`${base}${path}`, authorization === undefined ? {} : { headers: { authorization } })).status;
    assert.equal(await statusOf('/metrics', 'Bearer sesame'), 200);
    for (const wrong of [undefined, 'Bearer x', 'Bearer ', 'sesame', 'Basic sesame'])
      assert.equal(await statusOf('/metrics', wrong), 401);
    assert.equal(await statusOf('/clients'), 401);
    assert.equal(await statusOf('/health'), 200);
  });
});
