import { readFileSync } from 'node:fs';

/** Paths of package.json relative to this module and to the bundle of all modules. */
const PACKAGE_JSON_PATHS = ['../../package.json', '../package.json'];

interface Manifest {
  readonly version: string;
  readonly bin?: Readonly<Record<string, string>>;
}

/** The version in package.json. */
export function version(): string {
  for (const place of PACKAGE_JSON_PATHS) {
    try {
      const manifest = JSON.parse(readFileSync(new URL(place, import.meta.url), 'utf8')) as Manifest;
      // The package can be published under another name, but its commands stay.
      if (manifest.bin?.['chronik-server'] !== undefined) return manifest.version;
    } catch {
      // Try the next path.
    }
  }
  throw new Error('package.json is missing beside the program');
}
