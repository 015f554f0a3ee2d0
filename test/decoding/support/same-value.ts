import { Decimal } from '../../../src/decoding/index.ts';

/** Whether two values of JSON differ in their spelling at most: Chronik's, and that of a reference. */
export function isSameValue(ours: unknown, theirs: unknown): boolean {
  if (typeof ours === 'string' && typeof theirs === 'string')
    return ours === theirs || spelling(ours) === spelling(theirs) || ours === fieldMask(theirs);
  if (isNumber(ours)) {
    // Protobuf's JSON has integers of 64 bits as text.
    if (typeof theirs === 'string') return String(ours) === theirs;
    if (!isNumber(theirs)) return false;
    // Java widens a float, and writes some doubles with more digits than they need.
    if (typeof ours === 'number') return ours === Number(theirs) || Math.fround(ours) === Number(theirs);
    return String(ours) === String(theirs) || (typeof ours === 'bigint' && Math.fround(Number(ours)) === theirs);
  }
  if (typeof ours !== 'object' || typeof theirs !== 'object' || ours === null || theirs === null)
    return ours === theirs;
  const [own, other] = [Object.entries(ours), new Map(Object.entries(theirs))];
  const isAlike = Array.isArray(ours) === Array.isArray(theirs) && own.length === other.size;
  return isAlike && own.every(([name, each]) => other.has(name) && isSameValue(each, other.get(name)));
}

function isNumber(value: unknown): boolean {
  return typeof value === 'number' || typeof value === 'bigint' || value instanceof Decimal;
}

/** Times without zeros at the ends of their year and fraction. */
function spelling(text: string): string {
  return text
    .replace(/^([+-])0+(?=\d{4,}-\d\d-)/, '$1')
    .replace(/(:\d\d|^-?\d+(?=\.\d+s$))(?:\.0+|(\.\d*[1-9])0*)(?=[Zs]?$)/, '$1$2');
}

/** With the names of the schema, as fields have them. */
function fieldMask(text: string): string {
  return text.replace(/[A-Z]/g, (letter) => `_${letter.toLowerCase()}`);
}
