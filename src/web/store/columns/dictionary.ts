import type { ColumnData } from './levels.ts';
import { TextTable } from './text-table.ts';
import { Texts } from './texts.ts';

const SIZE_MAX = 65_536;
/** After this many values, a column in which nearly all differ gets no dictionary. */
const [TRIAL_VALUES, TRIAL_SHARE] = [4_096, 0.98];

type Coded = Pick<ColumnData, 'values' | 'codes'>;

export interface Dictionary {
  readonly values: Texts | Float64Array;
  /** For each value of the column, its position in `values`. */
  readonly codes: Uint8Array | Uint16Array;
}

/** Undefined if too many values differ. */
export function dictionaryOf({ values: all, codes: known }: Coded): Dictionary | undefined {
  if (all.length === 0) return undefined;
  const codes = known ?? new Uint16Array(all.length);
  const values = known ? all : all instanceof Texts ? differentTexts(all, codes) : differentNumbers(all, codes);
  return values && { values, codes: values.length <= 256 ? new Uint8Array(codes) : codes };
}

/** Each value by itself. */
export function withoutCodes({ values, codes }: Coded): ColumnData['values'] {
  if (codes === undefined) return values;
  if (!(values instanceof Texts)) return lookedUp(values, codes, Float64Array);
  const all = new Texts();
  for (let at = 0; at < codes.length; at++) all.add(values.view, values.startOf(codes[at]!), values.endOf(codes[at]!));
  return all;
}

export function lookedUp<Numbers extends Int32Array | Float64Array>(
  values: Uint8Array | Int32Array | Float64Array,
  codes: Uint8Array | Uint16Array,
  Type: new (length: number) => Numbers,
): Numbers {
  const numbers = new Type(codes.length);
  for (let at = 0; at < codes.length; at++) numbers[at] = values[codes[at]!]!;
  return numbers;
}

/** Whether a column gives up its dictionary when its value number `at` has this code. */
export function isTooMany(code: number, at: number, sizeMax = SIZE_MAX): boolean {
  return code >= sizeMax || (at >= TRIAL_VALUES && code > at * TRIAL_SHARE);
}

function differentTexts(texts: Texts, codes: Dictionary['codes']): Texts | undefined {
  const sizeMax = Math.min(SIZE_MAX, texts.length >> 1);
  const known = new TextTable();
  for (let at = 0; at < texts.length; at++) {
    const code = known.numberOf(texts.view, texts.startOf(at), texts.endOf(at));
    if (isTooMany(code, at, sizeMax)) return undefined;
    codes[at] = code;
  }
  return known.texts;
}

function differentNumbers(numbers: Float64Array, codes: Dictionary['codes']): Float64Array | undefined {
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
