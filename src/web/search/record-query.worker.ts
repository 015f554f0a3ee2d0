// The matcher of a Scanner for the parameter `query` of the routes for records.
import type { MakeMatcher } from '../scan/index.ts';
import { type QueryFilter, queryMatcher } from './record-query.ts';

const make: MakeMatcher = (parameter, { schemas }) => queryMatcher(parameter as QueryFilter, schemas);

export default make;
