import { Broker } from '../../../test/support/system/broker.ts';
import { expect } from '../../../test/support/system/expect.ts';
import { WireClient } from '../../../test/support/wire-client.ts';
import { probed } from '../../counts/counters.ts';
import type { Run } from './dimension.ts';
import type { Counts } from './probe.ts';

type Environment = Readonly<Record<string, string>>;

/** Small enough to be full at the smaller size, so that only what has no limit grows. */
const SMALL_BUFFERS = { CHRONIK_MEMORY_TAIL_BYTES: `${4 << 20}`, CHRONIK_WAL_BYTES: `${16 << 20}` };

export function probeEnvironment(directory: string): Environment {
  return { COUNTS_FOLDER: directory, NODE_OPTIONS: `--expose-gc --import=${new URL('./probe.ts', import.meta.url)}` };
}

/** A server in its own process, with a probe for its files and memory, and a connection to it. */
export class CountedServer {
  client: WireClient;
  readonly #broker: Broker;
  readonly #directory: string;

  private constructor(broker: Broker, client: WireClient, directory: string) {
    this.client = client;
    this.#broker = broker;
    this.#directory = directory;
  }

  static async start({ directory, atEnd }: Run, settings: Environment = {}): Promise<CountedServer> {
    const environment = { ...probeEnvironment(directory), ...SMALL_BUFFERS, ...settings };
    const broker = await Broker.start({ kind: 'chronik', directory, environment });
    atEnd(() => broker.kill());
    return new CountedServer(broker, await WireClient.connect(broker.port), directory);
  }

  async counts(): Promise<Counts> {
    return (await probed(this.#broker.pid, this.#directory)) as Counts;
  }

  async during(count: keyof Counts, work: () => Promise<unknown>): Promise<number> {
    const before = await this.counts();
    await work();
    return (await this.counts())[count] - before[count];
  }

  async restart(): Promise<void> {
    this.client.close();
    const code = await this.#broker.stop();
    expect(code === 0, `the server ended with ${code}:\n${this.#broker.logTail()}`);
    await this.#broker.launch();
    this.client = await WireClient.connect(this.#broker.port);
  }
}
