import assert from 'node:assert/strict';
import type { View } from './browser.ts';
import type { Stage } from './check.ts';

/** Asks the HTTP API as another user would, to prepare a page or to see what it has done. */
// biome-ignore lint/suspicious/noExplicitAny: checks look into it
export async function ask({ url }: Stage, method: string, path: string, body?: unknown): Promise<any> {
  const content =
    body === undefined ? {} : { headers: { 'content-type': 'application/json' }, body: JSON.stringify(body) };
  const response = await fetch(`${url}${path}`, { method, ...content });
  assert.ok(response.ok, `${method} ${path}: ${await response.clone().text()}`);
  return response.json();
}

export function createTopic(stage: Stage, name: string, settings: Record<string, string> = {}): Promise<unknown> {
  return ask(stage, 'POST', '/_api/topics', { name, partitions: 1, settings });
}

/** Keys and values as text, the oldest first. */
export async function recordsIn(stage: Stage, topic: string): Promise<(string | null)[][]> {
  const { records } = await ask(stage, 'GET', `/_api/topics/${topic}/records?from=earliest&values=text`);
  return records.map(({ key, value }: Record<string, string | null>) => [key, value]);
}

/** The browser logs each request that fails, also those that a check makes fail. */
export function expectFailedRequests({ complaints }: View): void {
  complaints.splice(
    0,
    Number.POSITIVE_INFINITY,
    ...complaints.filter((each) => !each.includes('Failed to load resource')),
  );
}
