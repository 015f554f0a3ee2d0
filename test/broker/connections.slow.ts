import assert from 'node:assert/strict';
import { networkInterfaces } from 'node:os';
import { afterEach, describe, test } from 'node:test';
import { setTimeout } from 'node:timers/promises';
import type { AnyApiHandler, ApiHandler, RequestContext } from '../../src/api/index.ts';
import { type Clock, systemClock } from '../../src/base/index.ts';
import { createBroker } from '../../src/broker/index.ts';
import { ServerConfig } from '../../src/config/index.ts';
import { listOffsetsApi } from '../../src/protocol/generated/list-offsets.ts';
import {
  ApiKey,
  type ApiVersionsResponse,
  ErrorCode,
  type FetchResponse,
  type ListOffsetsRequest,
  type ListOffsetsResponseInput,
  type ProduceResponse,
} from '../../src/protocol/index.ts';
import { ManualClock } from '../log/manual-clock.ts';
import { requestFrame, WireClient } from '../support/wire-client.ts';
import { batchOf, written } from './support/batches.ts';
import { clockWithHeldTimer } from './support/held-timer.ts';
import { TestBroker, type TestBrokerOptions } from './support/test-broker.ts';

let broker: TestBroker;
const start = async (options?: TestBrokerOptions) => {
  broker = await TestBroker.start(options);
};

const API_VERSIONS_BODY = { clientSoftwareName: 'test', clientSoftwareVersion: '1.0' };

function produceBody(records: Buffer, acks = -1) {
  return { acks, timeoutMs: 1000, topicData: [{ name: 't', partitionData: [{ index: 0, records }] }] };
}

function fetchBody(fetchOffset: number, maxWaitMs = 0) {
  const partitions = [{ partition: 0, fetchOffset, partitionMaxBytes: 1 << 24 }];
  return { maxWaitMs, minBytes: 1, maxBytes: 1 << 24, topics: [{ topic: 't', partitions }] };
}

async function isServed(client: WireClient): Promise<void> {
  const answer = await client.request<ApiVersionsResponse>(ApiKey.ApiVersions, 3, API_VERSIONS_BODY);
  assert.equal(answer.errorCode, ErrorCode.NONE);
}

/** Replaces the handler of ListOffsets by one that responds when the test says so. */
function gate() {
  const begun: { context: RequestContext; answer: () => void }[] = [];
  let onBegin = () => {};
  const handler: ApiHandler<ListOffsetsRequest, ListOffsetsResponseInput> = {
    api: listOffsetsApi,
    minVersion: 1,
    maxVersion: 11,
    access: 'open',
    handle(context) {
      return new Promise((resolve) => {
        begun.push({ context, answer: () => resolve({ topics: [] }) });
        onBegin();
      });
    },
  };
  return {
    begun,
    replaceHandlers: (handlers: readonly AnyApiHandler[]) => [
      ...handlers.filter(({ api }) => api !== listOffsetsApi),
      handler,
    ],
    async waitForBegun(count: number) {
      while (begun.length < count) {
        await new Promise<void>((resolve) => {
          onBegin = resolve;
        });
      }
    },
  };
}

const LIST_OFFSETS_BODY = { replicaId: -1, isolationLevel: 0, topics: [] };

