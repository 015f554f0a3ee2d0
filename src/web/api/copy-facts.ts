/** Upload progress of a partition to the object store. `CopyState` in the module tiering explains the fields. */
export interface CopyFacts {
  readonly partition: number;
  readonly mode: 'copying' | 'stopped' | 'attached';
  readonly copiedOffset: number | null;
  readonly pendingRecords: number;
  readonly lagBytes: number;
  readonly firstPendingMs: number | null;
  readonly error: { readonly message: string; readonly timeMs: number; readonly isCurrent: boolean } | null;
}
