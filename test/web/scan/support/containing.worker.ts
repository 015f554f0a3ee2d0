import type { MakeMatcher } from '../../../../src/web/scan/index.ts';

/** Finds records whose value contains the text. */
const make: MakeMatcher = (parameter) => {
  const text = String(parameter);
  return {
    canSkip: (batches) => !batches.includes(text),
    match: ({ value }) => value?.includes(text) === true && { extra: { length: value.length } },
  };
};

export default make;
