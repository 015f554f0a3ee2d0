import { assert } from '../../src/base/index.ts';
import { type ObjectStore, ObjectStoreError } from '../../src/object-store/index.ts';
import type { Trace } from '../run/trace.ts';
import type { Machine } from '../world/machine.ts';
import type { SeededRandom } from '../world/random.ts';
import type { Scheduler, TimeUs } from '../world/scheduler.ts';
import type { Bucket, ListedObject } from './bucket.ts';
import type { StoreOutage, StoreQuality } from './store-quality.ts';

/** A client gives up a request after this time. */
const TIMEOUT_US = 1_000_000;
/** Objects in one answer to a listing; few, so that objects change between two pages. */
const PAGE = 10;

type Reason = ObjectStoreError['reason'];

/** What happens to a request: when it takes effect, if at all, and when its client hears of it. */
interface Fate {
  readonly effectUs: TimeUs | undefined;
  /** Undefined: there is no answer, and the client gives up. */
  readonly answerUs: TimeUs | undefined;
  readonly refusal?: Reason;
}

/** What all clients of a simulated store share. */
interface StoreState {
  readonly bucket: Bucket;
  readonly quality: StoreQuality;
  readonly outage: StoreOutage | undefined;
  readonly cutOff: ReadonlySet<number>;
  readonly scheduler: Scheduler;
  readonly random: SeededRandom;
  readonly trace: Trace;
  readCount: number;
}

/** The simulated store as one process sees it, until that process ends. */
export class StoreClient implements ObjectStore {
  readonly description = 'sim://bucket';
  readonly #store: StoreState;
  readonly #machine: Machine;
  readonly #life: number;
  readonly #onUpload: (() => void) | undefined;

  constructor(store: StoreState, machine: Machine, onUpload?: () => void) {
    this.#onUpload = onUpload;
    this.#store = store;
    this.#machine = machine;
    this.#life = machine.incarnation;
  }

  async put(key: string, body: Buffer, signal?: AbortSignal): Promise<void> {
    const copy = Buffer.from(body);
    await this.#request('put', key, () => this.#bucket.store(key, copy, this.#nowUs), signal);
  }

  async upload(key: string, sizeBytes: number, parts: AsyncIterable<Buffer>, signal?: AbortSignal): Promise<void> {
    this.#onUpload?.();
    const pieces: Buffer[] = [];
    for await (const part of parts) {
      pieces.push(takeOver(part));
      await this.#request('part', key, () => {}, signal);
    }
    const body = Buffer.concat(pieces);
    assert(body.length === sizeBytes, `${key} has as many bytes as its uploader said`);
    await this.#request('complete', key, () => this.#bucket.store(key, body, this.#nowUs), signal);
  }

