/** A problem with a backup or its topic. `message` tells the user what happened, where, and what to do. */
export class BackupError extends Error {
  override readonly name: string = 'BackupError';
}

/** The backup location is invalid. */
export class LocationError extends BackupError {
  override readonly name = 'LocationError';
}
