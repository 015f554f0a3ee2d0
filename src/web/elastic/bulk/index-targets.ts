import type { FastifyReply } from 'fastify';
import { HttpError } from '../../../base/index.ts';
import type { KafkaError } from '../../../client/index.ts';
import type { RecordInput } from '../../../protocol/index.ts';
import { Delivery, finalRefusal } from '../../ingest/index.ts';
import { dailyName, existingNames, SearchError, topicTypes, typeOf } from '../../search/index.ts';
import { DOCUMENT_HEADER, dateOf, epochTime } from '../../values/index.ts';
import { invalidIndexName } from '../refused-routes.ts';

/** Index names in one request. Each costs a look-up, and may create a topic. */
const NAMES_MAX = 1_000;

/** Where the documents for an index name go. */
export interface Target {
  readonly delivery: Delivery;
  readonly headers: RecordInput['headers'];
  /** The date in the index name, or empty. */
  readonly day: string;
  /** False if the topic has `document.ids=false`, so that an id is only a key. */
  readonly takesIds: boolean;
  /** The timestamp of a record whose document has this `@timestamp`. */
  timeOf(given: unknown): number;
}

/** Finds the topics for the index names of one request. */
export class IndexTargets {
  readonly #reply: FastifyReply;
  readonly #byName = new Map<string, Target | Error>();
  readonly #byTopic = new Map<string, Delivery | KafkaError>();

  constructor(reply: FastifyReply) {
    this.#reply = reply;
  }

  /** The result of an earlier `open`. */
  known(name: string, mustExist: boolean): Target | Error | undefined {
    return this.#byName.get(keyOf(name, mustExist));
  }

  /** Returns the error if no document can be stored under this name. Throws if the whole request has to fail. */
  async open(name: string, mustExist = false): Promise<Target | Error> {
    if (this.#byName.size >= NAMES_MAX) throw new HttpError(413, `a request may name ${NAMES_MAX} indices`);
    const target = nameProblem(name) ?? (await this.#find(name, mustExist));
    this.#byName.set(keyOf(name, mustExist), target);
    return target;
  }

  async #find(name: string, mustExist: boolean): Promise<Target | Error> {
    const { topic, day, exists } = await topicOfIndex(this.#reply, name, mustExist);
    if (mustExist && !exists)
      return new SearchError(
        `no such index [${name}], and [require_alias] forbids to create it`,
        'index_not_found_exception',
        404,
      );
    // Most requests have one topic. A record needs a little more than its two lines.
    const expectedBytes = this.#byTopic.size === 0 ? 1.1 * (this.#reply.request.body as Buffer).length : 0;
    const delivery =
      this.#byTopic.get(topic) ?? (await Delivery.open(this.#reply, topic, expectedBytes).catch(finalRefusal));
    this.#byTopic.set(topic, delivery);
    if (delivery instanceof Error) return delivery;
    const { host } = this.#reply.request.services;
    const [types, ids] = await Promise.all([topicTypes(host, topic, 'logs'), host.ownNode.ask('documentIds', topic)]);
    const type = typeOf(types, '@timestamp');
    const unit = type?.kind === 'time' ? type.unit : 'ms';
    const timeOf = (given: unknown): number => {
      const ms = (typeof given === 'string' ? dateOf(given) : undefined) ?? epochTime(given, unit)?.ms;
      return delivery.times.timestampOf(ms);
    };
    return {
      delivery,
      headers: [{ key: DOCUMENT_HEADER, value: Buffer.from(day) }],
      day,
      takesIds: ids !== false,
      timeOf,
    };
  }
}

async function topicOfIndex({ request }: FastifyReply, name: string, mustExist: boolean) {
  const daily = dailyName(name);
  const existing = await existingNames(request.services.kafka, daily === undefined && !mustExist ? [] : [name]).catch(
    (error) => {
      throw finalRefusal(error);
    },
  );
  const exists = existing.has(name);
  return { ...(daily === undefined || exists ? { topic: name, day: '' } : daily), exists };
}

function keyOf(name: string, mustExist: boolean): string {
  return mustExist ? `\0${name}` : name;
}

export function nameProblem(name: string): SearchError | undefined {
  if (name === '')
    return new SearchError('the index is missing: name it in the address or in [_index]', 'illegal_argument_exception');
  if (name !== '_all' && /^[\w.-]{1,249}$/.test(name)) return undefined;
  const rule = "a document needs the name of one topic, with up to 249 letters, digits, '.', '_' and '-'";
  return invalidIndexName(name.slice(0, 300), rule);
}
