import { isObject } from '../../base/index.ts';
import { type Metadata, PHASES, type Rule, type RuleSet, toMetadata, toRuleSet } from './contract.ts';
import { errors, InvalidSchemaError } from './errors.ts';

const RULE_NAME = /^[\p{L}_][\p{L}\p{Nd}_-]{0,255}$/u;
const KINDS = ['TRANSFORM', 'CONDITION'];
const MIGRATION_MODES = ['UPGRADE', 'DOWNGRADE', 'UPDOWN'];
const RECORD_MODES = ['WRITE', 'READ', 'WRITEREAD'];
const ENVIRONMENTS = ['ALL', 'CLIENT', 'GATEWAY', 'SERVER', 'NONE'];

/** A check for a field, and its description for error messages. */
type Form = readonly [fits: (value: unknown) => boolean, name: string];

const TEXT: Form = [(value) => typeof value !== 'object', 'a text'];
const LIST: Form = [(value) => Array.isArray(value) && value.every(TEXT[0]), 'a list of texts'];
const TEXTS: Form = [(value) => isObject(value) && Object.values(value).every(TEXT[0]), 'an object with texts'];
const LISTS: Form = [
  (value) => isObject(value) && Object.values(value).every(LIST[0]),
  'an object with lists of texts',
];
const RULES: Form = [Array.isArray, 'a list of rules'];
const METADATA = { tags: LISTS, properties: TEXTS, sensitive: LIST };
const RULE_SET = { migrationRules: RULES, domainRules: RULES, encodingRules: RULES, enableAt: TEXT };
const RULE: Readonly<Record<keyof Rule, Form>> = {
  name: TEXT,
  doc: TEXT,
  kind: TEXT,
  mode: TEXT,
  type: TEXT,
  tags: LIST,
  params: TEXTS,
  expr: TEXT,
  onSuccess: TEXT,
  onFailure: TEXT,
  disabled: [(value) => typeof value === 'boolean', 'true or false'],
};

/** Reads metadata from the field `where` of a request. */
export function readMetadata(value: unknown, where: string): Metadata | undefined {
  const problem = formProblem(value ?? {}, METADATA, where);
  if (problem !== undefined) throw new InvalidSchemaError(problem);
  return toMetadata(value);
}

/** Reads rules from the field `where` of a request. */
export function readRuleSet(value: unknown, where: string): RuleSet | undefined {
  const check = (problem: string | undefined): void => {
    if (problem !== undefined) throw errors.invalidRules(problem);
  };
  check(formProblem(value ?? {}, RULE_SET, where));
  const ruleSet = toRuleSet(value);
  if (ruleSet === undefined) return undefined;
  check(choiceProblem(ruleSet.enableAt ?? 'ALL', ENVIRONMENTS, `${where}.enableAt`));
  const names = new Set<string | undefined>();
  for (const phase of PHASES)
    for (const [index, rule] of (ruleSet[phase] ?? []).entries()) {
      const at = `${where}.${phase}[${index}]`;
      check(formProblem((value as RuleSet)[phase]![index], RULE, at));
      check(ruleProblem(rule, phase === 'migrationRules' ? MIGRATION_MODES : RECORD_MODES, at));
      if (names.has(rule.name)) check(`${where} has two rules with the name '${rule.name}'`);
      names.add(rule.name);
    }
  return ruleSet;
}

function ruleProblem(
  { name = '', type, kind, mode, onSuccess, onFailure }: Rule,
  modes: readonly string[],
  at: string,
): string | undefined {
  if (!RULE_NAME.test(name))
    return `${at}.name must begin with a letter or _, and have up to 256 letters, digits, _ and -`;
  if (type === undefined) return `${at} has no type, such as CEL or ENCRYPT`;
  if (mode !== modes.at(-1) && `${onSuccess}${onFailure}`.includes(','))
    return `${at} has two actions, which needs the mode ${modes.at(-1)}`;
  return choiceProblem(kind, KINDS, `${at}.kind`) ?? choiceProblem(mode, modes, `${at}.mode`);
}

function choiceProblem(value: string, choices: readonly string[], at: string): string | undefined {
  return choices.includes(value) ? undefined : `${at} is ${value}; it can be ${choices.join(', ')}`;
}

/** Rejects unknown fields: dropping a misspelled one could, for example, silently disable a field's encryption. */
function formProblem(value: unknown, forms: Readonly<Record<string, Form>>, where: string): string | undefined {
  if (!isObject(value)) return `${where} must be an object`;
  for (const [name, each] of Object.entries(value)) {
    if (each === null) continue;
    if (!Object.hasOwn(forms, name)) return `${where}.${name} is unknown; there are ${Object.keys(forms).join(', ')}`;
    if (!forms[name]![0](each)) return `${where}.${name} must be ${forms[name]![1]}`;
  }
  return undefined;
}
