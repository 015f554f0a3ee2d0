import { readFileSync } from 'node:fs';

/** Paths of package.json relative to this module and to the bundle of all modules. */
const PACKAGE_JSON_PATHS = ['../../package.json', '../package.json'];

interface Manifest {
  readonly version: string;
  readonly bin?: Readonly<Record<string, string>>;
}

let known: string | undefined;

/** The version of the running program. */
export function version(): string {
  known ??= installedVersion();
  return known;
}

/** The version in package.json, which an upgrade can replace while the program runs. */
export function installedVersion(): string {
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
