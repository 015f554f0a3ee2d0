import { isMissingPath } from '../base/index.ts';
import { decodeText } from './file-text.ts';
import type { KafkaProperty } from './kafka-properties.ts';
import { ConfigError } from './names.ts';
import { readProperties } from './properties.ts';
import { plainValue } from './sources.ts';

export type ReadFile = (path: string) => Uint8Array | string;

export const APACHE_PROPERTIES = '/mnt/shared/config/server.properties';

/**
 * The content of a file that may be mounted into the container. Throws ConfigError if it is there and cannot be read.
 */
export function mountedFile(path: string, readFile: ReadFile): Uint8Array | undefined {
  try {
    return Buffer.from(readFile(path));
  } catch (error) {
    if (isMissingPath(error)) return undefined;
    const { message } = error as Error;
    throw new ConfigError(`Cannot read ${path}: ${message}. Make it a file that the container's user may read.`, {
      cause: error,
    });
  }
}

/** The settings in a server.properties that may be mounted. Throws ConfigError. */
export function mountedProperties(path: string, readFile: ReadFile): KafkaProperty[] {
  const content = mountedFile(path, readFile);
  if (content === undefined) return [];
  return readProperties(decodeText(content, path)).map(({ name, value, line }) => {
    const label = `${name} in ${path}, line ${line}`;
    return { name, value: plainValue(value, label), label };
  });
}
