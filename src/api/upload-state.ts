/** How far a partition is copied to the object store, as its leader knows. */
export interface UploadState {
  readonly partition: number;
  /** 'stopped': copying is switched off. 'attached': the records belong to another cluster. */
  readonly mode: 'copying' | 'stopped' | 'attached';
  /** The store has the records before this offset; null before the first copy. */
  readonly copiedOffset: number | null;
  /** Offsets that only the nodes have. */
  readonly pendingRecords: number;
  /** Size of the closed segments that should have been copied. */
  readonly lagBytes: number;
  /** Timestamp of the first record that the store lacks; null if there is none, or if it is not known yet. */
  readonly firstPendingMs: number | null;
  readonly error: UploadError | null;
}

/** The last failure of a copy, since this node has started. */
export interface UploadError {
  readonly message: string;
  readonly timeMs: number;
  /** No attempt has succeeded since. */
  readonly isCurrent: boolean;
}
