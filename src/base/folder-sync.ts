const UNSUPPORTED: ReadonlySet<unknown> = new Set([
  'EINVAL',
  'EPERM',
  'EACCES',
  'ENOTSUP',
  'EOPNOTSUPP',
  'ENOSYS',
  'EISDIR',
  'EBADF',
]);

/** Whether an error means that the file system cannot sync folders, as on Windows and in shared folders of virtual machines. */
export function cannotSyncFolders(error: unknown): boolean {
  return UNSUPPORTED.has((error as NodeJS.ErrnoException).code);
}
