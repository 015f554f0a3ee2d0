/**
 * Metadata and rules, which Confluent calls a schema's data contract. The registry keeps them; serializers apply them.
 */

type Texts = Readonly<Record<string, string>>;

export interface Metadata {
  /** Tags by field path; a path may contain wildcards. */
  readonly tags?: Readonly<Record<string, readonly string[]>>;
  readonly properties?: Texts;
  /** Names of the sensitive properties. */
  readonly sensitive?: readonly string[];
}

export interface Rule {
  readonly name?: string;
  readonly doc?: string;
  readonly kind: string;
  readonly mode: string;
  readonly type?: string;
  readonly tags?: readonly string[];
  readonly params?: Texts;
  readonly expr?: string;
  readonly onSuccess?: string;
  readonly onFailure?: string;
  readonly disabled: boolean;
}

export const PHASES = ['migrationRules', 'domainRules', 'encodingRules'] as const;

export type RuleSet = { readonly [Phase in (typeof PHASES)[number]]?: readonly Rule[] } & {
  readonly enableAt?: string;
};

export interface Contract {
  readonly metadata?: Metadata | undefined;
  readonly ruleSet?: RuleSet | undefined;
}

/** The property that distinguishes a schema from an otherwise equal earlier version. */
export const VERSION_PROPERTY = 'confluent:version';

/** Normalizes metadata: sorts keys, applies defaults, drops empty fields. Accepts any value found in the topic. */
export function toMetadata(value: unknown): Metadata | undefined {
  if (value === undefined || value === null) return undefined;
  const { tags, properties, sensitive } = fieldsOf(value);
  return filled({ tags: byName(tags, textSet), properties: byName(properties, String), sensitive: textSet(sensitive) });
}

/** Normalizes a rule set, like {@link toMetadata}. */
export function toRuleSet(value: unknown): RuleSet | undefined {
  if (value === undefined || value === null) return undefined;
  const fields = fieldsOf(value);
  const phases = PHASES.map((phase) => [phase, Array.isArray(fields[phase]) ? fields[phase].map(toRule) : []]);
  return filled({ ...Object.fromEntries(phases), enableAt: textOf(fields['enableAt']) });
}

export function contractOf(value: { readonly metadata?: unknown; readonly ruleSet?: unknown }): Contract {
  return { metadata: toMetadata(value.metadata), ruleSet: toRuleSet(value.ruleSet) };
}

function toRule(value: unknown): Rule {
  const { name, doc, kind, mode, type, tags, params, expr, onSuccess, onFailure, disabled } = fieldsOf(value);
  return filled({
    name: textOf(name),
    doc: textOf(doc),
    kind: textOf(kind) ?? 'TRANSFORM',
    mode: textOf(mode) ?? 'WRITEREAD',
    type: textOf(type),
    tags: textSet(tags),
    params: byName(params, String),
    expr: textOf(expr),
    onSuccess: textOf(onSuccess),
    onFailure: textOf(onFailure),
    disabled: disabled === true,
  });
}

/** Later arguments override tags and properties of the same name. */
export function mergeMetadata(...all: readonly (Metadata | undefined)[]): Metadata | undefined {
  const given = all.filter((each) => each !== undefined);
  if (given.length === 0) return undefined;
  return toMetadata({
    tags: Object.fromEntries(given.flatMap(({ tags = {} }) => Object.entries(tags))),
    properties: Object.fromEntries(given.flatMap(({ properties = {} }) => Object.entries(properties))),
    sensitive: given.flatMap(({ sensitive = [] }) => sensitive),
  });
}

/** A later rule replaces an earlier one of the same name, and keeps the later position. */
export function mergeRuleSets(...all: readonly (RuleSet | undefined)[]): RuleSet | undefined {
  const given = all.filter((each) => each !== undefined);
  if (given.length === 0) return undefined;
  const phases = PHASES.map((phase) => {
    const rules = given.flatMap((each) => each[phase] ?? []);
    const last = new Map(rules.map((rule, index) => [rule.name, index]));
    return [phase, rules.filter((rule, index) => last.get(rule.name) === index)];
  });
  return toRuleSet({ ...Object.fromEntries(phases), enableAt: given.findLast((each) => each.enableAt)?.enableAt });
}

export function withoutRules(ruleSet: RuleSet | undefined, names: readonly string[]): RuleSet | undefined {
  const phases = PHASES.map((phase) => [phase, ruleSet?.[phase]?.filter(({ name }) => !names.includes(name ?? ''))]);
  return ruleSet && toRuleSet({ ...ruleSet, ...Object.fromEntries(phases) });
}

/** Sets the version in the properties, or removes it. */
export function withVersion(metadata: Metadata | undefined, version: number | undefined): Metadata {
  return toMetadata({ ...metadata, properties: { ...metadata?.properties, [VERSION_PROPERTY]: version } })!;
}

/** Both contracts must be normalized by the functions in this file. */
export function isSameContract(left: Contract, right: Contract): boolean {
  return JSON.stringify([left.metadata, left.ruleSet]) === JSON.stringify([right.metadata, right.ruleSet]);
}

function fieldsOf(value: unknown): Readonly<Record<string, unknown>> {
  return typeof value === 'object' && value !== null ? (value as Record<string, unknown>) : {};
}

function textOf(value: unknown): string | undefined {
  return value === undefined || value === null || value === '' ? undefined : String(value);
}

function textSet(value: unknown): string[] {
  return Array.isArray(value) ? [...new Set(value.map(String))].sort() : [];
}

function byName<Value>(value: unknown, convert: (each: unknown) => Value): Record<string, Value> {
  const entries = Object.entries(fieldsOf(value)).filter(([, each]) => each !== undefined && each !== null);
  return Object.fromEntries(entries.sort(([a], [b]) => (a < b ? -1 : 1)).map(([name, each]) => [name, convert(each)]));
}

function filled<Result>(fields: object): Result {
  const isEmpty = (value: unknown): boolean =>
    value === undefined || (typeof value === 'object' && Object.keys(value as object).length === 0);
  return Object.fromEntries(Object.entries(fields).filter(([, value]) => !isEmpty(value))) as Result;
}
