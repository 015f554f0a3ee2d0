import { readFileSync } from 'node:fs';
import { brotliDecompressSync } from 'node:zlib';
import { parseJson } from '../../../../src/decoding/index.ts';
import { FIRST_MS } from './documents.ts';

export const TOPIC = 'reference';
export const RECORDED = new URL('../../../data/opensearch-answers.json.br', import.meta.url);

// biome-ignore lint/suspicious/noExplicitAny: requests and answers of any form
export type Json = any;

export interface RecordedSearch {
  readonly request: Json;
  /** Without what differs from run to run. Only `error` if OpenSearch has refused the request. */
  readonly answer: Json;
}

/** Values in the order of their offsets, and what OpenSearch has answered about them. */
export interface Collection {
  readonly values: readonly object[];
  readonly searches: readonly RecordedSearch[];
}

export function recordedCollections(): readonly Collection[] {
  return parseJson(brotliDecompressSync(readFileSync(RECORDED)).toString()) as Collection[];
}

export function timestampAt(offset: number): number {
  return FIRST_MS + offset * 3_000_000;
}
