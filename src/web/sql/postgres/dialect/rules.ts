// The form of the table of functions and operators, and the choice of a row for a call.
import { UNKNOWN, type Value } from '../../translation/value.ts';
import { type Casts, commonType, widens } from './casts.ts';
import { OTHER, typeOf } from './values.ts';

export interface Call {
  readonly name: string;
  /** The arguments before their conversion. */
  readonly given: readonly Value[];
  readonly casts: Casts;
  /** Calls a function of the engine with the DISTINCT, ORDER BY, FILTER and OVER of this call. */
  readonly invoke: (name: string, ...operands: readonly string[]) => string;
}

/** The engine's function of the same name gives the same result. */
export const EQUAL = Symbol('equal');
export const REFUSED = Symbol('refused');

/** A text is a template, in which `$1` is the first argument. A function returns such a template, or the result. */
export type Rule = typeof EQUAL | typeof REFUSED | string | ((values: Value[], call: Call) => Value | string);

/**
 * Names, signatures and the rule for them. Signatures are separated by `;`. Besides PostgreSQL's types they have:
 * `I`, `F` and `D` for each integer, float and timestamp type; `T` for the common type of its arguments; `any`; `scalar`
 * for any type but an array; `...` before a type that repeats; and `setof`. `*` stands for all signatures of the names.
 */
export type Row = readonly [names: string, signatures: string, rule: Rule];

export interface Signature {
  readonly name: string;
  readonly parameters: readonly string[];
  readonly result: string;
  readonly rule: Rule;
}

const GROUPS: Readonly<Record<string, readonly string[]>> = {
  I: ['int2', 'int4', 'int8'],
  F: ['float4', 'float8'],
  D: ['timestamp', 'timestamptz'],
};
/** Types that also take what a topic's column may be in place of them: a JSON value is text or a struct too. */
const LENIENT: Readonly<Record<string, { readonly type: string; readonly takes: RegExp }>> = {
  document: { type: 'json', takes: /^(json|text|other|.*\[\])$/ },
  binary_document: { type: 'jsonb', takes: /^(jsonb?|other|(other|json)\[\])$/ },
  words: { type: 'text', takes: /^(json|text)$/ },
};
const PREFERRED = ['float8', 'text', 'timestamptz', 'interval', 'bool'];

export function signaturesOf(rows: readonly Row[]): Signature[] {
  return rows.flatMap(([names, signatures, rule]) =>
    signatures.split('; ').flatMap((signature) => {
      const [group] = /\b[IFD]\b/.exec(signature) ?? [];
      const texts = GROUPS[group ?? '']?.map((type) => signature.replaceAll(/\b[IFD]\b/g, type)) ?? [signature];
      return texts.flatMap((text) => {
        const [list = '', result = ''] = (text === '*' ? '...any' : text).split(/ ?-> /);
        const parameters = list === '' ? [] : list.split(', ');
        return names.split(' ').map((name) => ({ name, parameters, result, rule }));
      });
    }),
  );
}

/** PostgreSQL's name for the type of a parameter. */
export function plainType(parameter: string): string {
  return LENIENT[parameter]?.type ?? parameter;
}

export interface Choice {
  readonly signature: Signature;
  /** The type for each argument; `any` if it stays as it is. */
  readonly types: readonly string[];
  /** What `T` stands for. */
  readonly common: string;
}

/** Undefined if the arguments do not convert to the parameters. */
function matched(signature: Signature, given: readonly string[]): Choice | undefined {
  const repeated = signature.parameters.at(-1)?.startsWith('...') ? signature.parameters.at(-1)!.slice(3) : undefined;
  const fixed = signature.parameters.slice(0, repeated === undefined ? undefined : -1);
  if (given.length < fixed.length || (repeated === undefined && given.length > fixed.length)) return undefined;
  const parameters = given.map((_, at) => fixed[at] ?? repeated!);
  const itemOf = (type: string): string => (type === UNKNOWN ? type : type.endsWith('[]') ? type.slice(0, -2) : '');
  const common = commonType(given.flatMap((type, at) => ({ T: type, 'T[]': itemOf(type) })[parameters[at]!] ?? []));
  if (!common) return undefined;
  const types = parameters.map((each) => (each === 'scalar' ? 'any' : plainType(each).replace(/^T\b/, common)));
  const fits = given.every((type, at) => {
    const parameter = parameters[at]!;
    if (parameter === 'scalar') return !type.endsWith('[]') && type !== OTHER;
    return (
      type === UNKNOWN || parameter === 'any' || (LENIENT[parameter]?.takes.test(type) ?? widens(type, types[at]!))
    );
  });
  return fits ? { signature, types, common } : undefined;
}

/** Chooses as PostgreSQL does: "Type Conversion" in its manual. Undefined if it would refuse the call. */
export function choose(signatures: readonly Signature[], values: readonly Value[]): Choice | undefined {
  const given = values.map(typeOf);
  const isOperator = !/^\w/.test(signatures[0]!.name) && given.length === 2;
  const other = isOperator && given.includes(UNKNOWN) ? given.find((type) => type !== UNKNOWN) : undefined;
  const scoreOf = ({ signature, types }: Choice): number[] => {
    const count = (test: (type: string, own: string) => boolean): number =>
      types.filter((type, at) => !signature.parameters[at]?.startsWith('T') && test(type, given[at]!)).length;
    return [
      Number(types.every((type) => type === other)),
      count((type, own) => type === own),
      count((type, own) => own !== UNKNOWN && type !== own && PREFERRED.includes(type)),
      count((type, own) => own === UNKNOWN && type === 'text'),
      count((type, own) => own === UNKNOWN && PREFERRED.includes(type)),
    ];
  };
  const choices = signatures
    .flatMap((signature) => matched(signature, given) ?? [])
    .map((choice) => ({ choice, score: scoreOf(choice) }));
  const order = (a: readonly number[], b: readonly number[]): number =>
    b.map((each, at) => each - a[at]!).find(Boolean) ?? 0;
  return choices.sort((a, b) => order(a.score, b.score))[0]?.choice;
}
