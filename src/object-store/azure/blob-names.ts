// Azure drops the dots at the end of each part of a name, but not in the prefix of a listing. So such a part gets an
// ending that no key has, and with which it keeps its place in the order: `a./b` is stored as `a..~/b`, `a.` as `a.!`.

export function blobPrefix(prefix: string): string {
  return prefix.replaceAll('./', '..~/');
}

export function blobName(key: string): string {
  return blobPrefix(key).replace(/\.$/, '.!');
}

export function keyOfBlob(name: string): string {
  return name.replaceAll('..~/', './').replace(/\.!$/, '.');
}
