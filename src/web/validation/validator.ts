import { setTimeout as sleep } from 'node:timers/promises';
import type { AcceptedMark, RecordSide, SchemaAnswer, SchemaQuestion, SchemaRule } from '../../api/index.ts';
import { LongSteps } from '../../base/index.ts';
import { type SchemaMark, strictMark } from '../../decoding/index.ts';
import { RecordsError } from '../../protocol/index.ts';
import type { SchemaState, SchemaStore } from '../registry/index.ts';
import { recordSides, type SideBytes } from './records.ts';
import { checksOf, type Membership, membership, type Place } from './subjects.ts';
import { Turns } from './turns.ts';

const SIDES: readonly RecordSide[] = ['key', 'value'];
/** The other requests of the producer's connection wait meanwhile. */
const READ_MS_MAX = 3_000;
/** Of one batch; the check ends there. */
const FAULTS_MAX = 100;
const FAULT_CHARACTERS_MAX = 500;
/** Marks that are remembered of one batch. Others are checked each time. */
const MARKS_MAX = 1_000;
const MARK_BYTES_MAX = 64;
/** Time spent on one batch, without waiting for others. */
const BATCH_MS_MAX = 10_000;
/** A new leader of the schemas' topic needs a moment until it knows that the last change is committed. */
const SECOND_LOOK_MS = 100;

/** Checks record batches against the registry. */
export class Validator {
  readonly #store: SchemaStore;
  /** Separate, because payloads can take seconds. */
  readonly #idChecks = new Turns();
  readonly #payloadChecks = new Turns();
  #isLoaded = false;

  constructor(store: SchemaStore) {
    this.#store = store;
  }

  /** Rejects if the schemas cannot be read. */
  async check(question: SchemaQuestion): Promise<SchemaAnswer> {
    // `recent` does not wait long, and half of the topic may still have a schema that was deleted.
    let check = await this.#run(await (this.#isLoaded ? this.#store.recent() : this.#read()), question);
    for (const pauseMs of [0, SECOND_LOOK_MS]) {
      if (!check.missesSchema) break;
      if (pauseMs > 0) await sleep(pauseMs);
      const state = await this.#read();
      // Decoding the payloads again is worthwhile only if all schemas are there now.
      check = await this.#run(state, withoutPayloads(question));
      if (!check.missesSchema && hasPayloads(question)) check = await this.#run(state, question);
    }
    return { faults: check.faults, accepted: check.accepted, batchFault: check.batchFault };
  }

  #run(state: SchemaState, question: SchemaQuestion): Promise<BatchCheck> {
    const turns = hasPayloads(question) ? this.#payloadChecks : this.#idChecks;
    return turns.run(question.topic, () => new BatchCheck(this.#store, state, question).run());
  }

  #read(): Promise<SchemaState> {
    const { promise, resolve, reject } = Promise.withResolvers<SchemaState>();
    const late = setTimeout(
      () => reject(new Error(`the topic of the schemas was not read within ${READ_MS_MAX} ms`)),
      READ_MS_MAX,
    );
    this.#store.read().then((state) => {
      this.#isLoaded = true;
      resolve(state);
    }, reject);
    return promise.finally(() => clearTimeout(late));
  }
}

function hasPayloads({ rules }: SchemaQuestion): boolean {
  return SIDES.some((side) => rules[side]?.checksPayload === true);
}

function withoutPayloads(question: SchemaQuestion): SchemaQuestion {
  const idsOf = (rule: SchemaRule | undefined): SchemaRule | undefined => rule && { ...rule, checksPayload: false };
  return { ...question, rules: { key: idsOf(question.rules.key), value: idsOf(question.rules.value) } };
}

/** One pass over a batch. */
class BatchCheck {
  readonly faults: SchemaAnswer['faults'][number][] = [];
  readonly accepted: AcceptedMark[] = [];
  batchFault: string | undefined;
  /** A fault that a registration may have mended already. */
  missesSchema = false;
  readonly #store: SchemaStore;
  readonly #state: SchemaState;
  readonly #batch: Buffer;
  readonly #places: readonly Place[];
  /** By side and id, for the bytes in `marked`. */
  readonly #seen = new Map<string, { readonly marked: Buffer; readonly found: Membership }[]>();

  constructor(store: SchemaStore, state: SchemaState, { topic, rules, batch }: SchemaQuestion) {
    this.#store = store;
    this.#state = state;
    this.#batch = Buffer.from(batch.buffer, batch.byteOffset, batch.length);
    this.#places = SIDES.flatMap((side) => (rules[side] === undefined ? [] : [{ topic, side, rule: rules[side] }]));
  }

  async run(): Promise<this> {
    let batchIndex = 0;
    let spentMs = 0;
    const steps = new LongSteps();
    try {
      for (const record of recordSides(this.#batch)) {
        if (spentMs > BATCH_MS_MAX) {
          this.batchFault = `checking it takes longer than ${BATCH_MS_MAX} ms; send smaller batches`;
          return this;
        }
        const message = await this.#faultOf(record);
        if (message !== undefined && this.faults.push({ batchIndex, message }) === FAULTS_MAX) return this;
        batchIndex++;
        if (!steps.isOver) continue;
        spentMs += steps.usedMs;
        await steps.next();
      }
    } catch (error) {
      if (!(error instanceof RecordsError)) throw error;
      this.faults.splice(0, Number.POSITIVE_INFINITY, { batchIndex: 0, message: error.message });
    }
    return this;
  }

  async #faultOf(record: Readonly<Record<RecordSide, SideBytes>>): Promise<string | undefined> {
    for (const place of this.#places) {
      const { bytes, header } = record[place.side];
      if (bytes === null) continue;
      const fault = await this.#faultIn(place, bytes, header ?? undefined);
      if (fault !== undefined) return `its ${place.side} ${fault}`.slice(0, FAULT_CHARACTERS_MAX);
    }
    return undefined;
  }

  async #faultIn(place: Place, bytes: Buffer, header: Buffer | undefined): Promise<string | undefined> {
    const mark = strictMark(bytes, header);
    if (mark === undefined) {
      return header === undefined
        ? 'does not begin with a schema id; write it with a serializer that uses the schema registry'
        : 'has a schema header that holds neither an id nor a GUID';
    }
    try {
      const found = await this.#membership(place, mark, header ?? bytes, header !== undefined);
      if ('fault' in found) {
        this.missesSchema = true;
        return found.fault;
      }
      if (place.rule.checksPayload) (await checksOf(found.schema)).verify(mark);
      return undefined;
    } catch (error) {
      return `does not fit schema ${mark.schema}: ${(error as Error).message}`;
    }
  }

  /** `marked` begins with the mark. */
  async #membership(place: Place, mark: SchemaMark, marked: Buffer, isHeader: boolean): Promise<Membership> {
    const key = `${place.side} ${isHeader} ${mark.schema}`;
    const seen = this.#seen.get(key) ?? [];
    const known = seen.find((each) => each.marked.equals(isHeader ? marked : marked.subarray(0, each.marked.length)));
    if (known !== undefined) return known.found;
    const found = await membership(this.#store, this.#state, place, mark);
    if ('fault' in found) return found;
    const length = isHeader ? marked.length : marked.length - mark.payload.length + found.indexBytes;
    if (this.accepted.length < MARKS_MAX && length <= MARK_BYTES_MAX) {
      this.#seen.set(key, [...seen, { marked: marked.subarray(0, length), found }]);
      this.accepted.push({ side: place.side, isHeader, bytes: new Uint8Array(marked.subarray(0, length)) });
    }
    return found;
  }
}
