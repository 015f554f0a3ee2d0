import { type ChildProcess, execFile, spawn } from 'node:child_process';
import { once } from 'node:events';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { promisify } from 'node:util';
import { cacheRoot, repositoryRoot } from './paths.ts';

/** Statistics that a load reports four times per second. */
export interface LoadStat {
  readonly sent: number;
  readonly acked: number;
  /** Records that the client failed to deliver. */
  readonly failed: number;
  readonly read: number;
  /** Time since the last acknowledgement, in the partition where it is longest. */
  readonly gapMs: number;
  readonly longestGapMs: number;
  /** At the end: readers of a partition that did not reach the last acknowledged record. */
  readonly behind: number;
  /** Readers that were replaced at their position because their client had deadlocked. */
  readonly renewed?: number;
  /** The last error reported by the client; empty: none. */
  readonly error: string;
}

const nothing: LoadStat = { sent: 0, acked: 0, failed: 0, read: 0, gapMs: 0, longestGapMs: 0, behind: 0, error: '' };

/** The result of `clusterload verify`. Everything from `lost` on must be zero. */
export interface Verdict {
  readonly acknowledged: number;
  readonly givenUp: number;
  readonly present: number;
  readonly read: number;
  readonly lost: number;
  readonly duplicated: number;
  readonly reordered: number;
  readonly missing: number;
  readonly phantom: number;
  readonly vanished: number;
  readonly wentBack: number;
  readonly skipped: number;
  readonly diverged: number;
  readonly examples: readonly string[];
}

/** Returns the violations in a result; empty if there are none. */
export function violations(verdict: Verdict): string[] {
  const names = ['lost', 'duplicated', 'reordered', 'missing', 'phantom', 'vanished', 'wentBack', 'skipped'] as const;
  return [...names, 'diverged' as const].filter((name) => verdict[name] > 0).map((name) => `${verdict[name]} ${name}`);
}

/** The program that generates load and verifies the result. */
export const clusterload = join(cacheRoot, 'bin', 'clusterload');

export interface LoadOptions {
  readonly bootstrap: string;
  readonly topic: string;
  readonly partitions: number;
  /** File that records everything acknowledged and read. */
  readonly history: string;
  readonly replicas?: number;
  readonly create?: boolean;
  /** Records per second and partition; 0: unlimited. */
  readonly rate?: number;
  readonly size?: number;
  readonly records?: number;
  readonly idempotent?: 'half' | 'all' | 'none';
  readonly codec?: 'mixed' | 'none';
  readonly seed?: number;
  /** The client.rack of each reader. */
  readonly racks?: readonly string[];
}

export interface GroupOptions {
  readonly bootstrap: string;
  readonly topic: string;
  readonly partitions: number;
  readonly group: string;
  readonly members: number;
}

/** Number of bytes kept from the end of a client's standard error. */
const keptBytes = 64 * 1024;

/** A client process that produces and reads, and reports statistics. */
export class Load {
  readonly options: LoadOptions;
  stat: LoadStat = nothing;
  readonly #child: ChildProcess;
  readonly #ready: Promise<void>;
  #said = '';

