import type { TimeUs } from '../world/scheduler.ts';

/** An object as a listing shows it. */
export interface ListedObject {
  readonly key: string;
  readonly sizeBytes: number;
  readonly modifiedMs: number;
}

interface Version {
  readonly atUs: TimeUs;
  /** Undefined: the object was removed. */
  readonly listed: ListedObject | undefined;
}

/** Is told of each change, in the order in which the changes take effect. */
export interface BucketWatcher {
  /** A machine asks for removals, which may take effect later. */
  removing(): void;
  /** `before`: what was stored under this key at any time, if anything was. */
  stored(key: string, body: Buffer, before: Buffer | undefined): void;
  removed(key: string): void;
}

/** The clock of the store: 2024-01-01T00:00:00Z at virtual time 0. */
const STORE_START_MS = 1_704_067_200_000;

/** The objects of the simulated store, with the history that outdated listings show. */
export class Bucket {
  watcher: BucketWatcher | undefined;
  private readonly objects = new Map<string, Buffer>();
  /** The newest body of each key, also of removed ones. */
  private readonly bodies = new Map<string, Buffer>();
  private readonly versions = new Map<string, Version[]>();

  get keys(): readonly string[] {
    return [...this.objects.keys()].sort();
  }

  get(key: string): Buffer | undefined {
    return this.objects.get(key);
  }

  store(key: string, body: Buffer, atUs: TimeUs): void {
    const before = this.bodies.get(key);
    this.objects.set(key, body);
    this.bodies.set(key, body);
    const modifiedMs = STORE_START_MS + Math.floor(atUs / 1000);
    this.change(key, { atUs, listed: { key, sizeBytes: body.length, modifiedMs } });
    this.watcher?.stored(key, body, before);
  }

  remove(key: string, atUs: TimeUs): void {
    if (!this.objects.delete(key)) return;
    this.change(key, { atUs, listed: undefined });
    this.watcher?.removed(key);
  }

  /** Up to `count` objects with this prefix, after the key `after`, as they were at `atUs`. */
  list(prefix: string, after: string, count: number, atUs: TimeUs): ListedObject[] {
    const keys = [...this.versions.keys()].filter((key) => key.startsWith(prefix) && key > after).sort();
    const found: ListedObject[] = [];
    for (const key of keys) {
      const listed = this.versions.get(key)!.findLast((version) => version.atUs <= atUs)?.listed;
      if (listed !== undefined) found.push(listed);
      if (found.length === count) break;
    }
    return found;
  }

  private change(key: string, version: Version): void {
    const versions = this.versions.get(key);
    if (versions === undefined) this.versions.set(key, [version]);
    else versions.push(version);
  }
}