describe('requests of one connection', () => {
  afterEach(() => broker.stop());

  test('pipelined requests are answered in order', async () => {
    await start();
    broker.topic('t');
    const client = await broker.client();
    const frames = [];
    for (let id = 1; id <= 200; id++) {
      const api = id % 3 === 0 ? ApiKey.Fetch : id % 3 === 1 ? ApiKey.ApiVersions : ApiKey.Produce;
      const body =
        api === ApiKey.Fetch ? fetchBody(0) : api === ApiKey.Produce ? produceBody(batchOf('a')) : API_VERSIONS_BODY;
      frames.push(await requestFrame(api, 4, id, body));
    }
    client.write(Buffer.concat(frames));
    for (let id = 1; id <= 200; id++) assert.equal((await client.frame()).readInt32BE(0), id);
  });

  test('a request does not begin before the previous one was answered', async () => {
    const held = gate();
    await start({ replaceHandlers: held.replaceHandlers });
    const client = await broker.client();
    await client.send(ApiKey.ListOffsets, 4, LIST_OFFSETS_BODY);
    await client.send(ApiKey.ListOffsets, 4, LIST_OFFSETS_BODY);
    await client.send(ApiKey.ApiVersions, 3, API_VERSIONS_BODY);
    await held.waitForBegun(1);
    await isServed(await broker.client());
    assert.equal(held.begun.length, 1);
    held.begun[0]!.answer();
    await held.waitForBegun(2);
    held.begun[1]!.answer();
    for (const expected of [1, 2, 3]) assert.equal((await client.frame()).readInt32BE(0), expected);
  });

  test('a Produce request is appended while earlier ones wait for their acknowledgement', async () => {
    await start();
    const [partition] = broker.topic('t');
    partition!.holdAcks = true;
    const client = await broker.client();
    for (const value of ['a', 'b', 'c']) await client.send(ApiKey.Produce, 9, produceBody(batchOf(value)));
    await client.send(ApiKey.Fetch, 12, fetchBody(0));
    while (partition!.logEndOffset < 3) await new Promise(setImmediate);
    partition!.acknowledge();
    for (const offset of [0, 1, 2]) {
      const { body } = await client.receive<ProduceResponse>(ApiKey.Produce, 9);
      assert.equal(body.responses[0]!.partitionResponses[0]!.baseOffset, offset);
    }
    const { body } = await client.receive<FetchResponse>(ApiKey.Fetch, 12);
    assert.deepEqual(written(body.responses[0]!.partitions[0]!.records), ['0=a', '1=b', '2=c']);
  });

  test('Produce requests beyond the quota of their client do not overlap', async () => {
    let asked = 0;
    const mayProduce = () => ++asked < 0;
    broker = await TestBroker.start({ quotas: { measuresTime: false, pauseMs: () => 0, mayProduce } });
    const [partition] = broker.topic('t');
    partition!.holdAcks = true;
    const client = await broker.client();
    for (const value of ['a', 'b']) await client.send(ApiKey.Produce, 9, produceBody(batchOf(value)));
    while (asked === 0 && partition!.logEndOffset < 2) await new Promise(setImmediate);
    assert.equal(partition!.logEndOffset, 1);
    partition!.holdAcks = false;
    partition!.acknowledge();
    for (const offset of [0, 1]) {
      const { body } = await client.receive<ProduceResponse>(ApiKey.Produce, 9);
      assert.equal(body.responses[0]!.partitionResponses[0]!.baseOffset, offset);
    }
  });

  test('a client that has closed its sending direction still gets its responses', async () => {
    await start();
    broker.topic('t');
    const client = await broker.client();
    await client.send(ApiKey.Produce, 9, produceBody(batchOf('a')));
    client.socket.end();
    const { body } = await client.receive<ProduceResponse>(ApiKey.Produce, 9);
    assert.equal(body.responses[0]!.partitionResponses[0]!.errorCode, ErrorCode.NONE);
    await client.waitForClose();
  });

  test('a handler receives the id, address, software and principal of the client', async () => {
    const held = gate();
    await start({ replaceHandlers: held.replaceHandlers });
    const client = await broker.client();
    await isServed(client);
    await client.send(ApiKey.ListOffsets, 4, LIST_OFFSETS_BODY);
    await held.waitForBegun(1);
    const { context } = held.begun[0]!;
    assert.equal(context.clientId, 'test');
    assert.equal(context.clientHost, '127.0.0.1');
    assert.equal(context.clientSoftwareName, 'test');
    assert.equal(context.principal.name, 'ANONYMOUS');
    assert.equal(context.apiVersion, 4);
    assert.equal(context.signal.aborted, false);
    client.close();
    await new Promise((resolve) => context.signal.addEventListener('abort', resolve));
    held.begun[0]!.answer();
  });
});

