// What Azurite cannot show. compat/storage/azure.ts runs the contract of all stores against it.
import assert from 'node:assert/strict';
import { createHash } from 'node:crypto';
import { once } from 'node:events';
import { writeFile } from 'node:fs/promises';
import type { IncomingMessage, ServerResponse } from 'node:http';
import { createServer } from 'node:https';
import type { AddressInfo } from 'node:net';
import { after, beforeEach, describe, it } from 'node:test';
import { setDefaultCACertificates } from 'node:tls';
import { startOf } from '../../src/object-store/azure/open.ts';
import { AzureRequests } from '../../src/object-store/azure/requests.ts';
import type { AzureAccess } from '../../src/object-store/azure/start.ts';
import { BucketStore } from '../../src/object-store/bucket/store.ts';
import { type ObjectStore, openObjectStore } from '../../src/object-store/index.ts';
import { createAuthority, issueCertificate } from '../../src/security/setup/certificates.ts';
import { withFolder } from '../support/process.ts';
import { keys, rejects } from './contract.ts';

const URL_OF_STORE = 'azure://shop/events';
const SAS = { sasToken: '?sv=2025-01-05&sig=hidden\n' };
const BYTE = Buffer.from('x');

type Answer = (response: ServerResponse, request: IncomingMessage, body: string) => unknown;

const authority = await createAuthority('test');
const { certificate: cert, key } = await issueCertificate(authority, 'azure', ['127.0.0.1']);
setDefaultCACertificates([authority.certificate]);
let answers: { account: Answer; token: Answer; other: Answer };
let requests: IncomingMessage[];
const server = createServer({ cert, key }, async (request, response) => {
  const kind = request.url!.includes('restype=account') ? 'account' : request.method === 'POST' ? 'token' : 'other';
  if (kind === 'other') requests.push(request);
  answers[kind](response, request, String(Buffer.concat(await request.toArray())));
});
await once(server.listen(0, '127.0.0.1'), 'listening');
const origin = `https://127.0.0.1:${(server.address() as AddressInfo).port}`;
after(() => server.close().closeAllConnections());
beforeEach(() => {
  answers = { account: (response) => response.end(), token: failure(500, ''), other: created };
  requests = [];
});

const created: Answer = (response) => response.writeHead(201).end();

function failure(status: number, code: string): Answer {
  return (response, { url }) =>
    response
      .writeHead(status, { 'x-ms-error-code': code, 'content-type': 'application/xml' })
      .end(`<Error><Code>${code}</Code><Message>${url!.replaceAll('&', '&amp;')}</Message></Error>`);
}

function listing(names: readonly string[], more = ''): Answer {
  const properties = `<Last-Modified>Mon, 04 Jan 2027 10:00:00 GMT</Last-Modified><Content-Length>1</Content-Length>${more}`;
  const blobs = names.map((name) => `<Blob><Name>${name}</Name><Properties>${properties}</Properties></Blob>`);
  return (response) =>
    response
      .writeHead(200, { 'content-type': 'application/xml' })
      .end(`<EnumerationResults><Blobs>${blobs.join('')}</Blobs></EnumerationResults>`);
}

/** Without the thread, which takes longer to start than a test. */
function open(access: AzureAccess = SAS, stallMs = 60_000): ObjectStore {
  const limits = { attempts: 2, backoffMs: 1, backoffMsMax: 2, stallMs };
  const client = new AzureRequests(
    startOf({ url: URL_OF_STORE, azure: { endpoint: `${origin}/shop`, ...access }, limits }).start,
  );
  const { signal } = new AbortController();
  return new BucketStore(
    { ask: (name, input) => client.run(name, input, signal), close: async () => {} },
    URL_OF_STORE,
    '',
  );
}

