import type { ApiKey, ErrorCode } from '../../protocol/index.ts';

/** What happens to the requests that match all of the given fields. */
export interface FaultRule {
  /**
   * - `error`: the response has `error` (from the schema registry: `status`), and the work is not done.
   * - `delay`: the request waits for `ms`.
   * - `disconnect`: the connection closes, and the work is not done.
   * - `throttle`: the response has `ms` as its throttle time, and the next request waits as long.
   * - `lose-response`: the work is done, and the connection closes without a response.
   */
  readonly action: 'error' | 'delay' | 'disconnect' | 'throttle' | 'lose-response';
  /** The type of the request. The action `error` needs it. Only rules for `SchemaRegistry` affect the registry. */
  readonly api?: keyof typeof ApiKey | 'SchemaRegistry';
  readonly topic?: string;
  readonly partition?: number;
  readonly group?: string;
  readonly clientId?: string;
  /** The node that gets the request. */
  readonly node?: number;
  readonly error?: Exclude<keyof typeof ErrorCode, 'NONE'>;
  /** For the schema registry: a path that the request begins with, such as `GET /schemas/ids`. `*` is any one part. */
  readonly route?: string;
  readonly subject?: string;
  /** The HTTP status of an error of the schema registry. */
  readonly status?: number;
  readonly ms?: number;
  /** For `error` and `delay`: the work is done first. */
  readonly after?: boolean;
  /** How often the rule fires. Default: until it is removed. */
  readonly times?: number;
  /** How many matching requests pass before it fires. */
  readonly skip?: number;
}

export interface Fault extends FaultRule {
  readonly id: number;
  /** How often the rule has fired. */
  readonly fired: number;
}

export interface GroupWait {
  readonly group: string;
  /** `stable` (the default): all members have their partitions, and a position in each. `no-lag`: all records are committed. */
  readonly until?: 'stable' | 'no-lag' | undefined;
  /** The group must also have exactly this many members. */
  readonly members?: number | undefined;
  /** Default 10,000. */
  readonly timeoutMs?: number | undefined;
}

export interface GroupFacts {
  readonly group: string;
  readonly state: string;
  readonly members: readonly {
    readonly memberId: string;
    readonly clientId: string;
    readonly partitions: readonly { readonly topic: string; readonly partition: number }[];
  }[];
}
