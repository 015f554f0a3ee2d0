import { connect } from 'node:net';

const host = '127.0.0.1';

/** Waits until the port answers a Kafka Metadata request (version 1, all topics). Returns the milliseconds it took. */
export async function waitForMetadata(port: number, timeoutMs: number, alive: () => boolean): Promise<number> {
  const began = performance.now();
  while (performance.now() - began < timeoutMs) {
    if (!alive()) throw new Error('the broker ended before it answered');
    if (await metadataAnswers(port)) return performance.now() - began;
    await new Promise((resolve) => setTimeout(resolve, 5));
  }
  throw new Error(`no answer to Metadata within ${timeoutMs} ms`);
}

function metadataAnswers(port: number): Promise<boolean> {
  return new Promise((resolve) => {
    const socket = connect({ host, port });
    const received: Buffer[] = [];
    const finish = (answered: boolean): void => {
      clearTimeout(timer);
      socket.destroy();
      resolve(answered);
    };
    const timer = setTimeout(() => finish(false), 2_000);
    socket.on('error', () => finish(false));
    socket.on('close', () => finish(false));
    socket.on('connect', () => socket.write(metadataRequest));
    socket.on('data', (chunk: Buffer) => {
      received.push(chunk);
      const answer = Buffer.concat(received);
      // Size, correlation id, broker count: clients can use a broker once it lists itself.
      if (answer.length >= 12) finish(answer.readInt32BE(4) === 7 && answer.readInt32BE(8) >= 1);
    });
  });
}

/** Size, API key 3, version 1, correlation id 7, client id "probe", null topics. */
const metadataRequest = Buffer.from('000000130003000100000007000570726f6265ffffffff', 'hex');