describe('ApiVersions of an unknown version', () => {
  afterEach(() => broker.stop());

  for (const version of [6, 99, 32_767, -1]) {
    test(`ApiVersions of the unknown version ${version} returns the supported versions in the layout of version 0`, async () => {
      await start();
      const client = await broker.client();
      const frame = Buffer.alloc(4 + 10 + 5);
      frame.writeInt32BE(frame.length - 4);
      frame.writeInt16BE(ApiKey.ApiVersions, 4);
      frame.writeInt16BE(version, 6);
      frame.writeInt32BE(77, 8);
      frame.writeInt16BE(-1, 12);
      client.write(frame);
      const { correlationId, body } = await client.receive<ApiVersionsResponse>(ApiKey.ApiVersions, 0);
      assert.equal(correlationId, 77);
      assert.equal(body.errorCode, ErrorCode.UNSUPPORTED_VERSION);
      assert.deepEqual(body.apiKeys, [{ apiKey: 18, minVersion: 0, maxVersion: 5 }]);
      await isServed(client);
    });
  }

  test('ApiVersions with an invalid software name is rejected', async () => {
    await start();
    const client = await broker.client();
    for (const name of ['', '-a', 'a-', 'a b', 'ä']) {
      const answer = await client.request<ApiVersionsResponse>(ApiKey.ApiVersions, 3, {
        clientSoftwareName: name,
        clientSoftwareVersion: '1',
      });
      assert.equal(answer.errorCode, ErrorCode.INVALID_REQUEST);
    }
  });
});

describe('invalid requests', () => {
  afterEach(() => broker.stop());

  const header = (apiKey: number, version: number, rest: number[] = [0xff, 0xff]) => {
    const body = Buffer.alloc(8);
    body.writeInt16BE(apiKey);
    body.writeInt16BE(version, 2);
    const all = Buffer.concat([body, Buffer.from(rest)]);
    const size = Buffer.alloc(4);
    size.writeInt32BE(all.length);
    return Buffer.concat([size, all]);
  };
  const cases: Record<string, Buffer> = {
    'an unknown API': header(999, 0),
    'a negative API key': header(-1, 0),
    'a version that is not served': header(ApiKey.Fetch, 3),
    'a newer version': header(ApiKey.Fetch, 19),
    'a size of 0': Buffer.alloc(4),
    'a negative size': Buffer.from([0xff, 0xff, 0xff, 0xff]),
    'a huge size': Buffer.from([0x7f, 0xff, 0xff, 0xff]),
    'a header that ends too early': header(ApiKey.ApiVersions, 0, []),
    'a client id longer than the frame': header(ApiKey.ApiVersions, 0, [0x7f, 0xff]),
    'a negative client id length': header(ApiKey.ApiVersions, 0, [0xff, 0xfe]),
    'a body that is cut off': header(ApiKey.Fetch, 12, [0xff, 0xff, 0, 1, 2, 3]),
    'a TLS handshake': Buffer.from('16030100f1010000ed0303', 'hex'),
    'an HTTP request': Buffer.from('GET / HTTP/1.1\r\nHost: localhost\r\n\r\n'),
  };
  for (const [what, bytes] of Object.entries(cases)) {
    test(`${what} closes the connection and is logged, and others are not affected`, async () => {
      await start();
      const other = await broker.client();
      const client = await broker.client();
      client.write(bytes);
      await client.waitForClose();
      assert.equal(broker.logLines.length, 1);
      assert.match(broker.logLines[0]!.message, /closing the connection from 127\.0\.0\.1/);
      await isServed(other);
    });
  }

  test('an invalid request does not disturb the order of earlier responses', async () => {
    await start();
    const client = await broker.client();
    const good = await requestFrame(ApiKey.ApiVersions, 3, 5, API_VERSIONS_BODY);
    client.write(good);
    assert.equal((await client.frame()).readInt32BE(0), 5);
    client.write(Buffer.concat([good, header(999, 0)]));
    await client.waitForClose();
  });

  test('invalid requests do not fill the log', async () => {
    await start();
    for (let i = 0; i < 30; i++) {
      const client = await broker.client();
      client.write(header(999, 0));
      await client.waitForClose();
    }
    assert.equal(broker.logLines.length, 10);
  });

  test('randomly damaged requests do not stop the broker', async () => {
    await start();
    broker.topic('t');
    const other = await broker.client();
    let seed = 42;
    const random = () => {
      seed = (seed * 1_103_515_245 + 12_345) & 0x7fffffff;
      return seed;
    };
    for (let round = 0; round < 40; round++) {
      const client = await broker.client();
      const frames = [
        await requestFrame(ApiKey.Produce, 9, 1, produceBody(batchOf('x'))),
        await requestFrame(ApiKey.Fetch, 12, 2, fetchBody(0)),
      ];
      const bytes = Buffer.concat(frames);
      for (let i = 0; i < 5; i++) bytes[12 + (random() % (bytes.length - 12))] = random() & 0xff;
      client.write(bytes);
      client.socket.end();
      await client.waitForClose();
    }
    await isServed(other);
    assert.equal(broker.broker.metrics.requestMemoryBytes(), 0);
  });
});