describe('the client of Azure', () => {
  const failures = [
    [404, 'BlobNotFound', 'missing', 1, /no such object/],
    [404, 'ResourceNotFound', 'denied', 1, /answers 404 ResourceNotFound/],
    [403, 'AuthorizationPermissionMismatch', 'denied', 1, /check that azure\.sas\.token/],
    [409, 'BlobArchived', 'denied', 1, /Rehydrate/],
    [400, 'Md5Mismatch', 'invalid', 2, /damaged on the way/],
    [503, 'ServerBusy', 'busy', 2, /too many requests/],
  ] as const;
  for (const [status, code, reason, attempts, message] of failures)
    it(`explains ${code} without the token`, async () => {
      answers.other = failure(status, code);
      const read = open().get('a');
      await rejects(read, reason);
      await assert.rejects(read, (error: Error) => message.test(error.message) && !error.message.includes('hidden'));
      assert.equal(requests.length, attempts);
    });

  it('sends a checksum with each object and block', async () => {
    const large = Buffer.alloc(16 * 1024 * 1024 + 1, 'x');
    await open().put('a', BYTE);
    await open().upload(
      'b',
      large.length,
      (async function* () {
        yield large;
      })(),
    );
    const sums = requests.map(({ headers }) => headers['x-ms-blob-content-md5'] ?? headers['content-md5']);
    assert.equal(sums.filter((each) => each === createHash('md5').update(BYTE).digest('base64')).length, 2);
  });

  it('does not wait for a server that says nothing, or stops in its answer', async () => {
    answers.other = () => {};
    await rejects(open(SAS, 100).get('a'), 'unreachable');
    answers.other = (response) => response.writeHead(200, { 'content-length': 9, etag: '"1"' }).write('half');
    await rejects(open(SAS, 100).get('a'), 'unreachable');
  });

  it('repeats a request whose error breaks off', async () => {
    answers.other = (response) =>
      response
        .writeHead(404, { 'content-length': 99, 'content-type': 'application/xml' })
        .write('<Error><Code>Blob', () => response.destroy());
    await rejects(open().remove(['a']), 'unreachable');
    assert.equal(requests.length, 2);
  });

  it('does not take a web page or half a list for a list without objects', async () => {
    for (const text of ['<html><body>Welcome</body></html>', '<EnumerationResults><Blobs>', '']) {
      answers.other = (response) => response.writeHead(200, { 'content-type': 'application/xml' }).end(text);
      await assert.rejects(keys(open(), ''), { name: 'ObjectStoreError' }, text);
    }
  });

  it('refuses an account with a hierarchical namespace, also if only its order shows that', async () => {
    answers.account = (response) => response.writeHead(200, { 'x-ms-is-hns-enabled': 'true' }).end();
    await assert.rejects(open().put('a', BYTE), /hierarchical namespace/);
    assert.equal(requests.length, 0);
    answers.account = failure(403, 'AuthorizationPermissionMismatch');
    answers.other = listing(['a/b', 'a-b']);
    await assert.rejects(keys(open(), ''), /hierarchical namespace/);
  });

  it('refuses such an account at its first object, if the identity may not ask for the kind of account', async () => {
    answers.account = failure(403, 'AuthorizationPermissionMismatch');
    answers.other = listing(['a'], '<ResourceType>file</ResourceType>');
    await assert.rejects(keys(open(), ''), /hierarchical namespace/);
  });

  it('keeps the dots at the end of names and their order, and reads what has lost them', async () => {
    const blobs = new Map([['old/x', 'earlier']]);
    answers.other = (response, request, body) => {
      const { pathname, searchParams } = new URL(request.url!, origin);
      const name = decodeURIComponent(pathname.slice('/shop/events/'.length)).replace(/\.+(?=\/|$)/g, '');
      const listed = [...blobs.keys()].sort().filter((each) => each.startsWith(searchParams.get('prefix') ?? ''));
      if (searchParams.has('comp')) return listing(listed)(response, request, body);
      if (request.method === 'PUT') return blobs.set(name, body) && created(response, request, body);
      if (!blobs.has(name)) return failure(404, 'BlobNotFound')(response, request, body);
      if (request.method === 'DELETE') return blobs.delete(name) && response.writeHead(202).end();
      return response.writeHead(200, { etag: '"1"', 'content-length': blobs.get(name)!.length }).end(blobs.get(name));
    };
    const store = open();
    const names = ['a-/x', 'a.-/x', 'a../x', 'a..z/x', 'a./x', 'a./x.', 'a./x.-', 'a.0/x', 'a/x'];
    for (const name of names) await store.put(name, Buffer.from(name));
    for (const prefix of ['a', 'a.', 'a..', 'a./', 'a./x.'])
      assert.deepEqual(
        await keys(store, prefix),
        names.filter((name) => name.startsWith(prefix)),
      );
    for (const name of names) assert.equal(String(await store.get(name)), name);
    assert.equal(String(await store.get('old./x')), 'earlier');
    await store.remove([...names, 'old./x']);
    assert.equal(blobs.size, 0);
  });

  it('exchanges the newest token of the pod for its own, and explains a refusal', () =>
    withFolder(async (folder) => {
      const identity = { usesWorkloadIdentity: true };
      const file = `${folder}/token`;
      Object.assign(process.env, {
        AZURE_AUTHORITY_HOST: `${origin}/`,
        AZURE_TENANT_ID: 'tenant',
        AZURE_CLIENT_ID: '',
      });
      assert.throws(() => open(identity), /needs the variables AZURE_TENANT_ID, AZURE_CLIENT_ID/);
      Object.assign(process.env, { AZURE_CLIENT_ID: 'client', AZURE_FEDERATED_TOKEN_FILE: file });
      const store = open(identity);
      await assert.rejects(store.put('a', BYTE), /AZURE_FEDERATED_TOKEN_FILE cannot be read/);
      await writeFile(file, 'first\n');
      await rejects(store.put('a', BYTE), 'busy');
      answers.token = (response) =>
        response.writeHead(401).end('{"error_description":"AADSTS700213: first is unknown"}');
      await assert.rejects(
        store.put('a', BYTE),
        /AADSTS700213: … is unknown\): check that the identity has a federated/,
      );
      answers.token = (response, { url }, body) => {
        const form = Object.fromEntries(new URLSearchParams(body));
        const token = [url, form['client_id'], form['scope'], form['client_assertion']].join();
        response.end(JSON.stringify({ access_token: token, expires_in: 0.001 }));
      };
      const bearer = 'Bearer /tenant/oauth2/v2.0/token,client,https://storage.azure.com/.default';
      for (const token of ['first', 'second']) {
        await writeFile(file, token);
        await store.put('a', BYTE);
        assert.equal(requests.at(-1)!.headers.authorization, `${bearer},${token}`);
      }
    }));

  it('refuses settings that make no sense, without printing secrets', async () => {
    const cases: readonly [string, AzureAccess, RegExp][] = [
      ['azure://shop', SAS, /write azure:\/\/account\/container/],
      ['azure://shop/events?sv=1&sig=hidden', SAS, /no keys or parameters/],
      ['azure://shop:hid/den@shop/events', SAS, /no address/],
      ['https://shop.blob.core.windows.net/events?sig=hidden', SAS, /write s3:.*azure:\/\/account/],
      [URL_OF_STORE, {}, /exactly one of/],
      [URL_OF_STORE, { ...SAS, accountKey: 'hidden' }, /exactly one of/],
      [URL_OF_STORE, { accountKey: 'AccountName=shop;AccountKey=hidden' }, /only the value of AccountKey/],
      [URL_OF_STORE, { sasToken: 'https://shop.example/events?sv=1&sig=hidden' }, /after the question mark/],
      [URL_OF_STORE, { ...SAS, endpoint: 'https://shop.example/?sig=hidden' }, /without keys or parameters/],
      [URL_OF_STORE, { ...SAS, endpoint: 'https://other.example' }, /no address of the account shop/],
    ];
    for (const [url, azure, message] of cases)
      await assert.rejects(openObjectStore({ url, azure }), (error: Error) => {
        assert.match(error.message, message);
        return !/hid\/?den/.test(error.message);
      });
  });
});
