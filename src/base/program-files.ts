/** Defined by tools/bundle.mjs in the files of bundle/. */
declare const CHRONIK_BUNDLE: true | undefined;

const isBundled = typeof CHRONIK_BUNDLE !== 'undefined';

/** The folder of the package: with bin/ and package.json. */
export const packageFolder = new URL(isBundled ? '../' : '../../', import.meta.url);

/**
 * The program of a worker thread or child process: `web/scan/scan` is src/web/scan/scan.worker.ts, wherever the calling
 * code runs: in src/, dist/ or bundle/.
 */
export function workerFile(path: string): URL {
  if (isBundled) return new URL(`./${path.replaceAll('/', '-')}.worker.js`, import.meta.url);
  const extension = import.meta.url.slice(import.meta.url.lastIndexOf('.'));
  return new URL(`../${path}.worker${extension}`, import.meta.url);
}

/**
 * Like {@link workerFile}, for a program whose libraries exist only in the bundle: code in dist/ runs the bundled one.
 */
export function joinedWorkerFile(path: string): URL {
  if (isBundled || import.meta.url.endsWith('.ts')) return workerFile(path);
  return new URL(`bundle/${path.replaceAll('/', '-')}.worker.js`, packageFolder);
}
