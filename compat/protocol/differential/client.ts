import { SeededRandom } from '../../../sim/world/random.ts';
import type { Api } from '../../../src/protocol/index.ts';
import type { Exchange } from './compare.ts';
import type { Connections, Place, Route, Target } from './connections.ts';
import { NormalForm } from './normal-form.ts';
import type { Role } from './servers.ts';

/**
 * Draws requests and sends them. It runs once for each cluster with the same random numbers, and must work in any state,
 * because shrinking removes the steps before it.
 */
export type Action = (client: Client) => Promise<unknown>;

/** What both clients of a sequence have in common. */
export interface Scope {
  /** Begins all names, so that sequences can share a cluster. */
  readonly prefix: string;
  readonly user: string;
  readonly startMs: number;
  readonly nodes: number;
  /** The groups for requests that any type of group can get. */
  readonly groups: readonly string[];
}

export interface Member {
  readonly memberId: string;
  readonly instanceId: string | null;
  /** The generation, in a classic group. */
  readonly epoch: number;
  readonly formerEpoch: number;
}

/** A topic id that no cluster has. */
const UNKNOWN_ID = 'dW5rbm93bi10b3BpYy1pZA';

/** Returns the accessor of a state that each client has for itself. */
export function perClient<State>(create: () => State): (client: Client) => State {
  const states = new WeakMap<Client, State>();
  return (client) => states.get(client) ?? states.set(client, create()).get(client)!;
}

/** One sequence's view of one cluster. */
export class Client {
  readonly scope: Scope;
  readonly connections: Connections;
  readonly normalForm: NormalForm;
  /** The last id of each topic, also after its deletion. */
  readonly topicIds = new Map<string, string>();
  /** By group and slot, as in `consumer 0`. */
  readonly members = new Map<string, Member>();
  random = new SeededRandom(0);
  #role: Role = 'admin';
  #anyBroker = 1;
  #remarks: string[] = [];
  #notes: { name: string; version: number; request: unknown; answer: unknown }[] = [];

  constructor(scope: Scope, connections: Connections) {
    this.scope = scope;
    this.connections = connections;
    this.normalForm = new NormalForm(scope.prefix, scope.startMs);
  }

  /** Runs one step, and returns what is to be compared. */
  async perform(action: Action, seed: number, role: Role): Promise<Exchange[]> {
    this.random = new SeededRandom(seed);
    this.#role = role;
    this.#anyBroker = this.random.pick(this.connections.brokers);
    this.#remarks = role === 'user' ? ['as user'] : [];
    this.#notes = [];
    await action(this);
    // Only now has the action named the new ids in its answers.
    return this.#notes.map(({ request, answer, ...rest }) => {
      const { normalForm } = this;
      return { ...rest, request: normalForm.of(request), answer: normalForm.of(answer), remarks: this.#remarks };
    });
  }

  /** Sends a request whose answer is compared, or the part of it that `view` returns. */
  async ask<Input, Answer>(
    api: Api<unknown, Input, Answer, never>,
    version: number,
    request: NoInfer<Input>,
    { view, ...route }: Partial<Route> & { readonly view?: (answer: NoInfer<Answer>) => unknown } = {},
  ): Promise<Answer> {
    // Requests that wait at the same time keep the order in which they were sent.
    const note = { name: api.name, version, request, answer: null as unknown };
    this.#notes.push(note);
    const whole = { to: this.#anyBroker, role: this.#role, ...route };
    const answer = await this.connections.send(api, version, request, whole);
    note.answer = view === undefined ? answer : view(answer);
    return answer;
  }

  /** Sends a request to every broker, and compares the union of the items that belong to this sequence. */
  async askAll<Input, Answer>(
    api: Api<unknown, Input, Answer, never>,
    version: number,
    request: NoInfer<Input>,
    itemsOf: (answer: NoInfer<Answer>) => readonly object[],
  ): Promise<void> {
    const items: object[] = [];
    for (const to of this.connections.brokers)
      items.push(...itemsOf(await this.connections.send(api, version, request, { to, role: this.#role })));
    this.#notes.push({ name: api.name, version, request, answer: this.own(items) });
  }

  /** Sends a request in its newest version as the super user. The answer is not compared. */
  quietly<Input, Answer>(
    api: Api<unknown, Input, Answer, never>,
    request: NoInfer<Input>,
    to: Target = 1,
  ): Promise<Answer> {
    return this.connections.send(api, api.maxVersion, request, { to, role: 'admin' });
  }

  /** Adds a value to what is compared. */
  observe(name: string, answer: unknown): void {
    this.#notes.push({ name, version: 0, request: null, answer });
  }

  /** See {@link Exchange.remarks}. */
  remark(text: string): void {
    this.#remarks.push(text);
  }

  name(short: string): string {
    return `${this.scope.prefix}${short}`;
  }

  /** The items that mention a name of this sequence. */
  own<Item>(items: readonly Item[]): Item[] {
    return items.filter((item) => JSON.stringify(item).includes(this.scope.prefix));
  }

  idOf(topic: string): string {
    return this.topicIds.get(topic) ?? UNKNOWN_ID;
  }

  chance(percent: number): boolean {
    return this.random.permille(10 * percent);
  }

  /** Draws `usual`, and one of `others` in one case of twelve. */
  mostly<Value>(usual: Value, ...others: Value[]): Value {
    return this.random.below(12) === 0 ? this.random.pick(others) : usual;
  }

  /** Draws from `min` to `max` different items. */
  some<Item>(items: readonly Item[], min: number, max: number): Item[] {
    return this.random.shuffle(items).slice(0, this.random.between(min, max));
  }

  version(api: Pick<Api, 'minVersion' | 'maxVersion'>, min = api.minVersion, max = api.maxVersion): number {
    return this.chance(30) ? max : this.random.between(min, max);
  }

  /** Draws a topic. Most sequences begin by creating `a`. */
  topic(): string {
    return this.name(this.chance(85) ? 'a' : 'b');
  }

  place(): Place {
    return { topic: this.topic(), partition: this.mostly(this.random.pick([0, 0, 1]), 2, 7) };
  }
}
