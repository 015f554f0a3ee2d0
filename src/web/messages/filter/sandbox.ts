import type { QuickJSContext, QuickJSHandle, QuickJSSyncVariant, QuickJSWASMModule } from 'quickjs-emscripten-core';
import { toJson } from '../../../decoding/index.ts';
import { FilterMemory, MEMORY_BYTES_MAX } from './filter-memory.ts';
import { VARIABLES, type Variable, type Variables } from './variables.ts';

const STACK_BYTES_MAX = 256 * 1024;
/** For one record. */
const RUN_MS_MAX = 500;

/** What is wrong with a filter, in its own lines and columns, which count from 1. */
export interface FilterFault {
  readonly message: string;
  readonly line?: number;
  readonly column?: number;
}

/** The filter can't be used, or not any longer. */
export class FilterError extends Error {
  override readonly name = 'FilterError';
  readonly fault: FilterFault;
  constructor(fault: FilterFault) {
    super(
      `the filter: ${fault.message}${fault.line === undefined ? '' : ` (line ${fault.line}, column ${fault.column ?? 1})`}`,
    );
    this.fault = fault;
  }
}

async function loadInterpreter(memory: FilterMemory): Promise<QuickJSWASMModule> {
  const [{ newQuickJSWASMModuleFromVariant, newVariant }, { default: variant }] = await Promise.all([
    import('quickjs-emscripten-core'),
    import('@jitl/quickjs-wasmfile-release-sync'),
  ]);
  const { wasmMemory } = memory;
  return newQuickJSWASMModuleFromVariant(newVariant(variant as unknown as QuickJSSyncVariant, { wasmMemory }));
}

function outOfMemory(): FilterError {
  return new FilterError({ message: `it takes more than ${MEMORY_BYTES_MAX / 1024 / 1024} MB` });
}

/**
 * Turns a record, which comes as the JSON of the variables that the filter uses, into 0 or 1. Large integers are marked, as JSON.parse would
 * round them.
 */
function entranceFor(used: readonly Variable[]): string {
  const parameters = VARIABLES.map((name) => (used.includes(name) ? `r[${used.indexOf(name)}]` : 'undefined'));
  return String.raw`(filter) => {
    const { parse } = JSON;
    const revive = (_, value) => typeof value === 'string' && value.startsWith('\0n') ? BigInt(value.slice(2)) : value;
    return (text, isMarked) => {
      const r = isMarked ? parse(text, revive) : parse(text);
      return filter(${parameters.join(',')}) ? 1 : 0;
    };
  }`;
}

/**
 * Building a long text is one step for the interpreter, which looks at the time between steps only, and goes on long after the memory has
 * run out.
 */
const SHORT_TEXTS = `for (const name of ['repeat', 'padStart', 'padEnd']) {
  const original = String.prototype[name];
  String.prototype[name] = function (count, fill) {
    if (count * (name === 'repeat' ? this.length : 1) > 10_000) throw new RangeError('the text gets too long');
    return original.call(this, count, fill);
  };
}`;

/** Runs a filter in an interpreter of its own: it reaches nothing but the record, and is collected as a whole. */
export class Sandbox {
  readonly #memory: FilterMemory;
  readonly #context: QuickJSContext;
  readonly #filter: QuickJSHandle;
  readonly #used: readonly Variable[];
  #endMs = Number.POSITIVE_INFINITY;

