import { TextTable } from './text-table.ts';
import { Texts } from './texts.ts';

const SIZE_MAX = 65_536;
/** After this many values, a column in which nearly all differ gets no dictionary. */
const [TRIAL_VALUES, TRIAL_SHARE] = [4_096, 0.98];

export interface Dictionary {
  readonly values: Texts | Float64Array;
  /** For each value of the column, its position in `values`. */
  readonly codes: Uint8Array | Uint16Array;
}

/** Undefined if too many values differ. */
export function dictionaryOf(all: Texts | Float64Array): Dictionary | undefined {
  if (all.length === 0) return undefined;
  const codes = new Uint16Array(all.length);
  const values = all instanceof Texts ? differentTexts(all, codes) : differentNumbers(all, codes);
  return values && { values, codes: values.length <= 256 ? new Uint8Array(codes) : codes };
}

function isTooMany(code: number, at: number, sizeMax: number): boolean {
  return code >= sizeMax || (at >= TRIAL_VALUES && code > at * TRIAL_SHARE);
}

function differentTexts(texts: Texts, codes: Uint16Array): Texts | undefined {
  const sizeMax = Math.min(SIZE_MAX, texts.length >> 1);
  const known = new TextTable();
  for (let at = 0; at < texts.length; at++) {
    const code = known.numberOf(texts.view, texts.startOf(at), texts.endOf(at));
    if (isTooMany(code, at, sizeMax)) return undefined;
    codes[at] = code;
  }
  return known.texts;
}

function differentNumbers(numbers: Float64Array, codes: Uint16Array): Float64Array | undefined {
  const sizeMax = Math.min(SIZE_MAX, Math.ceil(numbers.length / 8));
  const known = new Map<number, number>();
  for (let at = 0, code = 0; at < numbers.length; at++) {
    const value = numbers[at]!;
    // A Map does not tell 0 from -0.
    if (value === 0 && Object.is(value, -0)) return undefined;
    if (at === 0 || value !== numbers[at - 1]) {
      code = known.get(value) ?? known.set(value, known.size).size - 1;
      if (isTooMany(code, at, sizeMax)) return undefined;
    }
    codes[at] = code;
  }
  return new Float64Array([...known.keys()]);
}
