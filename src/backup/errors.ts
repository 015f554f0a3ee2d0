/** A problem with a backup or its topic. `message` tells the user what happened, where, and what to do. */
export class BackupError extends Error {
  override readonly name: string = 'BackupError';
}

/** The backup location is invalid. */
export class LocationError extends BackupError {
  override readonly name = 'LocationError';
}

/** `name`: of a topic or partition. */
export function anotherBackup(name: string): BackupError {
  return new BackupError(
    `another backup has written ${name} to the same place meanwhile: let it end, then repeat this one`,
  );
}
