import type { FormerNames } from '../../../decoding/index.ts';
import type { FieldPath } from '../types/field-type.ts';
import type { Syntax } from './syntax.ts';
import { DECODED_KEY, DECODED_VALUE } from './topic-table.ts';
import type { Synonyms } from './typed-values.ts';
import type { Uses } from './uses.ts';

/** The renamed fields that one query calls by a former name. */
export class RenamedFields {
  /** The words of the query, and the current names of those fields. */
  readonly words: ReadonlySet<string>;
  readonly warnings = new Set<string>();
  readonly #topic: string;
  /** By the path of their parent, without lists and maps. */
  readonly #synonyms = new Map<string, Map<string, string>>();

  /** Lets each use of a former name count for the current one too. */
  constructor(topic: string, formerNames: FormerNames, syntax: Syntax, uses: Uses) {
    this.#topic = topic;
    const words = new Set(syntax.words);
    this.words = words;
    const inTexts = new Set(formerNames.size === 0 ? [] : [...words].flatMap((word) => word.split(/\W+/)));
    for (const [formerPath, currentPath] of formerNames) {
      const parents = currentPath.split('.').filter((name) => name !== '*');
      const [former, current] = [formerPath.slice(formerPath.lastIndexOf('.') + 1), parents.pop()!];
      const word = former.toLowerCase();
      if (uses.has(word, 'whole', 'entered') || (syntax.choosesColumns && words.has(word))) {
        const parent = parents.join('.');
        this.#synonyms.set(parent, (this.#synonyms.get(parent) ?? new Map()).set(former, current));
        uses.share(word, current.toLowerCase());
        words.add(current.toLowerCase());
      }
      const holders = [parents[0] === 'key' ? DECODED_KEY : DECODED_VALUE, ...parents.slice(1)];
      if (inTexts.has(word) && holders.some((name) => uses.has(name.toLowerCase(), 'json')))
        this.warnings.add(`${former} in ${topic} is now called ${current}, and JSON has only that name`);
    }
  }

  /** For the fields of the object at `path`. `names` are those of all its fields or columns, which take precedence. */
  within(path: FieldPath, names: Iterable<string>): Synonyms | undefined {
    const [first, ...rest] = path;
    const parents = first === DECODED_KEY ? ['key', ...rest] : ['value', ...(first === DECODED_VALUE ? rest : path)];
    const all = this.#synonyms.get(parents.filter((name) => name !== null).join('.'));
    if (all === undefined) return undefined;
    const taken = new Set([...names].map((name) => name.toLowerCase()));
    const free = new Map<string, string>();
    for (const [former, current] of all) {
      const word = former.toLowerCase();
      if (word === current.toLowerCase() || !taken.has(current.toLowerCase())) continue;
      if (!taken.has(word)) free.set(former, current);
      else if (![...free.keys()].some((each) => each.toLowerCase() === word))
        this.warnings.add(
          `${former} in ${this.#topic} is now called ${current}; the former name has only the values of records that do not follow the schema`,
        );
      taken.add(word);
    }
    return free;
  }
}