  private constructor(module: QuickJSWASMModule, memory: FilterMemory, code: string) {
    this.#memory = memory;
    const runtime = module.newRuntime();
    runtime.setMemoryLimit(MEMORY_BYTES_MAX);
    runtime.setMaxStackSize(STACK_BYTES_MAX);
    runtime.setInterruptHandler(() => performance.now() > this.#endMs);
    this.#context = runtime.newContext();
    // Any way to reach a variable has its name somewhere, except for code that makes code.
    const makesCode = /\b(?:eval|Function|constructor)\b|\\u/.test(code);
    this.#used = VARIABLES.filter((name) => makesCode || new RegExp(`\\b${name}\\b`).test(code));
    this.#valueOf(this.#context.evalCode(SHORT_TEXTS));
    const filter = this.#compile(code);
    const entrance = this.#valueOf(this.#context.evalCode(entranceFor(this.#used)));
    this.#filter = this.#valueOf(this.#context.callFunction(entrance, this.#context.undefined, filter));
  }

  /** `code` is an expression or the body of a function. Throws FilterError. */
  static async create(code: string): Promise<Sandbox> {
    const memory = new FilterMemory();
    return new Sandbox(await loadInterpreter(memory), memory, code);
  }

  /** Throws FilterError with what the filter throws. */
  test(variables: Variables): boolean {
    const context = this.#context;
    const values = this.#used.map((name) => variables[name]);
    const plain = quickJson(values) ?? toJson(values);
    const isMarked = /\d{16}/.test(plain);
    const json = isMarked ? toJson(marked(values)) : plain;
    if (!this.#memory.hasRoomFor(json)) throw outOfMemory();
    const text = context.newString(json);
    this.#endMs = performance.now() + RUN_MS_MAX;
    try {
      const result = this.#valueOf(
        context.callFunction(this.#filter, context.undefined, text, isMarked ? context.true : context.false),
      );
      const isMatch = context.getNumber(result) === 1;
      result.dispose();
      return isMatch;
    } finally {
      text.dispose();
    }
  }

  #compile(code: string): QuickJSHandle {
    const exact = withExactIntegers(code);
    const parameters = `(${VARIABLES.join(',')}) =>`;
    const expression = this.#context.evalCode(`${parameters} (\n${exact}\n)`, 'filter');
    if (expression.error === undefined) return expression.value;
    const body = this.#context.evalCode(`${parameters} {\n${exact}\n}`, 'filter');
    const isBody = /\breturn\b|;/.test(code);
    if (body.error === undefined && isBody) return body.value;
    throw this.#failure((isBody ? body.error : undefined) ?? expression.error);
  }

  #valueOf(result: { value?: QuickJSHandle; error?: QuickJSHandle | undefined }): QuickJSHandle {
    if (result.error !== undefined) throw this.#failure(result.error);
    return result.value!;
  }

  #failure(error: QuickJSHandle): FilterError {
    // Without memory the interpreter can neither make an error nor describe one.
    if (this.#memory.isExceeded) return outOfMemory();
    const thrown = this.#context.dump(error) as { name?: string; message?: string; stack?: string } | string;
    error.dispose();
    if (typeof thrown !== 'object' || thrown === null) return new FilterError({ message: String(thrown) });
    const { name, message = '', stack = '' } = thrown;
    if (name === 'InternalError' && message === 'interrupted')
      return new FilterError({ message: `it takes longer than ${RUN_MS_MAX} ms for a record` });
    if (name === 'InternalError' && message === 'out of memory') return outOfMemory();
    const [, line, column] = /filter:(\d+)(?::(\d+))?/.exec(stack) ?? [];
    // The filter begins in the second line of what is compiled.
    return new FilterError({
      message,
      ...(line === undefined ? {} : { line: Math.max(1, Number(line) - 1), column: Number(column ?? 1) }),
    });
  }
}

/** Undefined if a value needs more than JSON.stringify: large integers, which it refuses, and bytes. */
function quickJson(values: readonly unknown[]): string | undefined {
  try {
    const text = JSON.stringify(values);
    return text.includes('"type":"Buffer"') ? undefined : text;
  } catch {
    return undefined;
  }
}

/** An integer that no double equals is meant as it stands there: it is compared with exact values. */
function withExactIntegers(code: string): string {
  const tokens = /'(?:[^'\\\n]|\\.)*'|"(?:[^"\\\n]|\\.)*"|`(?:[^`\\]|\\.)*`|(?<![\w$.])\d{16,}(?![\w$.])/g;
  return code.replace(tokens, (token) =>
    /^\d/.test(token) && !Number.isSafeInteger(Number(token)) ? `${token}n` : token,
  );
}

function marked(value: unknown): unknown {
  if (typeof value === 'bigint') return `\0n${value}`;
  if (Array.isArray(value)) return value.map(marked);
  if (typeof value !== 'object' || value === null || value.constructor !== Object) return value;
  return Object.fromEntries(Object.entries(value).map(([name, each]) => [name, marked(each)]));
}
