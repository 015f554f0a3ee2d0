export { distanceOf } from './closeness.ts';
export { type Knn, NEIGHBORS_MAX, textIn, vectorIn } from './knn-request.ts';
export type { VectorReport } from './messages.ts';
export type { NearestSearch } from './nearest-search.ts';
export { fused } from './ranked-request.ts';
export { storedCounts } from './stored-counts.ts';
export { VectorEngine } from './vector-engine.ts';
export { sharedVectors, type VectorStore } from './vector-store.ts';
