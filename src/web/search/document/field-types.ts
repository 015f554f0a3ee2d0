import { namePattern } from '../../../base/index.ts';
import type { TimeFields, TimeUnit } from '../../../config/index.ts';
import type { FieldKind, FieldRule, Mapping } from '../../ingest/index.ts';

/** What is declared about the fields of a topic's values. Plain data, for threads. */
export interface FieldTypes {
  /** The setting `document.ids`. */
  readonly hasIds?: boolean;
  /** A line for each field. One text is copied to a thread far faster than the thousands of entries of Filebeat's template. */
  readonly declared: string;
  readonly rules: readonly FieldRule[];
  /** The topic's `time.fields`. */
  readonly units: TimeFields;
  readonly isOfLogs: boolean;
}

export type FieldType =
  /** `isInferred`: only a rule for strings says so, and the values may be dates. */
  | { readonly kind: 'keyword' | 'text'; readonly name: string; readonly isInferred?: boolean }
  | { readonly kind: 'time'; readonly name: string; readonly unit: TimeUnit };

export const NO_TYPES: FieldTypes = { declared: '', rules: [], units: [], isOfLogs: false };

/** The namespaces of OpenTelemetry's conventions for resources, and the Collector's name for all attributes. */
const RESOURCE_ATTRIBUTE =
  /^resource\.(?:attributes|service|deployment|telemetry|host|os|process|container|k8s|cloud|faas)\./;

export function declarations({ fields }: Mapping): string {
  return `${fields.map((field) => `\n${JSON.stringify(field)}`).join('')}\n`;
}

/** The type of a dotted name in the value, with the name of the field that has its values. */
export function typeOf(types: FieldTypes, asked: string): FieldType | undefined {
  const [, ownKind, name = asked] = lookUp(types, asked) ?? [];
  // An alias has the type of its field, and a multi-field its own.
  const kind = name === asked || asked.startsWith(`${name}.`) ? ownKind : lookUp(types, name)?.[1];
  const unit = types.units.find(([path]) => path === name)?.[1];
  if (unit !== undefined) return { kind: 'time', name, unit };
  const found = kind ?? inferredKind(types, name);
  if (found === 'date' || found === 'seconds') return { kind: 'time', name, unit: found === 'date' ? 'ms' : 's' };
  if (found === undefined && name === asked) return undefined;
  return { kind: found ?? 'text', name, isInferred: kind === undefined };
}

function lookUp({ declared }: FieldTypes, name: string): Mapping['fields'][number] | undefined {
  const at = declared.indexOf(`\n[${JSON.stringify(name)},`);
  return at < 0 ? undefined : JSON.parse(declared.slice(at, declared.indexOf('\n', at + 1)));
}

function inferredKind(types: FieldTypes, name: string): FieldKind | undefined {
  const parts = name.split('.');
  // The fields within a flattened one.
  if (parts.some((_, at) => lookUp(types, parts.slice(0, at).join('.'))?.[1] === 'keyword')) return 'keyword';
  const fits = (wanted: readonly string[], unwanted: readonly string[], text: string): boolean => {
    const matches = (pattern: string): boolean => namePattern(pattern)(text);
    return (wanted.length === 0 || wanted.some(matches)) && !unwanted.some(matches);
  };
  const rule = types.rules.find(
    (each) => fits(each.match, each.unmatch, parts.at(-1)!) && fits(each.pathMatch, each.pathUnmatch, name),
  );
  if (rule !== undefined) return rule.kind;
  return (types.isOfLogs && name.startsWith('resource.')) || RESOURCE_ATTRIBUTE.test(name) ? 'keyword' : undefined;
}
