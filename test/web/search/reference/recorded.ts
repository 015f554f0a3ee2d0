import { readFileSync } from 'node:fs';
import { brotliDecompressSync } from 'node:zlib';
import type { AnalyzerName, VectorMetric } from '../../../../src/config/index.ts';
import { parseJson } from '../../../../src/decoding/index.ts';
import { FIRST_MS } from './documents.ts';

export const TOPIC = 'reference';
export const RECORDED = new URL('../../../data/opensearch-answers.json.br', import.meta.url);
export const RECORDED_ANALYZERS = new URL('../../../data/opensearch-analyzers.json.br', import.meta.url);
export const RECORDED_EXTRAS = new URL('../../../data/opensearch-extras.json.br', import.meta.url);
export const RECORDED_KNN = new URL('../../../data/opensearch-knn.json.br', import.meta.url);

// biome-ignore lint/suspicious/noExplicitAny: requests and answers of any form
export type Json = any;

export interface RecordedSearch {
  readonly request: Json;
  /** Without what differs from run to run. Only `error` if OpenSearch has refused the request. */
  readonly answer: Json;
}

/** Values in the order of their offsets, and what OpenSearch has answered about them. */
export interface Collection {
  readonly analyzer?: AnalyzerName;
  readonly values: readonly object[];
  readonly searches: readonly RecordedSearch[];
}

export function recordedCollections(): readonly Collection[] {
  return [RECORDED, RECORDED_EXTRAS].flatMap(
    (file) => parseJson(brotliDecompressSync(readFileSync(file)).toString()) as Collection[],
  );
}

export interface AnalyzedCollection extends Collection {
  readonly analyzer: AnalyzerName;
  /** Texts with their words, by position. Null is the place of a stop word. */
  readonly texts: readonly (readonly [text: string, words: readonly (string | null)[]])[];
}

export function analyzedCollections(): readonly AnalyzedCollection[] {
  return parseJson(brotliDecompressSync(readFileSync(RECORDED_ANALYZERS)).toString()) as AnalyzedCollection[];
}

export interface KnnCollection extends Collection {
  readonly metric: VectorMetric;
}

export function knnCollections(): readonly KnnCollection[] {
  return JSON.parse(brotliDecompressSync(readFileSync(RECORDED_KNN)).toString());
}

export function timestampAt(offset: number): number {
  return FIRST_MS + offset * 3_000_000;
}
