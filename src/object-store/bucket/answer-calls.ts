import { parentPort } from 'node:worker_threads';
import { Channel } from '../../base/index.ts';
import { ObjectStoreError } from '../types.ts';
import type { BucketMethods, BucketReply, BucketRequests, Cancellation, TrafficReport } from './messages.ts';

/** The program of a store's thread: answers the calls of a BucketThread. */
export function answerCalls(requests: BucketRequests): void {
  const port = parentPort!;
  const running = new Map<number, AbortController>();
  const methods: BucketMethods = {
    async run({ id, name, input }) {
      const abort = new AbortController();
      running.set(id, abort);
      try {
        return { output: await requests.run(name, input, abort.signal) };
      } catch (error) {
        const { reason, message } =
          error instanceof ObjectStoreError ? error : { reason: 'invalid' as const, message: String(error) };
        return { failure: { reason, message } };
      } finally {
        running.delete(id);
        // Not in the reply, for which nobody waits after a cancellation.
        port.postMessage({ kind: 'traffic', ...requests.takeTraffic() } satisfies TrafficReport);
      }
    },
  };
  const channel = new Channel((message) => {
    const output = (message as { readonly value?: BucketReply }).value?.output;
    port.postMessage(
      message,
      output instanceof Uint8Array && output.buffer instanceof ArrayBuffer ? [output.buffer] : [],
    );
  }, methods);
  port.on('message', (message: Cancellation) => channel.receive(message) || running.get(message.id)?.abort());
}
