import { decodeText } from './file-text.ts';
import { ConfigError } from './names.ts';
import { unquoted } from './values.ts';

/**
 * The key under which the static settings have the path of the file that the value of `name` came from. No setting has
 * such a name.
 */
export function fileKey(name: string): string {
  return `${name}#file`;
}

/** The value in a file, without the line break that editors add. `label` is what names the file. Throws ConfigError. */
export function readSecret(path: string, label: string, readFile: (path: string) => Uint8Array | string): string {
  try {
    const content = readFile(path);
    return unquoted(typeof content === 'string' ? content : decodeText(content, path));
  } catch (error) {
    throw new ConfigError(`Cannot read the file that ${label} names: ${(error as Error).message}.`, { cause: error });
  }
}