  private constructor(options: LoadOptions, program: string, parameters: readonly string[], folder?: string) {
    this.options = options;
    const child = spawn(program, parameters, {
      stdio: ['pipe', 'pipe', 'pipe'],
      env: { ...process.env, COMPAT_BOOTSTRAP: options.bootstrap },
      ...(folder === undefined ? {} : { cwd: folder }),
    });
    this.#child = child;
    child.stdin!.on('error', () => {});
    child.stderr!.on('data', (chunk: Buffer) => {
      this.#said = (this.#said + chunk.toString()).slice(-keptBytes);
    });
    this.#ready = new Promise((resolve, reject) => {
      child.once('error', reject);
      child.once('close', (code) => reject(new Error(`the load ended with ${code}: ${this.#said}`)));
      createInterface({ input: child.stdout! }).on('line', (line) => {
        const message = JSON.parse(line) as { ready?: true; stat?: LoadStat; finished?: LoadStat };
        if (message.ready) resolve();
        this.stat = message.stat ?? message.finished ?? this.stat;
      });
    });
    // Callers that wait for a load notice if it ends early.
    this.#ready.catch(() => {});
  }

  /** Starts a franz-go load: one producer per partition, and readers by rack. */
  static async franz(options: LoadOptions): Promise<Load> {
    const { topic, partitions, history, racks, create, ...rest } = options;
    const given = { topic, partitions, history, racks: racks?.join(','), ...rest, bootstrap: undefined };
    const flags = Object.entries(given).flatMap(([name, value]) =>
      value === undefined ? [] : [`-${name}`, `${value}`],
    );
    const load = new Load(options, clusterload, ['load', ...flags, ...(create ? ['-create'] : [])]);
    await load.#ready;
    return load;
  }

  /** Starts a librdkafka load: one producer per partition, and one reader. The topic must exist. */
  static async librdkafka(options: LoadOptions): Promise<Load> {
    const { topic, partitions, history, rate = 100, racks = [''] } = options;
    const parameters = ['rdkafka_load.py', topic, `${partitions}`, history, `${rate}`, racks[0] ?? ''];
    const folder = join(repositoryRoot, 'compat', 'clients', 'python');
    const load = new Load(options, join(cacheRoot, 'venv', 'bin', 'python'), parameters, folder);
    await load.#ready;
    return load;
  }

  /** Starts an idempotent producer and a group's consumer of librdkafka, with its defaults. It verifies the result itself. */
  static async numbers(options: Pick<LoadOptions, 'bootstrap' | 'topic' | 'partitions'>): Promise<Load> {
    const folder = join(repositoryRoot, 'compat', 'clients', 'python');
    const python = join(cacheRoot, 'venv', 'bin', 'python');
    const load = new Load({ ...options, history: '' }, python, ['rdkafka_numbers.py', options.topic], folder);
    await load.#ready;
    return load;
  }

  /**
   * Starts a franz-go load that writes to a topic in transactions and copies it in others. It verifies the result itself:
   * `failed` counts broken promises, `read` the copied records, and gaps are those between commits.
   */
  static async transactions(
    options: Pick<LoadOptions, 'bootstrap' | 'topic' | 'partitions' | 'rate' | 'replicas'>,
  ): Promise<Load> {
    const { topic, partitions, rate = 20, replicas = 3 } = options;
    const parameters = ['-topic', topic, '-partitions', partitions, '-rate', rate, '-replicas', replicas].map(String);
    const load = new Load({ ...options, history: '' }, join(cacheRoot, 'bin', 'txload'), parameters);
    await load.#ready;
    return load;
  }

  /**
   * Starts a franz-go load on an existing topic with compaction or retention. It verifies each replica itself, all the
   * time: `failed` counts broken promises, `read` the records compared.
   */
  static async cleanup(
    options: Pick<LoadOptions, 'bootstrap' | 'topic' | 'partitions' | 'seed' | 'rate'>,
    policy: { readonly compacted: boolean; readonly retentionMs: number },
  ): Promise<Load> {
    const { topic, partitions, seed = 1, rate = 20 } = options;
    const flags = { topic, partitions, seed, rate, compacted: policy.compacted, retention: `${policy.retentionMs}ms` };
    const parameters = Object.entries(flags).map(([name, value]) => `-${name}=${value}`);
    const load = new Load({ ...options, history: '' }, join(cacheRoot, 'bin', 'cleanupload'), parameters);
    await load.#ready;
    return load;
  }

  /** Starts a consumer group of librdkafka. `acked` counts the offsets that it committed. */
  static async group(options: GroupOptions): Promise<Load> {
    const { topic, partitions, group, members } = options;
    const parameters = ['rdkafka_group.py', topic, `${partitions}`, group, `${members}`];
    const folder = join(repositoryRoot, 'compat', 'clients', 'python');
    const unread = { bootstrap: options.bootstrap, topic, partitions, history: '' };
    const load = new Load(unread, join(cacheRoot, 'venv', 'bin', 'python'), parameters, folder);
    await load.#ready;
    return load;
  }

  get running(): boolean {
    return this.#child.exitCode === null && this.#child.signalCode === null;
  }

  get pid(): number {
    return this.#child.pid ?? 0;
  }

  /** The end of its output on standard error. */
  get said(): string {
    return this.#said;
  }

  /** Restarts the measurement of the longest gap. */
  resetGaps(): void {
    this.#child.stdin!.write('reset\n');
  }

  /** Tells a cleanup load how far the foremost clock of a node is ahead from now on. Other loads ignore this. */
  noteClock(aheadSeconds: number): void {
    this.#child.stdin!.write(`clock ${aheadSeconds}\n`);
  }

  /** Makes the loads of librdkafka and of transactions tell on standard error what they wait for. */
  explain(): void {
    this.#child.stdin!.write('explain\n');
  }

  /** Ends the writes of a cleanup load, which goes on checking. Other loads ignore this. */
  rest(): void {
    this.#child.stdin!.write('rest\n');
  }

  /** Stops producing and waits until everything is acknowledged. Returns the final statistics. */
  async finish(timeoutMs = 180_000): Promise<LoadStat> {
    if (this.running) this.#child.stdin!.write('finish\n');
    return await this.ended(timeoutMs);
  }

  /** Waits for the load to end by itself, after all requested records were sent. */
  async ended(timeoutMs: number): Promise<LoadStat> {
    if (this.running) await once(this.#child, 'close', { signal: AbortSignal.timeout(timeoutMs) });
    if (this.#child.exitCode !== 0) throw new Error(`the load ended with ${this.#child.exitCode}: ${this.#said}`);
    return this.stat;
  }

  async kill(): Promise<void> {
    if (!this.running) return;
    const ended = once(this.#child, 'close');
    this.#child.kill('SIGKILL');
    await ended;
  }
}

const run = promisify(execFile);

/** Reads a topic to its end from the replica in each rack, and compares it with what was acknowledged and read. */
export async function verify(options: LoadOptions, racks: readonly string[] = []): Promise<Verdict> {
  const { topic, partitions, history, bootstrap } = options;
  const parameters = ['-topic', topic, '-partitions', `${partitions}`, '-history', history, '-racks', racks.join(',')];
  const { stdout } = await run(clusterload, ['verify', ...parameters], {
    env: { ...process.env, COMPAT_BOOTSTRAP: bootstrap },
    timeout: 600_000,
  });
  return JSON.parse(stdout) as Verdict;
}
