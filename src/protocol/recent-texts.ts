/** Longer texts are always decoded: comparing them would take longer. */
const LENGTH_MAX = 64;
const SLOTS = 256;

/** ASCII only, so that each character equals its byte. */
const recent = new Array<string>(SLOTS).fill('');

/**
 * Decodes UTF-8. Requests name the same topics and groups again and again; a text that was decoded recently is returned
 * without a call of native code, and maps need not compute its hash again.
 */
export function decodeText(bytes: Buffer, at: number, length: number): string {
  if (length > LENGTH_MAX) return bytes.toString('utf8', at, at + length);
  let hash = 0;
  let bits = 0;
  for (let i = at; i < at + length; i++) {
    hash = (Math.imul(hash, 31) + bytes[i]!) | 0;
    bits |= bytes[i]!;
  }
  const slot = (hash ^ (hash >>> 8)) & (SLOTS - 1);
  const known = recent[slot]!;
  let isSame = known.length === length;
  for (let i = 0; isSame && i < length; i++) isSame = known.charCodeAt(i) === bytes[at + i];
  if (isSame) return known;
  const text = bytes.toString('utf8', at, at + length);
  if (bits < 0x80) recent[slot] = text;
  return text;
}
