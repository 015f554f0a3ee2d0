import type Http2 from 'node:http2';
import type { IncomingHttpHeaders, ServerHttp2Session, ServerHttp2Stream } from 'node:http2';
import type { Duplex } from 'node:stream';
import type { TLSSocket } from 'node:tls';

/*
 * The part of gRPC that the admin service needs, on Node's HTTP/2: calls with one request and any number of replies,
 * uncompressed. Loading the gRPC library would block the event loop of a serving node for 50 ms, take memory on every
 * node, and fail once the files of the package have been replaced.
 * https://github.com/grpc/grpc/blob/master/doc/PROTOCOL-HTTP2.md
 */

/** Status codes of gRPC that the server uses. */
export const GrpcCode = {
  Ok: 0,
  InvalidArgument: 3,
  DeadlineExceeded: 4,
  NotFound: 5,
  ResourceExhausted: 8,
  FailedPrecondition: 9,
  Unimplemented: 12,
  Internal: 13,
  Unavailable: 14,
} as const;
export type GrpcCode = (typeof GrpcCode)[keyof typeof GrpcCode];

export interface GrpcStatus {
  readonly code: GrpcCode;
  readonly message: string;
  /** Additional trailers. */
  readonly metadata?: Readonly<Record<string, string>>;
}

/** Handles a call and yields the encoded replies. `signal` aborts when the client has cancelled or disconnected. */
export type GrpcHandler = (request: Buffer, signal: AbortSignal, caller: GrpcCaller) => AsyncIterable<Buffer>;

export interface GrpcCaller {
  readonly host: string;
  /** The common name in the client's certificate; undefined without one. */
  readonly commonName: string | undefined;
  readonly headers: IncomingHttpHeaders;
}

export interface GrpcServerOptions {
  /** By path: `/package.Service/Method`. */
  readonly handlers: ReadonlyMap<string, GrpcHandler>;
  readonly statusOf: (error: unknown, path: string) => GrpcStatus;
  readonly requestBytesMax: number;
  /** Limit of simultaneous calls on one connection. */
  readonly callsMax: number;
}

export interface GrpcServer {
  /** Serves a connection whose bytes have not been read. */
  accept(socket: Duplex): void;
  /** Ends all calls and connections. */
  close(): void;
}

/** A message begins with a flag for compression and its size. */
const MESSAGE_HEAD_BYTES = 5;
const CONTENT_TYPE = 'application/grpc+proto';

class GrpcError extends Error {
  readonly code: GrpcCode;
  constructor(code: GrpcCode, message: string) {
    super(message);
    this.code = code;
  }
}

export async function createGrpcServer(options: GrpcServerOptions): Promise<GrpcServer> {
  const server = (await loadHttp2()).createServer({ settings: { maxConcurrentStreams: options.callsMax } });
  const sessions = new Set<ServerHttp2Session>();
  server.on('session', (session) => {
    sessions.add(session);
    session.once('close', () => sessions.delete(session));
  });
  // Ignore the error: a broken or non-HTTP/2 connection is already closed.
  server.on('sessionError', () => {});
  server.on('stream', (stream: ServerHttp2Stream, headers) => void serve(stream, headers, options));
  return {
    accept: (socket) => void server.emit('connection', socket),
    close: () => {
      for (const session of sessions) session.destroy();
    },
  };
}

/** Loads Node's HTTP/2 in steps of a few milliseconds, with other work in between. */
async function loadHttp2(): Promise<typeof Http2> {
  for (const name of ['node:crypto', 'node:tls'] as const) {
    process.getBuiltinModule(name);
    await new Promise((resolve) => setImmediate(resolve));
  }
  return process.getBuiltinModule('node:http2');
}

