/** Counters of a node since its start. */
export class UploadMetrics {
  /** Segments, and the bytes of their records. */
  copies = 0;
  copiedBytes = 0;
  copyErrors = 0;
  /** Objects. */
  deletions = 0;
  deletionErrors = 0;
}
