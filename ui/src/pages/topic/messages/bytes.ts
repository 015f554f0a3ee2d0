/** The first bytes of a Base64 text, as `00 ff 10 …`. */
export function hexText(base64: string, bytesMax: number): string {
  const bytes = bytesOf(base64.slice(0, Math.ceil(bytesMax / 3) * 4));
  const hex = Array.from(bytes, (byte) => byte.toString(16).padStart(2, '0')).join(' ');
  return base64.length * 0.75 > bytesMax + 2 ? `${hex} …` : hex;
}

function bytesOf(base64: string): Uint8Array {
  // A cut text may end in the middle of a group.
  const whole = base64.slice(0, base64.length - (base64.length % 4));
  try {
    return Uint8Array.from(atob(whole), (character) => character.charCodeAt(0));
  } catch {
    return new Uint8Array();
  }
}

/** Bytes per line of a hex dump, few enough to fit beside the list. */
const WIDTH = 8;

/** Lines with the offset, the bytes and their characters, as `xxd` writes them. */
export function hexDump(bytes: Uint8Array): string {
  const lines: string[] = [];
  for (let at = 0; at < bytes.length; at += WIDTH) {
    const row = [...bytes.subarray(at, at + WIDTH)];
    const hex = row.map((byte) => byte.toString(16).padStart(2, '0'));
    const text = row.map((byte) => (byte >= 0x20 && byte < 0x7f ? String.fromCharCode(byte) : '.')).join('');
    lines.push(`${at.toString(16).padStart(8, '0')}  ${hex.join(' ').padEnd(3 * WIDTH)} ${text}`);
  }
  return lines.join('\n');
}
