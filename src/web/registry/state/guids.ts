import { createHash } from 'node:crypto';
import { contractOf, PHASES, type Rule } from '../contract.ts';

interface Content {
  readonly schemaType?: string;
  readonly references?: readonly { readonly name: string; readonly subject: string; readonly version: number }[];
  readonly metadata?: unknown;
  readonly ruleSet?: unknown;
  readonly schema: string;
}

const MARK = Buffer.of(1);

/**
 * The GUID that Confluent's registry derives from a schema. It leaves out the type, so different schemas can have the
 * same one.
 */
export function confluentGuid(content: Content): string {
  const { metadata, ruleSet } = contractOf(content);
  const parts: (string | Buffer | undefined)[][] = [[content.schema]];
  for (const { name, subject, version } of content.references ?? []) {
    const number = Buffer.alloc(4);
    number.writeInt32BE(version | 0);
    parts.push([name, subject, number]);
  }
  if (metadata !== undefined)
    parts.push([MARK], flat(metadata.tags), flat(metadata.properties), [...(metadata.sensitive ?? [])]);
  if (ruleSet !== undefined)
    parts.push([MARK], PHASES.flatMap((phase) => ruleSet[phase] ?? []).flatMap(ruleParts), [ruleSet.enableAt]);
  const hash = createHash('md5');
  for (const part of parts.flat()) if (part !== undefined) hash.update(part);
  return toGuid(hash.digest());
}

function ruleParts({ name, doc, kind, mode, type, tags = [], params, expr, onSuccess, onFailure, disabled }: Rule) {
  return [
    name,
    doc,
    kind,
    mode,
    type,
    ...tags,
    ...flat(params),
    expr,
    onSuccess,
    onFailure,
    disabled ? MARK : undefined,
  ];
}

/** Sorts again, because JavaScript objects put numeric keys first. */
function flat(byName: Readonly<Record<string, string | readonly string[]>> = {}): string[] {
  return Object.entries(byName)
    .sort(([a], [b]) => (a < b ? -1 : 1))
    .flat(2);
}

/** The GUID that Chronik 0.2 gave a schema. Records have it in their headers, so it stays valid. */
export function earlierGuid({
  schemaType = 'AVRO',
  references = [],
  metadata = null,
  ruleSet = null,
  schema,
}: Content): string {
  const named = references.map(({ name, subject, version }) => [name, subject, version]);
  const hash = createHash('md5').update(JSON.stringify([schemaType, named, metadata, ruleSet]));
  return toGuid(hash.update(schema).digest());
}

/** Formats a digest as a UUID. */
export function toGuid(digest: Buffer): string {
  return digest.toString('hex').replace(/^(.{8})(.{4})(.{4})(.{4})/, '$1-$2-$3-$4-');
}
