import {
  alterLink,
  createLink,
  type DescribedLink,
  describeLinks,
  Fetcher,
  KafkaClient,
  type LinkSettings,
  sendRecords,
  visibleRecords,
} from '../../src/client/index.ts';
import { startTestCluster, type TestCluster, type TestClusterOptions } from '../../src/server/testing.ts';
import { eventually } from '../support/patience.ts';

export const LINK = 'move';

export type DescribedPartition = DescribedLink['topics'][number]['partitions'][number];

/** A cluster in this process, with a client. */
export interface Side extends AsyncDisposable {
  readonly cluster: TestCluster;
  readonly client: KafkaClient;
  readonly addresses: readonly string[];
}

export async function startSide(options: TestClusterOptions = {}): Promise<Side> {
  const cluster = await startTestCluster({ nodes: 1, ...options });
  const addresses = cluster.bootstrapServers.split(',');
  const client = new KafkaClient(
    addresses.map((each) => ({ host: each.split(':')[0]!, port: Number(each.split(':')[1]) })),
  );
  return {
    cluster,
    client,
    addresses,
    async [Symbol.asyncDispose]() {
      client.close();
      await cluster.stop();
    },
  };
}

export function link(
  source: Pick<Side, 'addresses'>,
  target: Side,
  settings: Partial<LinkSettings> = {},
): Promise<string> {
  return createLink(target.client, LINK, { bootstrapServers: source.addresses, topicPatterns: ['*'], ...settings });
}

/** Writes one record with each value. Returns their offsets. */
export function write(
  { client }: Pick<Side, 'client'>,
  topic: string,
  values: readonly string[],
  partition = 0,
): Promise<number[]> {
  const records = values.map((value) => ({
    key: Buffer.from(value),
    value: Buffer.from(value),
    timestamp: Date.now(),
  }));
  return sendRecords(client, { topic, partition }, records);
}

/** The committed records of a partition, as `offset:value@timestamp`. */
export async function read({ client }: Side, topic: string, partition = 0): Promise<string[]> {
  const fetcher = new Fetcher(client);
  const found: string[] = [];
  for (let offset = 0; ;) {
    const fetched = await fetcher.read({ topic, partition, offset }, { maxBytes: 1 << 20, maxWaitMs: 0 });
    for (const records of visibleRecords(fetched))
      for (const each of records) found.push(`${each.offset}:${each.value}@${each.timestamp}`);
    if (fetched.nextOffset === offset) return found;
    offset = fetched.nextOffset;
  }
}

/** Waits until the link's description satisfies the condition, and returns what that has found. */
export async function until<Found>(
  target: Side,
  find: (link: DescribedLink) => Found | undefined | false,
): Promise<Found> {
  let described: DescribedLink | undefined;
  const look = async (): Promise<Found | undefined | false> => {
    [described] = await describeLinks(target.client, [LINK]);
    return find(described!);
  };
  return eventually(look, 'the link changes').catch((cause: unknown) => {
    throw new Error(`the link stays at ${JSON.stringify(described)}`, { cause });
  });
}

export function untilPartition(
  target: Side,
  topic: string,
  holds: (partition: DescribedPartition) => boolean,
  partition = 0,
): Promise<DescribedPartition> {
  return until(target, ({ topics }) => {
    const found = topics.find(({ name }) => name === topic)?.partitions[partition];
    return found !== undefined && holds(found) && found;
  });
}

export function untilCopied(target: Side, topic: string, offset: number, partition = 0): Promise<DescribedPartition> {
  return untilPartition(
    target,
    topic,
    ({ state, endOffset }) => state === 'copying' && endOffset === offset,
    partition,
  );
}

/** Promotes the whole link, or fails over, and waits for the end. */
export async function end(target: Side, action: 'promote' | 'failover'): Promise<DescribedLink> {
  await alterLink(target.client, LINK, action, { quietMs: 0 });
  return until(target, (described) => described.state === 'promoted' && described);
}
