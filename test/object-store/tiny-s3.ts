import { once } from 'node:events';
import { createServer, type IncomingMessage, type Server, type ServerResponse } from 'node:http';
import { createServer as createTlsServer, Server as TlsServer } from 'node:https';
import type { AddressInfo } from 'node:net';
import { crc32 } from '@node-rs/crc32';

/** Client code must never look for keys at the metadata address of a machine. */
process.env['AWS_EC2_METADATA_DISABLED'] = 'true';

export interface TinyRequest {
  readonly method: string;
  readonly path: string;
  readonly query: URLSearchParams;
  readonly headers: IncomingMessage['headers'];
  /** Counts from 1. */
  readonly number: number;
}

/** How the server fails: with an answer, by closing the connection, without any answer, or after half of the body. Or it succeeds, but only when a promise resolves. */
export type Fault =
  | Promise<unknown>
  | { readonly status: number; readonly code: string; readonly headers?: Record<string, string> }
  | 'break'
  | 'silence'
  | 'half';

interface Answer {
  readonly status?: number;
  readonly headers?: Record<string, string> | undefined;
  readonly content?: string | Buffer;
}

/**
 * The part of S3's protocol that the client uses, with one bucket in memory. Ignores signatures; the checks in compat/ use
 * a real server.
 */
export class TinyS3 {
  readonly requests: TinyRequest[] = [];
  readonly objects = new Map<string, Buffer>();
  /** By id. Those whose id is `old` and a key began long ago. */
  readonly uploads = new Map<string, Map<number, Buffer>>();
  isVersioned = false;
  /** The XML of the bucket's lifecycle rules. */
  rules: string | undefined;
  fault: (request: TinyRequest) => Fault | undefined = () => undefined;
  readonly #server: Server;

  private constructor(server: Server) {
    this.#server = server;
  }

