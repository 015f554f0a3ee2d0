import { createTopicsApi } from '../../../src/protocol/generated/create-topics.ts';
import { findCoordinatorApi } from '../../../src/protocol/generated/find-coordinator.ts';
import { listOffsetsApi } from '../../../src/protocol/generated/list-offsets.ts';
import { ErrorCode, errorInfo } from '../../../src/protocol/index.ts';
import { until } from '../../../test/support/system/expect.ts';
import { type Place, patiently, TransactionalId } from '../../../test/support/system/transactional-id.ts';
import { Wire } from '../../../test/support/system/wire.ts';

/** Each request of a script with the broker's answer, in order. */
export type Answers = readonly (readonly [step: string, answer: string])[];

/** Sends requests in an order that a test determines, and writes down the answers. */
export type Script = (run: ScriptRun) => Promise<void>;

const LATEST = -1;
/** Longer than a broker needs on a busy machine to create its internal topics. */
const PATIENCE_MS = 60_000;

/** Kafka's name of an error code. */
export function nameOf(errorCode: number): string {
  return errorInfo.get(errorCode)?.name ?? `${errorCode}`;
}

/** What a script uses: connections, names that no other run has, and the list of answers. */
export class ScriptRun {
  readonly answers: [string, string][] = [];
  readonly wire: Wire;
  readonly #address: string;
  readonly #wires: Wire[] = [];
  readonly #unique = Math.random().toString(16).slice(2, 10);

  private constructor(address: string, wire: Wire) {
    this.#address = address;
    this.wire = wire;
    this.#wires.push(wire);
  }

  /** Runs a script against the broker at `address`. A connection that breaks is the last answer. */
  static async of(address: string, script: Script): Promise<Answers> {
    const run = new ScriptRun(address, await Wire.open(address));
    try {
      await script(run);
    } catch (error) {
      run.answers.push(['ended early', (error as Error).message]);
    } finally {
      for (const wire of run.#wires) wire.close();
    }
    return run.answers;
  }

  name(what: string): string {
    return `answers-${what}-${this.#unique}`;
  }

  async connect(): Promise<Wire> {
    const wire = await Wire.open(this.#address);
    this.#wires.push(wire);
    return wire;
  }

  /** Writes down an error code, by its name, or any other value. Returns it. */
  async step<T extends number | string>(what: string, answer: T | Promise<T>): Promise<T> {
    const value = await answer;
    this.answers.push([what, typeof value === 'number' ? nameOf(value) : value]);
    return value;
  }

  /** Writes down the error code of a request that is repeated while the coordinator is busy. */
  patient(what: string, request: () => Promise<number>): Promise<number> {
    return this.step(what, patiently(request));
  }

  /** Creates a topic and waits until it is served. */
  async topic(partitions = 1): Promise<Place> {
    const name = this.name(`topic-${this.#wires.length}-${this.answers.length}`);
    const topics = [{ name, numPartitions: partitions, replicationFactor: 1, assignments: [], configs: [] }];
    await this.wire.call(createTopicsApi, 7, { topics, timeoutMs: 10_000 });
    await until(PATIENCE_MS, `${name} is served`, async () => {
      const asked = Array.from({ length: partitions }, (_, partitionIndex) => ({ partitionIndex, timestamp: LATEST }));
      const answer = await this.wire.call(listOffsetsApi, 7, {
        replicaId: -1,
        isolationLevel: 0,
        topics: [{ name, partitions: asked }],
      });
      return answer.topics[0]!.partitions.every(({ errorCode }) => errorCode === ErrorCode.NONE);
    });
    return { topic: name, partition: 0 };
  }

  /** A transactional id that is initialized and whose coordinator is ready. */
  async id(protocol: 1 | 2, timeoutMs?: number): Promise<TransactionalId> {
    const id = new TransactionalId(this.wire, this.name(`id-${this.answers.length}`), protocol);
    await this.coordinator(id.name, 1);
    await until(PATIENCE_MS, 'the id is initialized', async () => (await id.init(timeoutMs)) === ErrorCode.NONE);
    return id;
  }

  /** Waits until a group (`keyType` 0) or a transactional id (1) has a coordinator. */
  async coordinator(key: string, keyType: number): Promise<void> {
    await until(PATIENCE_MS, `${key} has a coordinator`, async () => {
      const answer = await this.wire.call(findCoordinatorApi, 4, { keyType, coordinatorKeys: [key] });
      return answer.coordinators[0]!.errorCode === ErrorCode.NONE;
    });
  }
}
