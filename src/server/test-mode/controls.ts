import { isObject } from '../../base/index.ts';
import type { ChronikTopic } from '../options.ts';
import type { Route } from './actions.ts';
import { parseWithoutRounding, withRepeatedHeaders, withTopicRecords } from './record-values.ts';
import type { TestMode } from './test-mode.ts';
import type { Fault, FaultRule, GroupFacts, GroupWait } from './types.ts';

type HeaderValue = string | Uint8Array | null;

/** A record as the HTTP API takes it. Keys and values are text, JSON or a Uint8Array, unless they name a format. */
export interface TestRecordInput {
  readonly key?: unknown;
  readonly value?: unknown;
  readonly keyBase64?: string;
  readonly valueBase64?: string;
  /** `schema` for the latest schema of the topic, or a format such as `int64` or `msgpack`. */
  readonly keyFormat?: string;
  readonly valueFormat?: string;
  readonly keySchemaId?: number;
  readonly valueSchemaId?: number;
  /** The message of a Protobuf schema. */
  readonly keyType?: string;
  readonly valueType?: string;
  /** An array repeats the header, as in kafkajs. */
  readonly headers?:
    | Readonly<Record<string, string | null>>
    | Readonly<Record<string, HeaderValue | readonly HeaderValue[] | undefined>>;
  /** Instead of `headers`, for any order of repeated names. */
  readonly headerList?: readonly {
    readonly name: string;
    readonly value?: string | Uint8Array | null;
    readonly valueBase64?: string;
  }[];
  readonly partition?: number;
  readonly timestamp?: number | string;
}

/**
 * A decoded record. Bytes of the format `binary` are in Base64. An integer that a number would round is a bigint; any
 * other such number is an object whose `toString()` has all digits.
 */
export interface TestRecord<Value = unknown> {
  readonly topic: string;
  readonly partition: number;
  readonly offset: number;
  readonly timestamp: number;
  readonly key: unknown;
  readonly value: Value;
  readonly keyFormat: string;
  readonly valueFormat: string;
  readonly headers: Readonly<Record<string, string | null>>;
  /** Only if `headers` loses something: a repeated name, the order, or bytes that are not UTF-8. */
  readonly headerList?: readonly {
    readonly name: string;
    readonly value: string | null;
    readonly valueBase64?: string;
  }[];
}

export interface ReadOptions {
  /** Waits until there are at least this many records. */
  readonly count?: number;
  /** Default 10,000. */
  readonly timeoutMs?: number;
  readonly partition?: number;
  /** Default `read_committed`. */
  readonly isolation?: 'read_committed' | 'read_uncommitted';
  /** Default: detected. */
  readonly keyFormat?: string;
  readonly valueFormat?: string;
}

export interface ResetOptions {
  /** Topics to create besides those of the seed. The next reset deletes them. */
  readonly topics?: readonly (
    | string
    | (ChronikTopic & { readonly replicationFactor?: number; readonly records?: readonly TestRecordInput[] })
  )[];
}

export interface LeaderMove {
  readonly from: number;
  readonly node: number;
}

/** What a test can do to a server or cluster. `node` may be left out if there is only one. */
export interface TestControls {
  addFault(rule: FaultRule): Promise<Fault>;
  /** All rules, with how often they have fired. */
  faults(): Promise<Fault[]>;
  /** Removes one rule, or all. */
  removeFaults(id?: number): Promise<void>;

  /** Breaks all connections of a node, without handing over its partitions. */
  killNode(node?: number): Promise<void>;
  /** Stops a node. It first hands over its partitions, unless `controlled.shutdown.enable` is off. */
  stopNode(node?: number): Promise<void>;
  /** Starts a stopped node again, with the same address and its data. */
  startNode(node?: number): Promise<void>;
  /** Kills and starts a node. */
  restartNode(node?: number): Promise<void>;
  /** Cuts a node off from the other nodes. Clients still reach it. */
  isolateNode(node: number): Promise<void>;
  reconnectNode(node: number): Promise<void>;

  /** Default: partition 0, to any other node. */
  moveLeader(move: {
    readonly topic: string;
    readonly partition?: number;
    readonly node?: number;
  }): Promise<LeaderMove>;
  moveCoordinator(
    move: ({ readonly group: string } | { readonly transactionalId: string }) & { readonly node?: number },
  ): Promise<LeaderMove>;
  rebalance(group: string): Promise<void>;
  /** Aborts the open transaction, and fences the producer as a newer instance would. */
  fenceProducer(transactionalId: string): Promise<void>;
  /** Runs retention and compaction now, on all records that are written so far. */
  cleanLogs(): Promise<void>;
  /** Ends now what would time out or expire within `ms`, except the sessions of consumers. */
  advanceTime(ms: number): Promise<void>;