  static async start(tls?: { readonly cert: string; readonly key: string }): Promise<TinyS3> {
    const server = tls === undefined ? createServer() : createTlsServer(tls);
    server.on('request', (request, response) => void tiny.#answer(request, response));
    const tiny = new TinyS3(server);
    server.listen(0, '127.0.0.1');
    await once(server, 'listening');
    return tiny;
  }

  get endpoint(): string {
    return `${this.#server instanceof TlsServer ? 'https' : 'http'}://127.0.0.1:${(this.#server.address() as AddressInfo).port}`;
  }

  async stop(): Promise<void> {
    this.#server.closeAllConnections();
    this.#server.close();
    await once(this.#server, 'close');
  }

  async #answer(message: IncomingMessage, response: ServerResponse): Promise<void> {
    const url = new URL(message.url!, 'http://tiny');
    const request: TinyRequest = {
      method: message.method!,
      path: decodeURIComponent(url.pathname.replace(/^\/bucket\/?/, '')),
      query: url.searchParams,
      headers: message.headers,
      number: this.requests.length + 1,
    };
    this.requests.push(request);
    const given = this.fault(request);
    const fault = given instanceof Promise ? void (await given) : given;
    if (fault === 'break') return void message.socket.destroy();
    if (fault === 'silence') return;
    const body = Buffer.concat(await message.toArray().catch(() => []));
    const sum = request.headers['x-amz-checksum-crc32'];
    const answer =
      typeof fault === 'object'
        ? { ...failure(fault.code, fault.status), headers: fault.headers }
        : sum !== undefined && sum !== checksum(body)
          ? failure('BadDigest', 400)
          : this.#serve(request, body);
    const { status = 200, headers = {}, content = '' } = answer;
    response.writeHead(status, { 'content-length': Buffer.byteLength(content), ...headers });
    if (fault !== 'half') response.end(content);
    else response.write(content.slice(0, content.length / 2), () => response.destroy());
  }

  #serve({ method, path, query, headers }: TinyRequest, body: Buffer): Answer {
    const upload = query.get('uploadId');
    if (method === 'GET' && query.has('uploads')) return { content: this.#listUploads() };
    if (method === 'GET' && query.has('lifecycle')) {
      if (this.rules === undefined) return failure('NoSuchLifecycleConfiguration', 404);
      return { content: `<LifecycleConfiguration>${this.rules}</LifecycleConfiguration>` };
    }
    if (method === 'GET' && path === '') return { content: this.#list(query) };
    if (method === 'POST' && query.has('delete')) {
      for (const [, key] of String(body).matchAll(/<Key>(.*?)<\/Key>/g)) this.objects.delete(key!);
      return { content: '<DeleteResult/>' };
    }
    if (method === 'POST' && query.has('uploads')) {
      const id = `upload-${this.uploads.size + 1}`;
      this.uploads.set(id, new Map());
      return { content: `<InitiateMultipartUploadResult><UploadId>${id}</UploadId></InitiateMultipartUploadResult>` };
    }
    if (upload !== null) return this.#upload(method, path, upload, Number(query.get('partNumber')), body);
    if (method !== 'PUT') return this.#read(path, headers.range);
    const source = headers['x-amz-copy-source'];
    const stored = source === undefined ? body : this.objects.get(String(source).replace(/^\/?bucket\//, ''));
    if (stored === undefined) return failure('NoSuchKey', 404);
    this.objects.set(path, stored);
    if (source !== undefined) return { content: '<CopyObjectResult/>' };
    return this.isVersioned ? { headers: { 'x-amz-version-id': `${this.requests.length}` } } : {};
  }

  #read(path: string, range = ''): Answer {
    const found = this.objects.get(path);
    if (found === undefined) return failure('NoSuchKey', 404);
    const [isRange, from, to] = /bytes=(\d+)-(\d+)/.exec(range) ?? [undefined, 0, found.length];
    if (isRange === undefined) return { content: found };
    if (Number(from) >= found.length) return failure('InvalidRange', 416);
    return { status: 206, content: found.subarray(Number(from), Number(to) + 1) };
  }

  #upload(method: string, path: string, id: string, number: number, body: Buffer): Answer {
    const parts = this.uploads.get(id);
    if (parts === undefined) return failure('NoSuchUpload', 404);
    if (method === 'PUT') {
      parts.set(number, body);
      return { headers: { etag: `"${number}"`, 'x-amz-checksum-crc32': checksum(body) } };
    }
    this.uploads.delete(id);
    if (method === 'DELETE') return { status: 204 };
    const numbers = [...String(body).matchAll(/<PartNumber>(\d+)</g)].map(([, each]) => Number(each));
    this.objects.set(path, Buffer.concat(numbers.map((each) => parts.get(each)!)));
    return { content: '<CompleteMultipartUploadResult/>' };
  }

  #listUploads(): string {
    const uploads = [...this.uploads.keys()].map(
      (id) =>
        `<Upload><Key>${id.split(' ')[1] ?? 'large'}</Key><UploadId>${id}</UploadId><Initiated>${id.startsWith('old') ? '2020-01-01T00:00:00.000Z' : new Date().toISOString()}</Initiated></Upload>`,
    );
    return `<ListMultipartUploadsResult>${uploads.join('')}</ListMultipartUploadsResult>`;
  }

  /** Pages of three, so that tests need few objects for several. */
  #list(query: URLSearchParams): string {
    const after = query.get('continuation-token') ?? query.get('start-after') ?? '';
    const found = [...this.objects]
      .filter(([key]) => key.startsWith(query.get('prefix') ?? '') && key > after)
      .sort(([a], [b]) => (a < b ? -1 : 1));
    const page = found
      .slice(0, 3)
      .map(
        ([key, { length }]) =>
          `<Contents><Key>${key}</Key><Size>${length}</Size><LastModified>${new Date().toISOString()}</LastModified></Contents>`,
      );
    const more = found.length > 3 ? `<NextContinuationToken>${found[2]![0]}</NextContinuationToken>` : '';
    return `<ListBucketResult><IsTruncated>${found.length > 3}</IsTruncated>${more}${page.join('')}</ListBucketResult>`;
  }
}

function checksum(body: Buffer): string {
  const code = Buffer.alloc(4);
  code.writeUInt32BE(crc32(body));
  return code.toString('base64');
}

function failure(code: string, status: number): Answer {
  return { status, content: `<Error><Code>${code}</Code><Message>as the test wants</Message></Error>` };
}
