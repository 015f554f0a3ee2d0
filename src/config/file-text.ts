import { strictText } from '../base/index.ts';
import { ConfigError } from './names.ts';

/** A configuration file has a page or two; a larger file than this cannot be one. */
const FILE_BYTES_MAX = 1 << 20;

/** Decodes a configuration file, with \n as its line ends. Throws ConfigError. */
export function decodeText(bytes: Uint8Array, file: string): string {
  if (bytes.length > FILE_BYTES_MAX) {
    throw new ConfigError(`Cannot read ${file}: ${bytes.length} bytes are too many for a configuration file.`);
  }
  try {
    return strictText(bytes).replaceAll(/\r\n?/g, '\n');
  } catch (error) {
    throw new ConfigError(`Cannot read ${file}: ${(error as Error).message}.`);
  }
}
