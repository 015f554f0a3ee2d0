import { findCoordinatorApi } from '../../../src/protocol/generated/find-coordinator.ts';
import { metadataApi } from '../../../src/protocol/generated/metadata.ts';
import { saslAuthenticateApi } from '../../../src/protocol/generated/sasl-authenticate.ts';
import { saslHandshakeApi } from '../../../src/protocol/generated/sasl-handshake.ts';
import { type Api, ErrorCode } from '../../../src/protocol/index.ts';
import { expect, pause } from '../../../test/support/system/expect.ts';
import { Wire } from '../../../test/support/system/wire.ts';
import { PASSWORD, type Role, type Servers } from './servers.ts';

export interface Place {
  readonly topic: string;
  readonly partition: number;
}

/** A broker by its id, the leader of a partition, or a coordinator. */
export type Target = number | Place | { readonly group: string } | { readonly transaction: string };

export interface Route {
  readonly to: Target;
  readonly role: Role;
  /** Each client id has its own connections. */
  readonly clientId?: string;
}

/** Errors after which every client finds the broker again and repeats its request. */
const PASSING: ReadonlySet<unknown> = new Set([
  ErrorCode.LEADER_NOT_AVAILABLE,
  ErrorCode.NOT_LEADER_OR_FOLLOWER,
  ErrorCode.OFFSET_NOT_AVAILABLE,
  ErrorCode.COORDINATOR_LOAD_IN_PROGRESS,
  ErrorCode.COORDINATOR_NOT_AVAILABLE,
  ErrorCode.NOT_COORDINATOR,
  ErrorCode.CONCURRENT_TRANSACTIONS,
]);
const PATIENCE_MS = 10_000;

/** Whether a condition comes true within 10 s. */
export async function eventually(condition: () => Promise<boolean>): Promise<boolean> {
  const deadline = performance.now() + PATIENCE_MS;
  for (let delayMs = 2; !(await condition()); delayMs = Math.min(2 * delayMs, 200)) {
    if (performance.now() > deadline) return false;
    await pause(delayMs);
  }
  return true;
}

/** Brings the requests of one sequence to the right broker of one cluster. */
export class Connections {
  readonly #user: string;
  readonly #addresses = { admin: new Map<number, string>(), user: new Map<number, string>() };
  readonly #wires = new Map<string, Wire>();

  private constructor(user: string) {
    this.#user = user;
  }

  static async open(servers: Servers, user: string): Promise<Connections> {
    const connections = new Connections(user);
    for (const role of ['admin', 'user'] as const) {
      const wire = await connections.#wire(servers.addresses[role], role);
      const { brokers } = await wire.call(metadataApi, 12, { topics: [] });
      for (const { nodeId, host, port } of brokers) connections.#addresses[role].set(nodeId, `${host}:${port}`);
    }
    return connections;
  }

  /** Broker ids, with those of further event loops. */
  get brokers(): number[] {
    return [...this.#addresses.admin.keys()].sort((a, b) => a - b);
  }

  /** Repeats the request while the answer has a passing error; if that stays, it is the answer. */
  async send<Input, Answer>(
    api: Api<unknown, Input, Answer, never>,
    version: number,
    request: NoInfer<Input>,
    { to, role, clientId }: Route,
  ): Promise<Answer> {
    let answer: Answer | undefined;
    await eventually(async () => {
      const addresses = this.#addresses[role];
      const address = addresses.get(await this.#find(to)) ?? addresses.get(1)!;
      answer = await (await this.#wire(address, role, clientId)).call(api, version, request);
      return !hasPassingError(answer);
    });
    return answer!;
  }

  close(): void {
    for (const wire of this.#wires.values()) wire.close();
    this.#wires.clear();
  }

  /** -1 if there is no such broker. */
  async #find(target: Target): Promise<number> {
    if (typeof target === 'number') return target;
    const route = { to: 1, role: 'admin' } as const;
    if ('topic' in target) {
      if (this.brokers.length === 1) return 1;
      const { topics } = await this.send(metadataApi, 12, { topics: [{ name: target.topic }] }, route);
      return topics[0]!.partitions.find(({ partitionIndex }) => partitionIndex === target.partition)?.leaderId ?? -1;
    }
    const [keyType, key] = 'group' in target ? [0, target.group] : [1, target.transaction];
    const { coordinators } = await this.send(findCoordinatorApi, 4, { keyType, coordinatorKeys: [key] }, route);
    return coordinators[0]!.nodeId;
  }

  async #wire(address: string, role: Role, clientId = 'differential'): Promise<Wire> {
    const key = `${address} ${clientId}`;
    const known = this.#wires.get(key);
    if (known !== undefined) return known;
    const wire = await Wire.open(address, clientId);
    this.#wires.set(key, wire);
    if (role === 'admin') return wire;
    await wire.call(saslHandshakeApi, 1, { mechanism: 'PLAIN' });
    const login = await wire.call(saslAuthenticateApi, 2, { authBytes: Buffer.from(`\0${this.#user}\0${PASSWORD}`) });
    expect(login.errorCode === ErrorCode.NONE, `${this.#user} cannot log in at ${address}: ${login.errorMessage}`);
    return wire;
  }
}

function hasPassingError(value: unknown): boolean {
  if (typeof value !== 'object' || value === null || Buffer.isBuffer(value)) return false;
  return Object.entries(value).some(([key, each]) =>
    /errorCode$/i.test(key) ? PASSING.has(each) : hasPassingError(each),
  );
}
