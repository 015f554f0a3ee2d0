export type { QueryWarnings } from './advice/query-warnings.ts';
export { topicTimeFields, topicTypes } from './engine/topic-types.ts';
export { findSkips } from './find-skips.ts';
export { type FindInput, findWarnings, fruitlessWarnings } from './find-warnings.ts';
export { type KeyResult, lookUpKey } from './keys/key-look-up.ts';
export { translate } from './query/comparisons.ts';
export { type QueryFilter, queryMatcher, queryProgram } from './record-query.ts';
export { refuseUnknownElasticRoute } from './routes/refused-routes.ts';
export { searchModule } from './search-module.ts';
