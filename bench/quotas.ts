/**
 * Measures how closely quotas hold clients of librdkafka to their limits, and whether a client without a quota notices them.
 * `node bench/quotas.ts [seconds]` fails if a rate is more than 10 % from its limit. Needs `compat/setup.sh debian native`.
 */

import { changeQuotas, KafkaClient } from '../src/client/index.ts';
import { Broker } from '../test/support/system/broker.ts';
import { temporaryDirectory } from '../test/support/system/temporary.ts';
import { rdload } from './rdload.ts';

/** A client may use the first second's bytes at once, so that a short run shows a higher rate. */
const SECONDS = Number(process.argv[2] ?? 30);
const MB = 1_000_000;
const RECORD_BYTES = 1_000;
const TOLERANCE = 0.1;
const LIMITS = [
  ['produce', 'producer_byte_rate', 2 * MB],
  ['produce', 'producer_byte_rate', 10 * MB],
  ['consume', 'consumer_byte_rate', 2 * MB],
  ['consume', 'consumer_byte_rate', 10 * MB],
] as const;

const directory = temporaryDirectory('quotas');
const broker = await Broker.start({ kind: 'chronik', directory: directory.path });
const bootstrap = `127.0.0.1:${broker.port}`;
const kafka = new KafkaClient([{ host: '127.0.0.1', port: broker.port }]);

/** The latency of a client without a quota. */
async function bystander(): Promise<string> {
  const options = { t: 'others', p: 1, r: 500, d: Math.ceil(SECONDS / 2), s: 200, a: 'all' };
  const { p50Ms = 0, p99Ms = 0 } = await rdload(bootstrap, 'latency', options);
  return `p50 ${p50Ms.toFixed(2)} ms, p99 ${p99Ms.toFixed(2)} ms`;
}

async function limited([mode, quota, limit]: (typeof LIMITS)[number]): Promise<void> {
  const clientId = `${mode}-${limit}`;
  await changeQuotas(kafka, { 'client-id': clientId }, new Map([[quota, limit]]));
  const options = { t: mode, p: 1, n: (limit * SECONDS) / RECORD_BYTES, s: RECORD_BYTES, a: 'all' };
  const { bytes = 0, seconds = 0 } = await rdload(bootstrap, mode, options, `client.id=${clientId}`);
  const share = bytes / seconds / limit;
  console.log(
    `${quota} of ${limit / MB} MB/s: ${(bytes / seconds / MB).toFixed(2)} MB/s, ${(100 * share).toFixed(0)} %`,
  );
  if (Math.abs(share - 1) > TOLERANCE) process.exitCode = 1;
}

try {
  for (const t of ['produce', 'consume', 'others']) await rdload(bootstrap, 'create', { t, p: 1 });
  const records = (Math.max(...LIMITS.map(([, , limit]) => limit)) * SECONDS) / RECORD_BYTES;
  await rdload(bootstrap, 'produce', { t: 'consume', p: 1, n: records, s: RECORD_BYTES, a: 'all' });
  console.log(`a client without a quota, alone: ${await bystander()}`);
  const [beside] = await Promise.all([bystander(), ...LIMITS.map(limited)]);
  console.log(`a client without a quota, beside them: ${beside}`);
} finally {
  kafka.close();
  await broker.kill();
  directory.remove();
}
