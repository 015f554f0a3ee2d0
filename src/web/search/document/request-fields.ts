import type { FormerNames } from '../../../decoding/index.ts';
import { type Field, findField, namesOf, typedField } from './field.ts';
import { type FieldTypes, NO_TYPES, typeOf } from './field-types.ts';

/** How a request compares values, for its warnings. */
export interface Compared {
  /** The fields that it uses as times, as it writes them. */
  readonly asTimes: Set<string>;
  /** It compares the key with a range of numbers. */
  hasKeyRange: boolean;
  /** The operands of `term` and `terms`, by field as the request writes it. */
  readonly terms: Map<string, Set<string>>;
  /** Sentences about operands that probably mean something else. */
  readonly doubts: Set<string>;
}

/** Finds the fields that one request names in one topic, and notes those that decide its result. */
export class RequestFields {
  /** The needed fields as the request writes them. */
  readonly asked = new Set<string>();
  /** Some records need all their fields, which are then read on demand. */
  mayReadAll = false;
  readonly compared: Compared = { asTimes: new Set(), hasKeyRange: false, terms: new Map(), doubts: new Set() };
  readonly #formerNames: FormerNames;
  readonly #types: FieldTypes;
  readonly #needed = new Map<string, Field>();

  constructor(formerNames: FormerNames = new Map(), types = NO_TYPES) {
    this.#types = types;
    this.#formerNames = formerNames;
  }

  /** Whether documents of the topic may have ids of their own. */
  get hasIds(): boolean {
    return this.#types.hasIds === true;
  }

  /** One field for each canonical name. */
  get needed(): readonly Field[] {
    return [...this.#needed.values()];
  }

  /** For a field that is only shown, or may stay unused. */
  find(asked: string): Field {
    const find = (name: string): Field => findField(name, (written) => this.#current(written));
    const field = find(asked);
    const [name = ''] = namesOf(field.name);
    const path = name === '@timestamp' ? name : /^value\.([^*]+)$/.exec(name)?.[1];
    const type = path === undefined || field.isKeyword ? undefined : typeOf(this.#types, path);
    if (type === undefined || (name === '@timestamp' && type.kind !== 'time')) return field;
    return typedField(type.name === path ? field : { ...find(`value.${type.name}`), asked }, type);
  }

  /** For a field that is matched, sorted by or aggregated. */
  need(asked: string | Field): Field {
    const field = typeof asked === 'string' ? this.find(asked) : asked;
    this.asked.add(field.asked);
    this.#needed.set(field.name, field);
    return field;
  }

  #current(name: string): string {
    if (this.#formerNames.size === 0) return name;
    return name.split('.').reduce((parent, part) => this.#formerNames.get(`${parent}.${part}`) ?? `${parent}.${part}`);
  }
}
