import { type Readable, Transform } from 'node:stream';
import { constants, createUnzip, createZstdDecompress } from 'node:zlib';
import type { FastifyReply, FastifyRequest } from 'fastify';
import { HttpError } from '../../base/index.ts';

/** Each chunk is a task of the thread pool. */
const CHUNK_BYTES = 128 * 1024;

/** Decompresses a request body. The body size limits apply to the decompressed bytes. */
export async function unpacked(request: FastifyRequest, reply: FastifyReply, body: Readable): Promise<Readable> {
  const { 'content-encoding': encoding = 'identity', 'content-length': length } = request.headers;
  if (encoding === 'identity' || length === '0') return body;
  if (!['gzip', 'x-gzip', 'deflate', 'zstd'].includes(encoding))
    throw new HttpError(415, `the content encoding [${encoding}] is not supported: use gzip or zstd`);
  const counted = new Transform({
    transform(chunk: Buffer, _, done) {
      try {
        // The body is held both as bytes and as text.
        request.reserveMemory(2 * chunk.length);
      } catch (error) {
        return done(error as Error);
      }
      done(null, chunk);
    },
  });
  // Fastify compares this with the length that the client has announced.
  const result = Object.assign(counted, { receivedEncodedLength: 0 });
  // Logstash only flushes the parts of a divided batch, and Elasticsearch takes them without gzip's trailer.
  const finishFlush = request.routeOptions.url?.endsWith('/_bulk') ? constants.Z_SYNC_FLUSH : constants.Z_FINISH;
  const unzip =
    encoding === 'zstd'
      ? createZstdDecompress({ chunkSize: CHUNK_BYTES })
      : createUnzip({ chunkSize: CHUNK_BYTES, finishFlush });
  const discard = (): void => {
    body.unpipe(unzip).resume();
    unzip.destroy();
  };
  body.on('data', (chunk: Buffer) => {
    result.receivedEncodedLength += chunk.length;
  });
  body.on('error', (error) => counted.destroy(error));
  unzip.on('error', ({ message }) => counted.destroy(new HttpError(400, `the body is no ${encoding}: ${message}`)));
  reply.raw.once('close', discard);
  return body.pipe(unzip).pipe(result.on('error', discard));
}
