import type { FastifyReply } from 'fastify';

/** Aborted when the client disconnects before the answer is complete: work for it ends then. */
export function disconnectSignal(reply: FastifyReply): AbortSignal {
  const controller = new AbortController();
  reply.raw.once('close', () => {
    if (!reply.raw.writableFinished) controller.abort();
  });
  return controller.signal;
}
