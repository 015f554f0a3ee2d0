/** Defined by tools/bundle.mjs in the files of bundle/. */
declare const CHRONIK_BUNDLE: true | undefined;

const isBundled = typeof CHRONIK_BUNDLE !== 'undefined';

/** The folder of the package: with bin/ and package.json. */
export const packageFolder = new URL(isBundled ? '../' : '../../', import.meta.url);

let areWorkersBundled = isBundled;

/** Makes code in src/ start the programs in bundle/, which load faster. The caller ensures that they are current. */
export function useBundledWorkers(): void {
  areWorkersBundled = true;
}

/**
 * The program of a worker thread or child process: `web/scan/scan` is src/web/scan/scan.worker.ts, wherever the calling
 * code runs: in src/, dist/ or bundle/.
 */
export function workerFile(path: string): URL {
  if (areWorkersBundled) return bundledWorkerFile(path);
  const extension = import.meta.url.slice(import.meta.url.lastIndexOf('.'));
  return new URL(`../${path}.worker${extension}`, import.meta.url);
}

/**
 * Like {@link workerFile}, for a program whose libraries exist only in the bundle: code in dist/ runs the bundled one.
 */
export function joinedWorkerFile(path: string): URL {
  return import.meta.url.endsWith('.ts') ? workerFile(path) : bundledWorkerFile(path);
}

function bundledWorkerFile(path: string): URL {
  return new URL(`bundle/${path.replaceAll('/', '-')}.worker.js`, packageFolder);
}
