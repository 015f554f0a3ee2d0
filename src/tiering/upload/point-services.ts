/** An object, or the folder of a deleted topic, that is to be deleted. */
export interface Unneeded {
  readonly key: string;
  /** A manifest from which on none names this segment. Absent if none ever did. */
  readonly since?: string | undefined;
}

/** What ties uploads to the cluster's recovery points. */
export interface PointServices {
  /** For new manifests; undefined while the cluster writes no points. */
  clusterId(): string | undefined;
  /** Returns the keys that no recovery point needs; none if the controller does not answer. */
  release(objects: readonly Unneeded[]): Promise<readonly string[]>;
  /** Rejects with ObjectStoreError unless the store has the cluster's store id, or `hasOwnObjects`. */
  confirmStore(hasOwnObjects: boolean, signal: AbortSignal): Promise<void>;
}
