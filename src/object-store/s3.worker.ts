import { parentPort, workerData } from 'node:worker_threads';
import type { FromS3Thread, S3Start, ToS3Thread } from './s3/messages.ts';
import { S3Requests } from './s3/requests.ts';
import { ObjectStoreError } from './types.ts';

const port = parentPort!;
const requests = new S3Requests(workerData as S3Start);
const running = new Map<number, AbortController>();

port.on('message', (message: ToS3Thread) => {
  if (message.name === 'cancel') running.get(message.id)?.abort();
  else void answer(message);
});

async function answer({ id, name, input }: Exclude<ToS3Thread, { readonly name: 'cancel' }>): Promise<void> {
  const abort = new AbortController();
  running.set(id, abort);
  let reply: Omit<FromS3Thread, 'traffic'>;
  try {
    const output = await requests.run(name, input, abort.signal);
    reply = { id, output };
  } catch (error) {
    const { reason, message } =
      error instanceof ObjectStoreError ? error : { reason: 'invalid' as const, message: String(error) };
    reply = { id, failure: { reason, message } };
  }
  running.delete(id);
  const { output } = reply;
  port.postMessage(
    { ...reply, traffic: requests.takeTraffic() } satisfies FromS3Thread,
    output instanceof Uint8Array && output.buffer instanceof ArrayBuffer ? [output.buffer] : [],
  );
}