describe('limits', () => {
  afterEach(() => broker.stop());

  test('a thousand silent connections and incomplete huge requests use little memory', async () => {
    await start();
    const half = Buffer.alloc(12);
    half.writeInt32BE(100 * 1024 * 1024);
    const silent = await Promise.all(Array.from({ length: 1000 }, () => broker.client()));
    for (const [i, client] of silent.entries()) if (i % 2 === 0) client.write(half);
    await isServed(await broker.client());
    assert.ok(broker.broker.metrics.requestMemoryBytes() <= 500 * 64 * 1024);
    assert.equal(broker.broker.metrics.connectionsOpen, 1001);
  });

  test('max.connections limits the open connections', async () => {
    await start({ settings: { 'max.connections': 2 } });
    const first = await broker.client();
    await isServed(first);
    await isServed(await broker.client());
    const third = await broker.client();
    await third.waitForClose();
    assert.equal(broker.broker.metrics.connectionsRefused, 1);
    assert.match(broker.logLines[0]!.message, /max\.connections allows 2/);
    first.close();
    while (broker.broker.metrics.connectionsOpen === 2) await new Promise(setImmediate);
    await isServed(await broker.client());
  });

  test('max.connections.per.ip limits the connections of an address, with overrides', async () => {
    await start({ settings: { 'max.connections.per.ip': 1 } });
    await isServed(await broker.client());
    await (await broker.client()).waitForClose();
    broker.stop();
    await start({
      settings: { 'max.connections.per.ip': 1, 'max.connections.per.ip.overrides': '10.0.0.1:1, 127.0.0.1:2' },
    });
    await isServed(await broker.client());
    await isServed(await broker.client());
    await (await broker.client()).waitForClose();
  });

  test('limits that change while the address is announced take effect', async () => {
    await start();
    const config = new ServerConfig();
    const other = createBroker({ ...broker.services, config }, { address: { host: '127.0.0.1', port: 0 } });
    const { port } = await other.listen(async () => config.setDynamic(new Map([['max.connections', '0']]), new Map()));
    try {
      await (await WireClient.connect(port)).waitForClose();
      assert.equal(other.metrics.connectionsRefused, 1);
    } finally {
      other.close();
    }
  });

  test('a node that is out of service closes connections, and serves again afterwards', async () => {
    let problem: string | undefined;
    await start({ outOfService: () => problem });
    const client = await broker.client();
    await isServed(client);
    problem = 'its disk is full';
    await client.send(ApiKey.ListOffsets, 4, LIST_OFFSETS_BODY);
    await client.waitForClose();
    problem = undefined;
    await isServed(await broker.client());
  });

  test('a node that is cut off closes connections that keep asking for leaders or coordinators', async () => {
    let [isCutOff, aheadMs] = [true, 0];
    const clock: Clock = { ...systemClock, monotonicMs: () => systemClock.monotonicMs() + aheadMs };
    await start({ isCutOff: () => isCutOff, clock });
    const [asking, producing, late] = [await broker.client(), await broker.client(), await broker.client()];
    const body = { topics: [], allowAutoTopicCreation: false };
    for (const client of [asking, producing, late]) await client.request(ApiKey.Metadata, 4, body);
    aheadMs = 1_000;
    await asking.send(ApiKey.Metadata, 4, body);
    await asking.waitForClose();
    await isServed(producing);
    await (await broker.client()).request(ApiKey.Metadata, 4, body);
    isCutOff = false;
    await late.request(ApiKey.Metadata, 4, body);
  });

  test('idle connections are closed, except while a request is handled', async () => {
    const held = gate();
    await start({ replaceHandlers: held.replaceHandlers, settings: { 'connections.max.idle.ms': 60 } });
    const busy = await broker.client();
    await busy.send(ApiKey.ListOffsets, 4, LIST_OFFSETS_BODY);
    await held.waitForBegun(1);
    const idle = await broker.client();
    await idle.waitForClose();
    assert.equal(broker.broker.metrics.connectionsIdleClosed, 1);
    held.begun[0]!.answer();
    await busy.frame();
    await busy.waitForClose();
  });

  test('a client that pipelines without end is not read beyond its limit', async () => {
    const held = gate();
    await start({ replaceHandlers: held.replaceHandlers, limits: { connectionRequestsMax: 4 } });
    const client = await broker.client();
    const frame = await requestFrame(ApiKey.ListOffsets, 4, 1, LIST_OFFSETS_BODY);
    client.write(frame);
    await held.waitForBegun(1);
    const chunk = Buffer.concat(Array.from({ length: 1000 }, () => frame));
    for (let i = 0; i < 600; i++) client.write(chunk);
    while (broker.broker.metrics.connectionsStalled === 0) await new Promise(setImmediate);
    assert.ok(broker.broker.metrics.requestMemoryBytes() < 1024 * 1024);
    assert.ok(client.socket.writableLength > 0, 'TCP holds the client back');
    await isServed(await broker.client());
  });

  test('sockets are not read while the memory for requests is exhausted', async () => {
    const held = gate();
    await start({
      replaceHandlers: held.replaceHandlers,
      settings: { 'socket.request.max.bytes': 100_000, 'queued.max.request.bytes': 100_000 },
    });
    const body = {
      ...LIST_OFFSETS_BODY,
      topics: Array.from({ length: 3000 }, () => ({ name: 'a-topic-with-a-name', partitions: [] })),
    };
    const frame = await requestFrame(ApiKey.ListOffsets, 4, 1, body);
    assert.ok(frame.length > 70_000 && frame.length < 100_000);
    const clients = await Promise.all([broker.client(), broker.client(), broker.client()]);
    for (const client of clients) client.write(frame);
    await held.waitForBegun(1);
    while (broker.broker.metrics.connectionsStalled === 0) await new Promise(setImmediate);
    for (let begun = 1; begun <= 3; begun++) {
      await held.waitForBegun(begun);
      held.begun[begun - 1]!.answer();
    }
    for (const client of clients) await client.frame();
    assert.equal(broker.broker.metrics.requestMemoryBytes(), 0);
  });

  test('no connection is dropped while requests pass through the full memory', async () => {
    const [held, clock] = [gate(), new ManualClock()];
    const settings = { 'socket.request.max.bytes': 1_000_000, 'queued.max.request.bytes': 1_000_000 };
    await start({ clock, settings, replaceHandlers: held.replaceHandlers });
    const topics = Array.from({ length: 20 }, () => ({ name: 'x'.repeat(20_000), partitions: [] }));
    const frame = await requestFrame(ApiKey.ListOffsets, 4, 1, { ...LIST_OFFSETS_BODY, topics });
    const [slow, busy] = [await broker.client(), await broker.client()];
    const { metrics } = broker.broker;
    slow.write(frame.subarray(0, 100));
    for (let i = 0; i < 12; i++) busy.write(frame);
    for (let begun = 1; begun <= 8; begun++) {
      await held.waitForBegun(begun);
      while (metrics.requestMemoryBytes() < 1_000_000) await new Promise(setImmediate);
      clock.advance(1_000);
      assert.deepEqual(broker.logLines, []);
      held.begun[begun - 1]!.answer();
      await busy.frame();
    }
  });

  test('a stalled incomplete request that fills the memory is dropped in favour of others', async () => {
    // Time runs two hundred times as fast here.
    const clock: Clock = {
      ...systemClock,
      monotonicMs: () => performance.now() * 200,
      setTimer: (delayMs, callback) => systemClock.setTimer(delayMs / 200, callback),
    };
    const settings = { 'socket.request.max.bytes': 100_000, 'queued.max.request.bytes': 100_000 };
    await start({ clock, settings });
    const half = Buffer.alloc(60_000);
    half.writeInt32BE(90_000);
    const stuck = await Promise.all([broker.client(), broker.client()]);
    for (const client of stuck) client.write(half);
    while (broker.broker.metrics.requestMemoryBytes() < 100_000) await new Promise(setImmediate);
    await isServed(await broker.client());
    await Promise.any(stuck.map((client) => client.waitForClose()));
    assert.match(broker.logLines[0]!.message, /memory for requests is full/);
  });

  test('no requests are handled for a client that does not read its responses', async () => {
    await start({ limits: { connectionOutgoingBytesMax: 64 * 1024 } });
    const [partition] = broker.topic('t');
    const options = { acks: 1, origin: 'client', timeoutMs: 0, apiVersion: 9 } as const;
    for (let i = 0; i < 16; i++) await partition!.append(batchOf('x'.repeat(1 << 20)), options);
    const client = await broker.client();
    client.socket.pause();
    for (let i = 0; i < 10; i++) await client.send(ApiKey.Fetch, 12, fetchBody(0));
    while (broker.broker.metrics.connectionsStalled === 0) await new Promise(setImmediate);
    const reads = partition!.reads;
    await isServed(await broker.client());
    assert.equal(partition!.reads, reads);
    assert.ok(reads < 5, `${reads} answers were made for a client that reads none`);
    client.socket.resume();
    for (let i = 1; i <= 10; i++) assert.equal((await client.frame()).readInt32BE(0), i);
    while (partition!.unreleased > 0) await new Promise(setImmediate);
  });

  test('the memory of a response is released when the client disconnects', async () => {
    await start();
    const [partition] = broker.topic('t');
    await partition!.append(batchOf('x'.repeat(30 << 20)), { acks: 1, origin: 'client', timeoutMs: 0, apiVersion: 9 });
    const client = await broker.client();
    client.socket.pause();
    await client.send(ApiKey.Fetch, 12, { ...fetchBody(0), maxBytes: 1 << 30 });
    while (partition!.unreleased === 0) await new Promise(setImmediate);
    client.close();
    while (broker.broker.metrics.connectionsOpen > 0) await new Promise(setImmediate);
    assert.equal(partition!.unreleased, 0);
  });
});

