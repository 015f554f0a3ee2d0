export { translate } from './query/comparisons.ts';
export { type QueryFilter, queryMatcher, queryProgram } from './record-query.ts';
export { searchModule } from './search-module.ts';
