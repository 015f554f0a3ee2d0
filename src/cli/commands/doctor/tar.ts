const BLOCK_BYTES = 512;
/** Positions of the fields in a header of the ustar format (POSIX.1-1988). */
const AT = { mode: 100, owner: 108, group: 116, size: 124, time: 136, checksum: 148, type: 156, magic: 257 } as const;

/** Packs regular files into a tar archive. Their names must be ASCII and shorter than 100 characters. */
export function tarOf(files: readonly (readonly [name: string, content: Buffer])[], timeMs: number): Buffer {
  const blocks = files.flatMap(([name, content]) => [
    headerOf(name, content.length, timeMs),
    content,
    Buffer.alloc((BLOCK_BYTES - (content.length % BLOCK_BYTES)) % BLOCK_BYTES),
  ]);
  return Buffer.concat([...blocks, Buffer.alloc(2 * BLOCK_BYTES)]);
}

function headerOf(name: string, sizeBytes: number, timeMs: number): Buffer {
  const header = Buffer.alloc(BLOCK_BYTES);
  const octal = (value: number, at: number, digits: number): void => {
    header.write(`${value.toString(8).padStart(digits, '0')}\0`, at);
  };
  header.write(name);
  octal(0o644, AT.mode, 7);
  octal(0, AT.owner, 7);
  octal(0, AT.group, 7);
  octal(sizeBytes, AT.size, 11);
  octal(Math.floor(timeMs / 1_000), AT.time, 11);
  header.write('0', AT.type);
  header.write('ustar\u000000', AT.magic);
  // The checksum counts its own field as spaces.
  header.fill(' ', AT.checksum, AT.type);
  const checksum = header.reduce((sum, byte) => sum + byte, 0);
  octal(checksum, AT.checksum, 6);
  return header;
}
