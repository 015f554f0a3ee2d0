import { nearestName } from '../config/index.ts';

/** A mistake in what a user wrote. The message begins with its place, such as `seed.yaml:12`. */
export class InputError extends Error {
  override readonly name = 'InputError';
}

export type Path = readonly (string | number)[];

/** Names the place of a value for messages. */
export type Locate = (path: Path) => string;

/** A number whose digits a JavaScript number would change, as `JSON.rawJSON` keeps it. */
function digitsOf(value: unknown): string | undefined {
  return (value as { readonly rawJSON?: string } | null)?.rawJSON;
}

function isObject(value: unknown): value is Readonly<Record<string, unknown>> {
  return typeof value === 'object' && value !== null && !Array.isArray(value) && digitsOf(value) === undefined;
}

/** Reads the fields of an object that a user wrote. Null counts as absent. All methods throw InputError. */
export class Fields {
  readonly #object: Readonly<Record<string, unknown>>;
  readonly #locate: Locate;
  readonly #path: Path;

  constructor(value: unknown, known: readonly string[], locate: Locate, path: Path = []) {
    this.#locate = locate;
    this.#path = path;
    const names = known.length === 0 ? 'there are none' : `the fields are ${known.join(', ')}`;
    if (!isObject(value)) throw this.mistake(`this must be an object; ${names}`);
    this.#object = value;
    const unknown = Object.keys(value).find((name) => !known.includes(name));
    if (unknown === undefined) return;
    const nearest = nearestName(unknown, known);
    // In braces, the part of a password after a comma becomes the name of a field.
    if (nearest === undefined && known.includes('password')) {
      throw this.mistake(`unknown field; ${names}. Put a password in quotes`, unknown);
    }
    const hint = nearest === undefined ? names : `did you mean ${nearest}?`;
    throw this.mistake(`unknown field "${unknown}"; ${hint}`, unknown);
  }

  /** The place of this object, or of something in it. */
  place(...path: Path): string {
    return this.#locate([...this.#path, ...path]);
  }

  mistake(message: string, ...path: Path): InputError {
    return new InputError(`${this.place(...path)}: ${message}`);
  }

  /** For `fields.text('name') ?? fields.missing('name')`. */
  missing(name: string): never {
    throw this.mistake(`${name} is missing`);
  }

  any(name: string): unknown {
    return this.#object[name] ?? undefined;
  }

  text(name: string): string | undefined {
    return this.#checked(name, 'a string', (value) => typeof value === 'string');
  }

  requiredText(name: string): string {
    return this.text(name) || this.missing(name);
  }

  /** Also accepts a number in quotes, as templates write it. */
  integer(name: string, min = 0, max = 2 ** 31 - 1): number | undefined {
    const given = this.any(name);
    if (given === undefined) return undefined;
    const value = typeof given === 'string' && /^-?\d+$/.test(given) ? Number(given) : given;
    if (typeof value === 'number' && Number.isInteger(value) && value >= min && value <= max) return value;
    throw this.mistake(`${name} must be a whole number from ${min} to ${max}`, name);
  }

  number(name: string): number | undefined {
    const given = digitsOf(this.any(name)) ?? this.any(name);
    const value = typeof given === 'string' && given.trim() !== '' ? Number(given) : given;
    if (value === undefined || Number.isFinite(value)) return value as number | undefined;
    throw this.mistake(`${name} must be a number`, name);
  }

  flag(name: string): boolean {
    const isValid = (value: unknown): boolean => typeof value === 'boolean' || value === 'true' || value === 'false';
    return String(this.#checked(name, 'true or false', isValid)) === 'true';
  }

  choice<Choice extends string>(name: string, choices: readonly Choice[]): Choice | undefined {
    const value = this.text(name);
    if (value === undefined || choices.includes(value as Choice)) return value as Choice | undefined;
    const nearest = nearestName(value, choices);
    const hint = nearest === undefined ? `it must be one of ${choices.join(', ')}` : `did you mean ${nearest}?`;
    throw this.mistake(`unknown ${name} "${value}"; ${hint}`, name);
  }

  list(name: string): readonly unknown[] {
    return this.#checked(name, 'a list', Array.isArray) ?? [];
  }

  texts(name: string): readonly string[] {
    const isValid = (value: unknown): boolean =>
      Array.isArray(value) && value.every((each) => typeof each === 'string');
    return this.#checked(name, 'a list of strings', isValid) ?? [];
  }

  /** A list of objects. A string in it stands for an object with only the field `short`. */
  objects(name: string, known: readonly string[], short?: string): Fields[] {
    return this.list(name).map((each, index) => {
      const value = short !== undefined && typeof each === 'string' ? { [short]: each } : each;
      return new Fields(value, known, this.#locate, [...this.#path, name, index]);
    });
  }

  /** An object of settings, with their values as Kafka takes them. */
  settings(name: string): { readonly name: string; readonly value: string; readonly place: string }[] {
    const given = this.#checked<object>(name, 'an object with settings by their names', isObject) ?? {};
    return Object.entries(given).map(([setting, value]) => {
      if (value === null || isObject(value)) throw this.mistake(`${setting} needs a plain value`, name, setting);
      return { name: setting, value: digitsOf(value) ?? String(value), place: this.place(name, setting) };
    });
  }

  #checked<Value>(name: string, expected: string, isValid: (value: unknown) => boolean): Value | undefined {
    const value = this.any(name);
    if (value === undefined || isValid(value)) return value as Value | undefined;
    throw this.mistake(`${name} must be ${expected}`, name);
  }
}