  async get(
    key: string,
    range?: { readonly from: number; readonly to: number },
    signal?: AbortSignal,
  ): Promise<Buffer> {
    return this.#request(
      'get',
      key,
      () => {
        const body = this.#bucket.get(key);
        if (body === undefined) throw failure('missing', `there is no object ${key}`);
        if (range !== undefined && range.from >= body.length && range.to > range.from)
          throw failure('invalid', `${key} ends before ${range.from}`);
        this.#store.readCount++;
        return Buffer.from(range === undefined ? body : body.subarray(range.from, range.to));
      },
      signal,
    );
  }

  async *list(prefix: string, after = ''): AsyncIterable<ListedObject> {
    for (let last = after; ;) {
      const from = last;
      const page = await this.#request('list', prefix, () => {
        const { random, quality } = this.#store;
        const ageUs = random.permille(quality.stalePermille) ? random.below(quality.staleUsMax) : 0;
        return this.#bucket.list(prefix, from, PAGE, this.#nowUs - ageUs);
      });
      yield* page;
      if (page.length < PAGE) return;
      last = page.at(-1)!.key;
    }
  }

  async remove(keys: readonly string[]): Promise<void> {
    if (keys.length === 0) return;
    this.#bucket.watcher?.removing();
    await this.#request('remove', keys.join(' '), () => {
      for (const key of keys) this.#bucket.remove(key, this.#nowUs);
    });
  }

  async copy(from: string, to: string): Promise<void> {
    await this.#request('copy', `${from} ${to}`, () => {
      const body = this.#bucket.get(from);
      if (body === undefined) throw failure('missing', `there is no object ${from}`);
      this.#bucket.store(to, body, this.#nowUs);
    });
  }

  async close(): Promise<void> {}

  get #bucket() {
    return this.#store.bucket;
  }

  get #nowUs(): TimeUs {
    return this.#store.scheduler.nowUs;
  }

  /** Lets `act` take effect at the store, and returns its result, as the fate of the request allows. */
  #request<T>(kind: string, what: string, act: () => T, signal?: AbortSignal): Promise<T> {
    const { scheduler } = this.#store;
    const { effectUs, answerUs, refusal } = this.#drawFate();
    this.#note(kind, what, effectUs, answerUs);
    return new Promise((resolve, reject) => {
      const abort = (): void => reject(signal?.reason);
      if (signal?.aborted) {
        abort();
        return;
      }
      signal?.addEventListener('abort', abort, { once: true });
      const settle = (end: () => void): void => {
        signal?.removeEventListener('abort', abort);
        end();
      };
      let result: { readonly value: T } | { readonly error: unknown } = {
        error: failure(refusal ?? 'unreachable', `${kind} ${what}: simulated`),
      };
      if (effectUs !== undefined) {
        scheduler.after(effectUs, () => {
          try {
            result = { value: act() };
          } catch (error) {
            if (!(error instanceof ObjectStoreError)) throw error;
            result = { error };
          }
        });
      }
      this.#after(answerUs ?? TIMEOUT_US, () => {
        settle(() => {
          if (answerUs === undefined) reject(failure('unreachable', `${kind} ${what}: no answer`));
          else if ('value' in result) resolve(result.value);
          else reject(result.error);
        });
      });
    });
  }

  #drawFate(): Fate {
    const { random, quality, outage, cutOff } = this.#store;
    const transitUs = (): TimeUs => random.heavyTailed(quality.delayUs, quality.delayUsMax);
    const effectUs = transitUs();
    const answerUs = effectUs + transitUs();
    if (outage === 'silent' || cutOff.has(this.#machine.id)) return { effectUs: undefined, answerUs: undefined };
    if (outage !== undefined) {
      return { effectUs: undefined, answerUs, refusal: outage === 'denies' ? 'denied' : 'busy' };
    }
    if (random.permille(quality.refusedPermille)) return { effectUs: undefined, answerUs, refusal: 'busy' };
    if (random.permille(quality.lostPermille)) return { effectUs, answerUs: undefined };
    if (random.permille(quality.latePermille)) {
      return { effectUs: TIMEOUT_US + random.below(quality.lateUsMax), answerUs: undefined };
    }
    return { effectUs, answerUs };
  }

  /** Runs `task` on the machine, unless the process that made the request has ended. */
  #after(delayUs: TimeUs, task: () => void): void {
    this.#store.scheduler.after(delayUs, () => {
      if (this.#machine.incarnation === this.#life) this.#machine.run(task);
    });
  }

  #note(kind: string, what: string, effectUs: TimeUs | undefined, answerUs: TimeUs | undefined): void {
    this.#store.trace.event(this.#nowUs, 'store', this.#machine.id, effectUs ?? -1, answerUs ?? -1, 0, () => {
      const effect = effectUs === undefined ? 'has no effect' : `takes effect after ${effectUs} us`;
      return `${kind} ${what}: ${effect}, ${answerUs === undefined ? 'no answer' : `answered after ${answerUs} us`}`;
    });
  }
}

/** Copies a piece and overwrites it, since it belongs to the store now. */
function takeOver(part: Buffer): Buffer {
  const copy = Buffer.from(part);
  if (part.length === part.buffer.byteLength) part.fill(0xdd);
  return copy;
}

function failure(reason: Reason, message: string): ObjectStoreError {
  return new ObjectStoreError(reason, message);
}