describe('shutdown', () => {
  afterEach(() => broker.stop());

  test('shutdown answers received requests, ends long polls and rejects new connections', async () => {
    await start();
    const [partition] = broker.topic('t');
    partition!.holdAcks = true;
    const producer = await broker.client();
    await producer.send(ApiKey.Produce, 9, produceBody(batchOf('a')));
    const consumer = await broker.client();
    await consumer.send(ApiKey.Fetch, 12, fetchBody(1, 60_000));
    const idle = await broker.client();
    while (partition!.listeners === 0) await new Promise(setImmediate);
    const port = broker.port;
    const drained = broker.broker.drain(5000);
    const { body } = await consumer.receive<FetchResponse>(ApiKey.Fetch, 12);
    assert.equal(body.responses[0]!.partitions[0]!.errorCode, ErrorCode.NONE);
    await idle.waitForClose();
    partition!.acknowledge();
    const produced = await producer.receive<ProduceResponse>(ApiKey.Produce, 9);
    assert.equal(produced.body.responses[0]!.partitionResponses[0]!.errorCode, ErrorCode.NONE);
    await drained;
    assert.equal(partition!.listeners, 0);
    const late = await broker.client();
    assert.ok(late.closed, `port ${port} is closed`);
  });

  test('shutdown closes all connections when its time is over', async () => {
    const { clock, isSet, expire } = clockWithHeldTimer(54_321);
    await start({ clock });
    const [partition] = broker.topic('t');
    partition!.holdAcks = true;
    const producer = await broker.client();
    await producer.send(ApiKey.Produce, 9, produceBody(batchOf('a')));
    while (partition!.logEndOffset === 0) await new Promise(setImmediate);
    const drained = broker.broker.drain(54_321);
    assert.ok(isSet(), 'the time limit is the given one');
    assert.equal(producer.closed, false);
    expire();
    await drained;
    await producer.waitForClose();
    partition!.acknowledge();
  });
});

