import { Transform } from 'node:stream';
import { errorCodes, type FastifyInstance } from 'fastify';
import { requestUtf8 } from '../api/index.ts';

/**
 * Converts request bodies to UTF-8 for the parsers of all routes, which would replace each letter of another encoding
 * with a question mark.
 */
export function convertRequests(app: FastifyInstance): void {
  app.addHook('preParsing', async ({ headers, routeOptions }, reply, body) => {
    const hasBody = headers['transfer-encoding'] !== undefined || Number(headers['content-length'] ?? 0) > 0;
    if (
      !hasBody ||
      routeOptions.config.takesBytes === true ||
      (headers['content-encoding'] ?? 'identity') !== 'identity'
    )
      return body;
    const chunks: Buffer[] = [];
    const converted = Object.assign(
      new Transform({
        transform(chunk: Buffer, _, done) {
          chunks.push(chunk);
          converted.receivedEncodedLength += chunk.length;
          const isTooLarge = converted.receivedEncodedLength > routeOptions.bodyLimit;
          done(isTooLarge ? new errorCodes.FST_ERR_CTP_BODY_TOO_LARGE() : null);
        },
        flush(done) {
          try {
            done(null, requestUtf8(Buffer.concat(chunks.splice(0)), headers['content-type']));
          } catch (error) {
            done(error as Error);
          }
        },
      }),
      // Fastify compares this with Content-Length.
      { receivedEncodedLength: 0 },
    );
    body.on('error', (error) => converted.destroy(error));
    // Discards the request body if the response is sent without reading it, as Node does.
    const discard = (): void => void body.unpipe(converted).resume();
    reply.raw.once('finish', discard);
    // Not before the parser listens, which would miss an error.
    return converted.on('error', discard).once('resume', () => body.pipe(converted));
  });
}
