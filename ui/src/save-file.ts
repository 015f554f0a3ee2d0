/** The browser has begun to save a file by then. */
const KEPT_MS = 60_000;

/** Makes the browser save the data, or what a URL answers, without leaving the page. */
export function saveFile(source: Blob | string, name = ''): void {
  const href = typeof source === 'string' ? source : URL.createObjectURL(source);
  Object.assign(document.createElement('a'), { href, download: name }).click();
  if (href !== source) setTimeout(() => URL.revokeObjectURL(href), KEPT_MS);
}