describe('listening', () => {
  afterEach(() => broker.stop());

  test('localhost is served on IPv4 and IPv6 with the same port', async () => {
    await start({ address: { host: 'localhost', port: 0 } });
    await isServed(await WireClient.connect(broker.port, '127.0.0.1'));
    const addresses = Object.values(networkInterfaces()).flatMap((each) => each ?? []);
    if (addresses.some(({ address }) => address === '::1'))
      await isServed(await WireClient.connect(broker.port, '::1'));
  });

  test('with the host * all addresses are served, and IPv4 clients have an IPv4 address', async () => {
    await start({
      address: { host: '*', port: 0 },
      settings: { 'max.connections.per.ip.overrides': '127.0.0.1:0' },
    });
    const client = await WireClient.connect(broker.port, '127.0.0.1');
    await client.waitForClose();
    assert.match(broker.logLines[0]!.message, /from 127\.0\.0\.1/);
  });

  test('clients that connect before the address is announced wait', async () => {
    let early: WireClient | undefined;
    let isAnnounced = false;
    let served: Promise<boolean> | undefined;
    await start({
      announce: async ([address]) => {
        early = await WireClient.connect(address!.port);
        served = isServed(early).then(() => isAnnounced);
        await Promise.race([served, setTimeout(50)]);
        isAnnounced = true;
      },
    });
    assert.equal(await served, true);
    early!.close();
  });

  test('clients that wait are disconnected when the announcement fails', async () => {
    let early: WireClient | undefined;
    const announce = async ([address]: readonly { readonly port: number }[]) => {
      early = await WireClient.connect(address!.port);
      throw new Error('no announcement');
    };
    await assert.rejects(start({ announce }), { message: 'no announcement' });
    await assert.rejects(early!.frame(), { message: 'CONNECTION CLOSED' });
  });

  test('listen rejects with EADDRINUSE on a port that is in use', async () => {
    await start();
    const other = createBroker(broker.services, { address: { host: '127.0.0.1', port: broker.port } });
    await assert.rejects(other.listen(), { code: 'EADDRINUSE' });
    const both = createBroker(broker.services, { address: { host: 'localhost', port: broker.port } });
    await assert.rejects(both.listen(), { code: 'EADDRINUSE' });
  });
});

describe('acks=0', () => {
  afterEach(() => broker.stop());

  test('Produce with acks=0 has no response', async () => {
    await start();
    const [partition] = broker.topic('t');
    const client = await broker.client();
    await client.send(ApiKey.Produce, 9, produceBody(batchOf('a'), 0));
    await client.send(ApiKey.ApiVersions, 3, API_VERSIONS_BODY);
    assert.equal((await client.frame()).readInt32BE(0), 2);
    assert.equal(partition!.logEndOffset, 1);
  });

  test('a failed Produce with acks=0 closes the connection', async () => {
    await start();
    const client = await broker.client();
    await client.send(ApiKey.Produce, 9, produceBody(batchOf('a'), 0));
    await client.waitForClose();
    assert.ok(client.closed);
  });

  test('Produce with acks=0 is stored although the client disconnects at once', async () => {
    await start();
    const [partition] = broker.topic('t');
    const client = await broker.client();
    for (let i = 0; i < 50; i++) await client.send(ApiKey.Produce, 9, produceBody(batchOf('a'), 0));
    client.socket.end();
    await client.waitForClose();
    assert.equal(partition!.logEndOffset, 50);
  });
});
