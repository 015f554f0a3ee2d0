import type { FastifyReply } from 'fastify';

/** Returns a signal that aborts when the client disconnects before the response is complete, to cancel its work. */
export function disconnectSignal(reply: FastifyReply): AbortSignal {
  const controller = new AbortController();
  onClose(reply, () => {
    if (!reply.raw.writableFinished) controller.abort();
  });
  return controller.signal;
}

/** Calls `listener` when the response is complete or the client is gone, at once if that has happened already. */
export function onClose({ raw }: FastifyReply, listener: () => void): void {
  if (raw.closed || raw.destroyed) {
    listener();
    return;
  }
  // The response to a pipelined request gets no event if the connection ends before its turn.
  const { socket } = raw.req;
  const close = (): void => {
    raw.off('close', close);
    socket.off('close', close);
    listener();
  };
  raw.once('close', close);
  if (socket.destroyed) close();
  else if (raw.socket === null) socket.setMaxListeners(0).once('close', close);
}
