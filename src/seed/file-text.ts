import { readFileSync } from 'node:fs';

/**
 * Reads a file in UTF-8, or in UTF-16 as Windows PowerShell writes it. Unlike a configuration file, a seed holds
 * records, so that no character may be replaced or guessed.
 */
export function readText(path: string): string {
  const bytes = readFileSync(path);
  const encoding = encodingOf(bytes);
  try {
    return new TextDecoder(encoding, { fatal: true }).decode(bytes);
  } catch {
    const lines = new TextDecoder(encoding).decode(bytes).split('\n');
    const line = lines.findIndex((each) => each.includes('\ufffd')) + 1;
    throw new Error(`line ${line} is not ${encoding.toUpperCase()}; save the file as UTF-8`);
  }
}

/** Detects UTF-16 by its byte-order mark, or by the zero byte in an ASCII character. */
function encodingOf([first, second]: Uint8Array): string {
  if ((first === 0xff && second === 0xfe) || second === 0) return 'utf-16le';
  return (first === 0xfe && second === 0xff) || first === 0 ? 'utf-16be' : 'utf-8';
}
