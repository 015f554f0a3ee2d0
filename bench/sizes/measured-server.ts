import { readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { Broker } from '../../test/support/system/broker.ts';
import { until } from '../../test/support/system/expect.ts';
import { cpuSeconds, residentMegabytes } from '../../test/support/system/usage.ts';
import { WireClient } from '../../test/support/wire-client.ts';
import type { LoopPauses } from './loop-probe.ts';

/** The cost of some work for the server. */
export interface Cost {
  readonly cpuSeconds: number;
  readonly pauseMs: number;
  readonly wallPauseMs: number;
}

/** A server in its own process, with a probe for its event loop. */
export class MeasuredServer {
  readonly broker: Broker;
  readonly #probeFile: string;
  #probes = 0;

  private constructor(broker: Broker, probeFile: string) {
    this.broker = broker;
    this.#probeFile = probeFile;
  }

  static async start(directory: string, settings: Readonly<Record<string, string>> = {}): Promise<MeasuredServer> {
    const probeFile = join(directory, 'pauses.json');
    const probe = new URL('./loop-probe.ts', import.meta.url).href;
    const environment = { LOOP_PROBE_FILE: probeFile, NODE_OPTIONS: `--import=${probe}`, ...settings };
    const broker = await Broker.start({ kind: 'chronik', directory, environment, startTimeoutMs: 300_000 });
    return new MeasuredServer(broker, probeFile);
  }

  get memoryMegabytes(): { now: number; peak: number } {
    return residentMegabytes(this.broker.pid);
  }

  connect(): Promise<WireClient> {
    return WireClient.connect(this.broker.port);
  }

  async measure(work: () => Promise<void>): Promise<Cost> {
    await this.#pauses();
    const before = cpuSeconds(this.broker.pid);
    await work();
    const used = cpuSeconds(this.broker.pid) - before;
    const { cpuMs, wallMs } = await this.#pauses();
    return { cpuSeconds: used, pauseMs: cpuMs, wallPauseMs: wallMs };
  }

  /** Stops the server in order and starts it with the same data. `startMs`: the time until its first answer. */
  async restart(): Promise<{ stopMs: number; startMs: number }> {
    const began = performance.now();
    const code = await this.broker.stop(300_000);
    if (code !== 0) throw new Error(`the server ended with ${code}:\n${this.broker.logTail()}`);
    const stopMs = performance.now() - began;
    this.#probes = 0;
    rmSync(this.#probeFile, { force: true });
    await this.broker.launch();
    return { stopMs, startMs: this.broker.startMs };
  }

  async #pauses(): Promise<LoopPauses> {
    const expected = ++this.#probes;
    process.kill(this.broker.pid, 'SIGUSR2');
    let pauses: LoopPauses | undefined;
    await until(120_000, 'the event loop answers', () => {
      pauses = readPauses(this.#probeFile);
      return pauses?.count === expected;
    });
    return pauses!;
  }
}

function readPauses(file: string): LoopPauses | undefined {
  try {
    return JSON.parse(readFileSync(file, 'utf8')) as LoopPauses;
  } catch {
    return undefined;
  }
}
