import type { MakeMatcher } from '../../../../src/web/scan/index.ts';

/** Throws, hangs or takes its time at the record with the value `at`; else it counts records and returns every tenth. */
const make: MakeMatcher = (parameter) => {
  const { at, behaviour } = parameter as { readonly at: string; readonly behaviour: string };
  let count = 0;
  return {
    match: ({ value }) => {
      if (String(value) === at) {
        if (behaviour === 'throws') throw new Error('this record is odd');
        while (behaviour === 'hangs');
      }
      const isHit = count++ % 10 === 0;
      return behaviour === 'waits' ? Promise.resolve(isHit) : isHit;
    },
    summary: () => {
      if (behaviour === 'lacks a summary') throw new Error('the summary is odd');
      if (behaviour === 'ends its thread') process.exit();
      return count;
    },
  };
};

export default make;