async function serve(
  stream: ServerHttp2Stream,
  headers: IncomingHttpHeaders,
  { handlers, statusOf, requestBytesMax }: GrpcServerOptions,
): Promise<void> {
  const abort = new AbortController();
  // The client may reset the stream at any time; `close` follows.
  stream.on('error', () => {});
  stream.once('close', () => abort.abort());
  if (headers[':method'] !== 'POST' || !headers['content-type']?.startsWith('application/grpc')) {
    stream.respond({ ':status': 415 }, { endStream: true });
    return;
  }
  const path = headers[':path'] ?? '';
  let status: GrpcStatus = { code: GrpcCode.Ok, message: '' };
  try {
    const handler = handlers.get(path);
    if (handler === undefined) throw new GrpcError(GrpcCode.Unimplemented, `This release has no method ${path}.`);
    const caller = callerOf(stream, headers);
    const request = await readMessage(stream, requestBytesMax);
    for await (const reply of handler(request, abort.signal, caller)) {
      if (abort.signal.aborted) return;
      if (!stream.headersSent)
        stream.respond({ ':status': 200, 'content-type': CONTENT_TYPE }, { waitForTrailers: true });
      if (!stream.write(messageOf(reply))) await drained(stream);
    }
  } catch (error) {
    if (abort.signal.aborted) return;
    status = error instanceof GrpcError ? error : statusOf(error, path);
  }
  if (!abort.signal.aborted) end(stream, status);
}

function callerOf({ session }: ServerHttp2Stream, headers: IncomingHttpHeaders): GrpcCaller {
  const socket = session?.socket as Partial<TLSSocket> | undefined;
  return {
    host: socket?.remoteAddress?.replace(/^::ffff:/, '') ?? 'unknown',
    commonName: socket?.getPeerCertificate?.()?.subject?.CN?.toString(),
    headers,
  };
}

function end(stream: ServerHttp2Stream, { code, message, metadata }: GrpcStatus): void {
  const trailers = { 'grpc-status': String(code), 'grpc-message': percentEncoded(message), ...metadata };
  if (stream.headersSent) {
    stream.once('wantTrailers', () => stream.sendTrailers(trailers));
    stream.end();
  } else {
    stream.respond({ ':status': 200, 'content-type': CONTENT_TYPE, ...trailers }, { endStream: true });
    // Discards the unread rest of the request. The reset of `close` would overtake the response.
    stream.resume();
  }
}

/** Reads the only request of a call. Rejects with GrpcError; the stream stays open for the response. */
function readMessage(stream: ServerHttp2Stream, bytesMax: number): Promise<Buffer> {
  return new Promise((resolve, reject) => {
    const chunks: Buffer[] = [];
    let bytes = 0;
    const refuse = (code: GrpcCode, message: string): void => {
      stream.off('data', onData).pause();
      reject(new GrpcError(code, message));
    };
    const onData = (chunk: Buffer): void => {
      chunks.push(chunk);
      bytes += chunk.length;
      if (bytes > bytesMax) refuse(GrpcCode.ResourceExhausted, `The request has more than ${bytesMax} bytes.`);
    };
    stream.on('data', onData);
    stream.once('close', () => reject(new GrpcError(GrpcCode.Internal, 'The call was cancelled.')));
    stream.once('end', () => {
      const message = Buffer.concat(chunks);
      if (message.length < MESSAGE_HEAD_BYTES || message.length !== MESSAGE_HEAD_BYTES + message.readUInt32BE(1)) {
        refuse(GrpcCode.InvalidArgument, 'The call does not have exactly one request.');
      } else if (message[0] !== 0) {
        refuse(GrpcCode.Unimplemented, 'Compressed requests are not supported.');
      } else {
        resolve(message.subarray(MESSAGE_HEAD_BYTES));
      }
    });
  });
}

function messageOf(reply: Buffer): Buffer {
  const head = Buffer.alloc(MESSAGE_HEAD_BYTES);
  head.writeUInt32BE(reply.length, 1);
  return Buffer.concat([head, reply]);
}

/** Resolves when the client has received enough for more replies, or the stream is closed. */
function drained(stream: ServerHttp2Stream): Promise<void> {
  return new Promise((resolve) => {
    const done = (): void => {
      stream.off('drain', done).off('close', done);
      resolve();
    };
    stream.once('drain', done).once('close', done);
    if (stream.closed) done();
  });
}

/** Encodes what a header cannot contain: control characters, '%', and all beyond ASCII. */
function percentEncoded(text: string): string {
  return text.toWellFormed().replace(/[^ -$&-~]+/g, encodeURIComponent);
}
