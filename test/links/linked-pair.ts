import assert from 'node:assert/strict';
import type { TestContext } from 'node:test';
import {
  BrokerConnection,
  commitOffsets,
  committedOffsets,
  createTopics,
  describeLinks,
  KafkaClient,
  sendRecords,
} from '../../src/client/index.ts';
import { Chronik, type ChronikOptions } from '../../src/server/index.ts';
import { eventually } from '../support/patience.ts';
import { type Outcome, runInProcess, type Surroundings } from '../support/run-command.ts';

export const QUICK = {
  'link.sync.interval.ms': 50,
  'group.initial.rebalance.delay.ms': 0,
  'offsets.topic.num.partitions': 3,
};

/** One side of a link, as its users see it. */
export class Side {
  readonly bootstrap: string;
  readonly client: KafkaClient;

  constructor(bootstrap: string) {
    this.bootstrap = bootstrap;
    this.client = new KafkaClient(
      bootstrap.split(',').map((each) => ({ host: '127.0.0.1', port: Number(each.split(':')[1]) })),
    );
  }

  run(line: string, surroundings: Surroundings = {}): Promise<Outcome> {
    return runInProcess([...line.split(' '), '--bootstrap', this.bootstrap], surroundings);
  }

  async done(line: string): Promise<Outcome> {
    const outcome = await this.run(line);
    assert.equal(outcome.code, 0, `${line}: ${outcome.stdout}${outcome.stderr}`);
    return outcome;
  }

  /** With `count` records in partition 0. */
  async topic(name: string, count = 0, settings: Readonly<Record<string, string>> = {}): Promise<void> {
    await createTopics(this.client, [
      { name, partitions: 1, replicationFactor: -1, settings: Object.entries(settings) },
    ]);
    await this.send(name, count);
  }

  async send(topic: string, count: number): Promise<void> {
    const records = Array.from({ length: count }, (_, at) => ({
      key: Buffer.from(`${at}`),
      value: Buffer.from('v'),
      timestamp: Date.now(),
    }));
    await sendRecords(this.client, { topic, partition: 0 }, records);
  }

  commit(group: string, topic: string, after: number): Promise<void> {
    return commitOffsets(this.client, group, topic, [{ partition: 0, after }]);
  }

  async offset(group: string): Promise<number | undefined> {
    return (await committedOffsets(this.client, group))[0]?.committed;
  }

  async reaches(group: string, offset: number): Promise<void> {
    await eventually(async () => (await this.offset(group)) === offset, `offset ${offset} of ${group}`);
  }

  async recordsMove(group: string): Promise<void> {
    const moves = async () => (await describeLinks(this.client, null)).flatMap((link) => link.moves);
    await eventually(async () => (await moves()).some((move) => move.group === group), `the move of ${group}`);
  }

  /** Waits until a link has a problem that matches, as `kind subject: message`. */
  async reports(pattern: RegExp): Promise<void> {
    await eventually(async () => (await this.problems()).some((each) => pattern.test(each)), `the problem ${pattern}`);
  }

  async problems(): Promise<string[]> {
    const links = await describeLinks(this.client, null, false);
    return links.flatMap(({ problems }) =>
      problems.map(({ kind, subject, message }) => `${kind} ${subject}: ${message}`),
    );
  }

  async caughtUp(link: string, endOffset: number): Promise<void> {
    await eventually(async () => {
      const [described] = await describeLinks(this.client, [link]);
      return described!.topics[0]?.partitions[0]?.endOffset === endOffset;
    }, `offset ${endOffset} in the copy`);
  }
}

type Change = (api: string, request: unknown, response: unknown) => void;

/** Changes the responses of the source to all clients in this process. */
export function changeResponses(t: TestContext, source: Side, change: Change): void {
  const { ask } = BrokerConnection.prototype;
  const changed = async function (this: BrokerConnection, ...[api, request, version]: Parameters<typeof ask>) {
    const response = await ask.call(this, api, request, version);
    if (this.address === source.bootstrap) change(api.name, request, response);
    return response;
  };
  t.mock.method(BrokerConnection.prototype, 'ask', changed as typeof ask);
}

/** Two servers in this process. */
export async function linkedPair(sourceOptions: ChronikOptions = {}, hereOptions: ChronikOptions = {}) {
  const start = (options: ChronikOptions) => Chronik.start({ ...options, settings: { ...QUICK, ...options.settings } });
  const [sourceServer, hereServer] = await Promise.all([start(sourceOptions), start(hereOptions)]);
  const [source, here] = [new Side(sourceServer.bootstrapServers), new Side(hereServer.bootstrapServers)];
  return {
    source,
    here,
    sourceServer,
    hereServer,
    create: (more = '--topics *') => here.done(`link create move --from ${source.bootstrap} ${more}`),
    async [Symbol.asyncDispose]() {
      for (const { client } of [source, here]) client.close();
      await Promise.all([sourceServer.stop(), hereServer.stop()]);
    },
  };
}