  /**
   * Returns to the seeded state, with all nodes running and without faults. A warning of the process names each client
   * that may carry something into the next test.
   */
  reset(options: ResetOptions): Promise<void>;
  reset(): Promise<void>;
  produce(topic: string, records: readonly TestRecordInput[]): Promise<{ partition: number; offset: number }[]>;
  /** All records of a topic, ordered by partition and offset. A number stands for `{ count }`. */
  records<Value = unknown>(topic: string, options?: ReadOptions | number): Promise<TestRecord<Value>[]>;
  waitForGroup(group: string, options?: Omit<GroupWait, 'group'>): Promise<GroupFacts>;
}

/** Calls the actions without HTTP, which a test may have mocked. */
export function controlsOf(mode: TestMode): TestControls {
  const call = async (route: Route, fields: unknown = {}) => JSON.parse(await mode.call(route, fields));
  const act = async (route: Route, fields?: unknown): Promise<void> => void (await call(route, fields));
  const onNode = (route: Route) => async (node?: number) => {
    const { ids } = mode.nodes;
    if (node !== undefined && !ids.includes(node))
      throw new RangeError(`there is no node ${node}: ids are from ${ids[0]} to ${ids.at(-1)}`);
    await act(route, { node });
  };
  return {
    addFault: (rule) => call('POST faults', rule),
    faults: async () => (await call('GET faults')).faults,
    removeFaults: (id) => act('DELETE faults', { id }),
    killNode: onNode('POST kill-node'),
    stopNode: onNode('POST stop-node'),
    startNode: onNode('POST start-node'),
    restartNode: onNode('POST restart-node'),
    isolateNode: onNode('POST isolate-node'),
    reconnectNode: onNode('POST reconnect-node'),
    moveLeader: (move) => call('POST move-leader', move),
    moveCoordinator: (move) => call('POST move-coordinator', move),
    rebalance: (group) => act('POST rebalance', { group }),
    fenceProducer: (transactionalId) => act('POST fence-producer', { transactionalId }),
    cleanLogs: () => act('POST clean-logs'),
    advanceTime: async (ms, ...surplus: unknown[]) => {
      if (surplus.some((each) => each !== undefined))
        throw new TypeError('advanceTime takes only one argument, the milliseconds, as in advanceTime(60_000)');
      await act('POST advance-time', { ms });
    },
    // The default keeps the function's length at 0: Jest and Mocha would wait for a hook with a parameter to call it.
    reset: async (options: unknown = {}) => {
      const { warnings = [] } = await call('POST reset', isTestContext(options) ? {} : withTopicRecords(options));
      for (const warning of warnings) process.emitWarning(warning, 'ChronikWarning');
    },
    produce: async (topic, records) =>
      (await call('POST records', { topic, records: withRepeatedHeaders(records) })).offsets,
    records: async (topic, ...rest) => {
      const options = unlessIndex(rest);
      const fields = typeof options === 'number' ? { count: options } : optionsOf('records', options, '{ count: 3 }');
      const { records } = await parseWithoutRounding(await mode.call('GET records', { ...fields, topic }));
      return records.map((record: TestRecord) => ({ ...record, timestamp: Number(record.timestamp) }));
    },
    waitForGroup: async (group, ...rest) =>
      call('POST wait-for-group', { ...optionsOf('waitForGroup', unlessIndex(rest), '{ members: 2 }'), group }),
  };
}

/** `topics.map(kafka.records)` passes an index and the array. The index is neither a count nor options. */
function unlessIndex([options, array]: readonly unknown[]): unknown {
  return typeof options === 'number' && Array.isArray(array) ? undefined : options;
}

/** Spreading anything but an object would silently give no options. */
function optionsOf(method: string, options: unknown, example: string): object {
  const given = options ?? {};
  if (isObject(given)) return given;
  throw new TypeError(`the options of ${method} must be an object, such as ${example}`);
}

/** What `beforeEach(kafka.reset)` passes: a function in Vitest, and an instance of a class in node:test. */
function isTestContext(value: unknown): boolean {
  if (!isObject(value)) return typeof value === 'function';
  // Not compared with Object.prototype, because Jest has other globals than the server.
  const prototype = Object.getPrototypeOf(value);
  return prototype !== null && Object.getPrototypeOf(prototype) !== null;
}
