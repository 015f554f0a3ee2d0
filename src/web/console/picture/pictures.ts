import type { KafkaClient } from '../../../client/index.ts';
import type { WebServices } from '../../api/index.ts';
import { takePicture } from './take-picture.ts';
import type { Picture } from './types.ts';

/** A picture is used for so long without looking again. */
const FRESH_MS = 2_000;
const FRESH_MS_MAX = 15_000;
/** After that the caller waits for the next one, if the last look took no longer. */
const QUICK_MS = 300;
/** Otherwise an older one is returned while the next one is taken, for so long. */
const STALE_MS = 15_000;
/** Rates need two pictures: the second one follows the first so soon, or later if looking takes long. */
const SECOND_MS = 1_000;
/** Looking takes at most this part of the time, unless a node that does not answer makes it long. */
const SHARE_MAX = 0.05;

/**
 * The latest picture of the cluster. Taken when somebody asks and the last one is too old; nobody asks, nothing is done. A large
 * cluster is looked at less often.
 */
export class Pictures {
  readonly #client: KafkaClient;
  #latest: Picture | undefined;
  #next: Promise<Picture> | undefined;
  #changes = 0;

  constructor(client: KafkaClient) {
    this.#client = client;
  }

  /** How many changes there were: what depends on them is known anew after each. */
  get changes(): number {
    return this.#changes;
  }

  async latest(): Promise<Picture> {
    const latest = this.#latest;
    if (latest === undefined) return this.#take();
    const ageMs = Date.now() - latest.takenMs;
    const freshMs = Math.min(FRESH_MS_MAX, Math.max(FRESH_MS, latest.costMs / SHARE_MAX));
    if (ageMs < freshMs) return latest;
    const next = this.#take();
    if (latest.costMs <= QUICK_MS || ageMs > freshMs + STALE_MS) return next;
    // Whoever asks next sees whether it failed.
    next.catch(() => {});
    return latest;
  }

  /** After a change of the cluster: the next picture shows it. */
  async renew(): Promise<Picture> {
    this.#changes++;
    await this.#next?.catch(() => {});
    return this.#take();
  }

  #take(): Promise<Picture> {
    this.#next ??= this.#look().finally(() => {
      this.#next = undefined;
    });
    return this.#next;
  }

  async #look(): Promise<Picture> {
    const changes = this.#changes;
    const picture = await takePicture(this.#client, this.#latest);
    const isFirst = this.#latest === undefined;
    if (changes === this.#changes) this.#latest = picture;
    if (isFirst) setTimeout(() => void this.#take().catch(() => {}), Math.max(SECOND_MS, 4 * picture.costMs)).unref();
    return picture;
  }
}

const createPictures = ({ kafka }: WebServices): Pictures => new Pictures(kafka);

/** Each user has their own, because they show what the ACLs allow. */
export function picturesOf(services: WebServices): Pictures {
  return services.own.get(createPictures);
}
