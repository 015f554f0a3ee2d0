import assert from 'node:assert/strict';
import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { after, before, describe, it } from 'node:test';
import { type ObjectStore, openObjectStore } from '../../src/object-store/index.ts';
import { rejects } from './contract.ts';

process.env['AWS_EC2_METADATA_DISABLED'] = 'true';

const PROLOG = '<?xml version="1.0" encoding="UTF-8"?>\n';
const LARGE_BYTES = 17 << 20;

describe('an answer of S3 with the status 200', () => {
  let body = '';
  let store: ObjectStore;
  const server = createServer(async (request, response) => {
    await request.toArray();
    const { method, url, headers } = request;
    const query = new URL(url!, 'http://store').searchParams;
    if (query.has('uploads')) response.end('<Result><UploadId>1</UploadId></Result>');
    else if (method === 'POST' || query.has('list-type') || 'x-amz-copy-source' in headers) response.end(body);
    else response.end();
  });
  before(async () => {
    await once(server.listen(0, '127.0.0.1'), 'listening');
    store = await openObjectStore({
      url: 's3://bucket',
      region: 'here',
      endpoint: `http://127.0.0.1:${(server.address() as AddressInfo).port}`,
      keys: { accessKeyId: 'test', secretAccessKey: 'a secret of the test' },
      limits: { backoffMs: 1, backoffMsMax: 2, attempts: 2 },
    });
  });
  after(async () => {
    await store.close();
    server.closeAllConnections();
    server.close();
  });

  async function* large(): AsyncIterable<Buffer> {
    yield Buffer.alloc(LARGE_BYTES);
  }
  const list = (): Promise<unknown> => store.list('')[Symbol.asyncIterator]().next();
  const requests = [
    () => store.upload('a', LARGE_BYTES, large()),
    () => store.copy('a', 'b'),
    () => store.remove(['a']),
    list,
  ];

  for (const [what, text, reason] of [
    ['an error', `${PROLOG}<Error><Code>InternalError</Code><Message>x</Message></Error>\n`, 'busy'],
    ['no result', `${PROLOG}   `, 'unreachable'],
    ['a web page', '<html><body>Welcome</body></html>', 'invalid'],
  ] as const) {
    it(`is a failure if it has ${what}`, async () => {
      body = text;
      for (const request of requests) await rejects(request(), reason);
    });
  }

  it('is a success if white space surrounds a result without fields', async () => {
    body = `${PROLOG}   <Result xmlns="http://s3.amazonaws.com/doc/2006-03-01/"></Result>\n`;
    for (const request of requests) await request();
  });

  it('is a failure if it is a part of a listing without a token for the rest', async () => {
    body = '<ListBucketResult><IsTruncated>true</IsTruncated></ListBucketResult>';
    await assert.rejects(list(), /no token for the rest/);
  });
});
