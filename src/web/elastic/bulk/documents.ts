import { LongSteps } from '../../../base/index.ts';
import type { SentRecord } from '../../../json-records/index.ts';
import type { RecordInput } from '../../../protocol/index.ts';
import type { WebServices } from '../../api/index.ts';
import { type Delivery, finalRefusal } from '../../ingest/index.ts';
import { SearchError } from '../../search/index.ts';
import { ID_HEADER } from '../../values/index.ts';
import type { Target } from './index-targets.ts';
import { repeatedIds } from './repeated-ids.ts';

/** What becomes of a document: its position in the delivery to its topic, or why it is refused. */
export interface Placed {
  to: Delivery | Error;
  position: number;
  /** Whether the document replaces one with the same id. */
  isUpdate: boolean;
}

interface Waiting {
  readonly placed: Placed;
  readonly record: RecordInput;
  readonly day: string;
  readonly id: string | undefined;
  readonly mustBeNew: boolean;
}

/** The documents of one request. Those from the first with an id on wait, until their topic has said which ids it has. */
export class Documents {
  readonly #services: WebServices;
  readonly #waiting = new Map<Delivery, Waiting[]>();
  readonly #deliveries = new Set<Delivery>();
  readonly #sent = new Map<Delivery | Error, readonly (SentRecord | Error)[] | Error>();

  constructor(services: WebServices) {
    this.#services = services;
  }

  add({ delivery, day, takesIds }: Target, record: RecordInput, given: string | undefined, mustBeNew: boolean): Placed {
    const placed = { to: delivery, position: 0, isUpdate: false };
    const id = takesIds ? given : undefined;
    this.#deliveries.add(delivery);
    if (id === undefined && !this.#waiting.has(delivery)) placed.position = delivery.add(record);
    else this.#waiting.getOrInsertComputed(delivery, () => []).push({ placed, record, day, id, mustBeNew });
    return placed;
  }

  /** Throws if the whole request has to fail. */
  async send(): Promise<void> {
    await Promise.all(
      this.#deliveries.values().map(async (delivery) => {
        await this.#addWaiting(delivery, this.#waiting.get(delivery) ?? []);
        this.#sent.set(delivery, await delivery.send().catch(finalRefusal));
      }),
    );
  }

  /** After `send`: the error of a document's whole topic, if there is one. */
  refusalOf({ to }: Placed): Error | undefined {
    const result = this.#sent.get(to) ?? to;
    return result instanceof Error ? result : undefined;
  }

  outcomeOf(placed: Placed): SentRecord | Error {
    return this.refusalOf(placed) ?? (this.#sent.get(placed.to) as readonly (SentRecord | Error)[])[placed.position]!;
  }

  async #addWaiting(delivery: Delivery, waiting: readonly Waiting[]): Promise<void> {
    if (waiting.length === 0) return;
    const ids = waiting.flatMap(({ day, id, mustBeNew }) => (id === undefined ? [] : { day, id, mustBeNew }));
    const areRepeated = (await repeatedIds(this.#services, delivery.topic, ids)).values();
    const steps = new LongSteps();
    for (const { placed, record, id, mustBeNew } of waiting) {
      placed.isUpdate = id !== undefined && areRepeated.next().value === true;
      const headers = id === undefined ? record.headers : [...record.headers!, { key: ID_HEADER, value: record.key! }];
      if (placed.isUpdate && mustBeNew) placed.to = conflict(id!);
      else placed.position = delivery.add({ ...record, headers });
      if (steps.isOver) await steps.next();
    }
  }
}

/** Repeated requests are common, and a stack for each of their items would cost more than storing them. */
function conflict(id: string): SearchError {
  const { stackTraceLimit } = Error;
  Error.stackTraceLimit = 0;
  const error = new SearchError(
    `[${id}]: version conflict, document already exists`,
    'version_conflict_engine_exception',
    409,
  );
  Error.stackTraceLimit = stackTraceLimit;
  return error;
}
