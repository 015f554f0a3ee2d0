export { duckBindings, type Vector } from './bindings.ts';
export { missingDuckDb } from './installed.ts';
export { isBloated, killFirst, processBytesMax, watchMemory } from './memory-watch.ts';
