import { setMaxListeners } from 'node:events';
import { setTimeout as sleep } from 'node:timers/promises';
import type { RequestContext } from '../../api/index.ts';
import { HttpError } from '../../base/index.ts';
import type { MetadataView } from '../../metadata/index.ts';
import { ErrorCode } from '../../protocol/index.ts';
import { changedContext, type Handler, respondWithError } from './injected-error.ts';
import { matchesRegistry, type RegistryRequest } from './registry-faults.ts';
import {
  GROUP_APIS,
  groupsOf,
  type Message,
  namesTopic,
  ShareSessions,
  TOPIC_APIS,
  type TopicTest,
  WEB_CLIENT,
} from './request-subjects.ts';
import type { Fault, FaultRule } from './types.ts';

const RULES_MAX = 1_000;

interface Entry {
  readonly id: number;
  readonly rule: FaultRule;
  matched: number;
  fired: number;
  /** Ends the delays of the rule. */
  readonly removal: AbortController;
}

export interface RegistryFault {
  readonly rule: FaultRule;
  /** Resolves after the rule's `ms`, or when it is removed. */
  pause(): Promise<void>;
}

/** One request on one node. */
interface Call {
  readonly handler: Handler;
  readonly context: RequestContext;
  readonly request: Message;
  /** The request with the partitions of its session. */
  readonly subjects: Message;
  readonly nodeId: number;
  readonly metadata: () => MetadataView;
}

/** The fault rules of all nodes. The oldest rule that matches a request decides what happens to it. */
export class Faults {
  readonly #entries = new Map<number, Entry>();
  readonly #shareSessions = new ShareSessions();
  /** The end of the throttle time of a connection. */
  readonly #pauses = new WeakMap<object, Promise<void>>();
  readonly #onDisconnect: (context: RequestContext) => void;
  #nextId = 1;

  /** `onDisconnect` is called before a rule closes a connection. */
  constructor(onDisconnect: (context: RequestContext) => void) {
    this.#onDisconnect = onDisconnect;
  }

  add(rule: FaultRule): Fault {
    if (this.#entries.size >= RULES_MAX) throw new HttpError(409, `there are ${RULES_MAX} rules: remove some first`);
    const entry = { id: this.#nextId++, rule, matched: 0, fired: 0, removal: new AbortController() };
    setMaxListeners(0, entry.removal.signal);
    this.#entries.set(entry.id, entry);
    return shown(entry);
  }

  list(): Fault[] {
    return [...this.#entries.values()].map(shown);
  }

  /** Removes one rule, or all. The requests that they delay continue. */
  remove(id?: number): void {
    if (id !== undefined && !this.#entries.has(id)) throw new HttpError(404, `there is no fault rule ${id}`);
    for (const each of id === undefined ? [...this.#entries.keys()] : [id]) {
      this.#entries.get(each)!.removal.abort();
      this.#entries.delete(each);
    }
  }

  /** The rule that fires for a request to the schema registry, if any. */
  fireForRegistry(request: RegistryRequest): RegistryFault | undefined {
    const entry = this.#fire((rule) => matchesRegistry(rule, request), 0);
    return entry && { rule: entry.rule, pause: () => pauseOf(entry) };
  }

  wrap(handler: Handler, nodeId: number, metadata: () => MetadataView): Handler {
    const isShareFetch = handler.api.name === 'ShareFetch';
    return {
      ...handler,
      handle: (context, request) => {
        const subjects = isShareFetch ? this.#shareSessions.complete(context.connection!, request) : request;
        const call = { handler, context, request, subjects, nodeId, metadata };
        const pause = this.#pauses.get(context.connection!);
        return pause === undefined ? this.#handle(call) : pause.then(() => this.#handle(call));
      },
    };
  }

  #handle(call: Call): unknown {
    const { handler, context, request } = call;
    const isMatch = (rule: FaultRule): boolean => matches(rule, call);
    const entry = this.#fire(isMatch, 0);
    if (entry !== undefined) return this.#inject(entry, call);
    const response = handler.handle(context, request);
    if (handler.api.name !== 'Fetch' || !(response instanceof Promise)) return response;
    // A rule that was added while the request waited for records must keep them from the consumer too.
    const firstNew = this.#nextId;
    return response.then((result) => {
      const late = this.#fire(isMatch, firstNew);
      return late === undefined ? result : this.#inject(late, { ...call, request: { ...request, maxWaitMs: 0 } });
    });
  }

  #fire(isMatch: (rule: FaultRule) => boolean, firstId: number): Entry | undefined {
    for (const entry of this.#entries.values()) {
      const { times = Number.POSITIVE_INFINITY, skip = 0 } = entry.rule;
      if (entry.id < firstId || entry.fired >= times || !isMatch(entry.rule) || entry.matched++ < skip) continue;
      entry.fired++;
      return entry;
    }
    return undefined;
  }

  async #inject(entry: Entry, { handler, context, request, metadata }: Call): Promise<unknown> {
    const { rule } = entry;
    // Later requests of the connection wait, so that a fault does not change their order.
    const work = (): unknown => handler.handle(changedContext(context), request);
    switch (rule.action) {
      case 'error': {
        const error = { errorCode: ErrorCode[rule.error!], test: topicTest(rule), isAfter: rule.after === true };
        return respondWithError(handler, context, request, error, metadata());
      }
      case 'delay': {
        const early = rule.after ? await work() : undefined;
        await pauseOf(entry);
        return rule.after ? early : work();
      }
      case 'throttle': {
        const response = (await work()) as object | undefined;
        // As with a quota, the response leaves at once, and the next request waits (KIP-219).
        const connection = context.connection!;
        this.#pauses.set(
          connection,
          pauseOf(entry).then(() => void this.#pauses.delete(connection)),
        );
        return response && { ...response, throttleTimeMs: rule.ms };
      }
      case 'lose-response':
        await work();
        break;
      case 'disconnect':
        break;
    }
    this.#onDisconnect(context);
    context.disconnect?.();
    return undefined;
  }
}

function pauseOf({ rule, removal }: Entry): Promise<void> {
  return sleep(rule.ms, undefined, { signal: removal.signal }).catch(() => {});
}

function shown({ id, rule, fired }: Entry): Fault {
  return { id, ...rule, fired };
}

function topicTest({ topic, partition }: FaultRule): TopicTest | undefined {
  if (topic === undefined && partition === undefined) return undefined;
  return (name, index) => name === (topic ?? name) && index === (partition ?? index);
}

function matches(rule: FaultRule, { handler, context, subjects, nodeId, metadata }: Call): boolean {
  const { name } = handler.api;
  const { api = name, node = nodeId, clientId, group } = rule;
  if (api !== name || node !== nodeId) return false;
  if (clientId === undefined ? WEB_CLIENT.test(context.clientId) : clientId !== context.clientId) return false;
  if (group !== undefined && !(GROUP_APIS.includes(name) && groupsOf(subjects).includes(group))) return false;
  // The errors of Metadata belong to the topics that the request names.
  const test = topicTest(rule) ?? (rule.action === 'error' && name === 'Metadata' ? () => true : undefined);
  return test === undefined || (TOPIC_APIS.includes(name) && namesTopic(subjects, test, metadata()));
}
