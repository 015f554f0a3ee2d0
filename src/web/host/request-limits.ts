import { Transform } from 'node:stream';
import { setImmediate, setTimeout as sleep } from 'node:timers/promises';
import type { FastifyInstance } from 'fastify';
import { checkJsonLimits, HttpError, Limiter } from '../../base/index.ts';
import { onClose, statusOf } from '../api/index.ts';

const MIB = 1024 * 1024;
/** For the bodies of all requests in progress, and what they are parsed into. */
const MEMORY_BYTES_MAX = 256 * MIB;
/** Requests up to this size get some more, so that imports cannot block the schema registry. */
const SMALL_REQUEST_BYTES = 4 * MIB;
const SMALL_REQUESTS_RESERVE_BYTES = 64 * MIB;
/** Requests up to this size are never refused: the limit on connections bounds their sum. */
const TINY_REQUEST_BYTES = 64 * 1024;
/** A body is kept as bytes and as text. */
const COPIES_OF_BODY = 2;
/** Bodies from this size on take turns, since parsing one blocks the event loop. */
const LARGE_BODY_BYTES = MIB;
/** Maximum pause after parsing a large body. */
const PAUSE_MS_MAX = 100;
/** Node checks for progress once in this time, so a stalled client is noticed after twice as long at most. */
const STALL_TIMEOUT_MS = 15_000;
const PASSING_STATUSES = [429, 503];
const RETRY_AFTER_SECONDS = 1;

/** Limits the memory and the parsing time of request bodies, and disconnects clients that stop reading. */
export function limitRequests(app: FastifyInstance, { scale = 1, stallTimeoutMs = STALL_TIMEOUT_MS } = {}): void {
  const bytesMax = Math.floor((MEMORY_BYTES_MAX * scale) / MIB) * MIB;
  let totalBytes = 0;
  const parsing = new Limiter(1);
  app.decorateRequest('reserveMemory');
  app.decorateRequest('keepMemory');
  app.addHook('onRequest', async (request, reply) => {
    let ownBytes = 0;
    let holders = 1;
    const release = (): void => {
      if (--holders > 0) return;
      totalBytes -= ownBytes;
      ownBytes = 0;
    };
    onClose(reply, release);
    request.keepMemory = (work) => {
      holders++;
      return work.finally(release);
    };
    request.reserveMemory = (bytes) => {
      if (holders === 0) return;
      const own = ownBytes + bytes;
      const limit = bytesMax + (own <= SMALL_REQUEST_BYTES ? SMALL_REQUESTS_RESERVE_BYTES * scale : 0);
      if (own > bytesMax) throw new HttpError(413, `the request needs more than ${bytesMax / MIB} MB of memory`);
      if (own > TINY_REQUEST_BYTES && totalBytes + bytes > limit)
        throw new HttpError(
          429,
          `requests in progress use the limit of ${bytesMax / MIB} MB of memory: try again in a moment`,
        );
      ownBytes = own;
      totalBytes += bytes;
    };
    // A response that waits for its work has nothing to write, and is not affected.
    reply.raw.setTimeout(stallTimeoutMs, () => {
      if (reply.raw.writableLength > 0) request.socket.destroy();
    });
  });
  app.addHook('preParsing', async (request, reply, body) => {
    const { 'content-length': length, 'transfer-encoding': encoding } = request.headers;
    if (encoding === undefined && Number(length ?? 0) * COPIES_OF_BODY <= TINY_REQUEST_BYTES) return body;
    let bodyBytes = 0;
    const counted = new Transform({
      transform(chunk: Buffer, _, done) {
        bodyBytes += chunk.length;
        try {
          request.reserveMemory(chunk.length * COPIES_OF_BODY);
        } catch (error) {
          return done(error as Error);
        }
        done(null, chunk);
      },
      flush(done) {
        if (bodyBytes < LARGE_BODY_BYTES) done();
        else void parsing.run(() => parseAndPause(done));
      },
    });
    // Not `pipeline`, which would destroy the connection before the refusal is sent.
    body.on('error', (error) => counted.destroy(error));
    // The body of a request that is answered without it is discarded, as Node does.
    const discard = (): void => void body.unpipe(counted).resume();
    reply.raw.once('finish', discard);
    return body.pipe(counted.on('error', discard));
  });
  app.addHook('onError', async (_, reply, error) => {
    if (PASSING_STATUSES.includes(statusOf(error))) reply.header('retry-after', RETRY_AFTER_SECONDS);
  });
  const parse = app.getDefaultJsonParser('error', 'error');
  app.addContentTypeParser('application/json', { parseAs: 'string' }, (request, body, done) => {
    try {
      request.reserveMemory(checkJsonLimits(body as string));
    } catch (error) {
      return done(error as Error);
    }
    parse(request, body as string, done);
  });
}

/**
 * Ends a body, which starts its parser, and then pauses about as long as parsing took. A request to the schema registry
 * needs several turns of the event loop, and would otherwise wait for another large body in each of them.
 */
async function parseAndPause(endBody: () => void): Promise<void> {
  const startMs = performance.now();
  endBody();
  await setImmediate();
  await sleep(Math.min(performance.now() - startMs, PAUSE_MS_MAX));
}
