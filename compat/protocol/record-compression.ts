import { spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { ApiKey, type ProduceResponse } from '../../src/protocol/index.ts';
import { compressedForms } from '../../test/support/compressed-forms.ts';
import { until } from '../../test/support/system/expect.ts';
import { repositoryRoot } from '../../test/support/system/paths.ts';
import { WireClient } from '../../test/support/wire-client.ts';
import { readFlags } from '../support/flags.ts';
import { KAFKA_JARS, SHAPES, startServers } from './differential/servers.ts';

const { values } = readFlags({
  '--record VERSION': 'write test/data/compressed-forms.json; the version is that of the jars',
});

/** For each batch, "read" or the exception that the classes of Java's consumer throw. */
function consumerResults(batches: readonly Buffer[]): string[] {
  const program = join(repositoryRoot, 'compat/protocol/record-compression/ReadBatches.java');
  const { status, stdout, stderr } = spawnSync('java', ['-cp', join(KAFKA_JARS, '*'), program], {
    input: batches.map((batch) => `${batch.toString('base64')}\n`).join(''),
    encoding: 'utf8',
  });
  const results = stdout.trim().split('\n');
  if (status !== 0 || results.length !== batches.length) throw new Error(`the reader failed: ${stderr.slice(-2_000)}`);
  return results;
}

/** For each batch, the error code of Produce. */
async function brokerResults(address: string, batches: readonly Buffer[]): Promise<number[]> {
  const [host, port] = address.split(':');
  const client = await WireClient.connect(Number(port), host);
  const produce = async (records: Buffer): Promise<number> => {
    const topicData = [{ name: 'forms', partitionData: [{ index: 0, records }] }];
    const request = { transactionalId: null, acks: -1, timeoutMs: 30_000, topicData };
    const { responses } = await client.request<ProduceResponse>(ApiKey.Produce, 9, request);
    return responses[0]!.partitionResponses[0]!.errorCode;
  };
  const topics = [{ name: 'forms', numPartitions: 1, replicationFactor: 1, assignments: [], configs: [] }];
  await client.request(ApiKey.CreateTopics, 7, { topics, timeoutMs: 30_000 });
  await until(30_000, 'the topic takes an ordinary batch', async () => (await produce(batches[0]!)) === 0);
  const results: number[] = [];
  for (const batch of batches) results.push(await produce(batch));
  client.close();
  return results;
}

if (values.record === undefined) console.log('give --record VERSION; see --help');
else {
  const forms = compressedForms();
  const batches = [...forms.values()];
  const consumer = consumerResults(batches);
  const directory = mkdtempSync(join(tmpdir(), 'chronik-record-compression-'));
  const kafka = await startServers('kafka', SHAPES['one-node']!, directory);
  try {
    const broker = await brokerResults(kafka.addresses.admin, batches);
    const lines = [...forms.keys()].map((name, at) => `    ${JSON.stringify([name, broker[at], consumer[at]])}`);
    const text = `{\n  "kafka": ${JSON.stringify(values.record)},\n  "answers": [\n${lines.join(',\n')}\n  ]\n}\n`;
    writeFileSync(join(repositoryRoot, 'test/data/compressed-forms.json'), text);
    console.log(`${broker.filter((errorCode) => errorCode === 0).length} of ${forms.size} forms are accepted`);
  } finally {
    await kafka.stop();
    rmSync(directory, { recursive: true, force: true });
  }
}
