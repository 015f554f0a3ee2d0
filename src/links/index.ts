export type { LinkAdmin } from './admin.ts';
export { type Check, checkLink } from './inspect/check.ts';
export { compareGroups, type GroupComparison } from './inspect/compare-groups.ts';
export { verifyTopics } from './inspect/verify.ts';
export { NodeLinks } from './node-links.ts';
export { scopeOf } from './source/scope.ts';
export { sourceTopics } from './source/source-topics.ts';
export type { LinkServices, LinkTotals } from './types.ts';
export { goBack, type WayBack } from './way-back/way-back.ts';
