// The matcher of a Scanner for the filters of the console.
import { Decoder } from '../../decoding/index.ts';
import type { MakeMatcher } from '../scan/index.ts';
import { type Filter, makeFilter } from './filter/make-filter.ts';

const make: MakeMatcher = (parameter, { schemas }) =>
  makeFilter(parameter as Filter, new Decoder(schemas, { needsRegistry: true }));

export default make;
