import type { RemoteManifest } from '../format/index.ts';

/** Segments of all manifests together, about 300 bytes each. */
const SEGMENTS_MAX = 50_000;

/** The manifests that were used last, by key. */
export class ManifestCache {
  readonly #manifests = new Map<string, RemoteManifest>();
  #segments = 0;

  get(key: string): RemoteManifest | undefined {
    const found = this.#manifests.get(key);
    if (found !== undefined) {
      this.#manifests.delete(key);
      this.#manifests.set(key, found);
    }
    return found;
  }

  add(key: string, manifest: RemoteManifest): void {
    this.remove(key);
    this.#manifests.set(key, manifest);
    this.#segments += 1 + manifest.segments.length;
    for (const oldest of this.#manifests.keys()) {
      if (this.#segments <= SEGMENTS_MAX) return;
      this.remove(oldest);
    }
  }

  remove(key: string): void {
    this.#segments -= 1 + (this.#manifests.get(key)?.segments.length ?? -1);
    this.#manifests.delete(key);
  }
}
