import { parseSchema } from '../../schemas/index.ts';
import { contractOf, isSameContract } from './contract.ts';
import { type Candidate, keyOf, type Target } from './lookup.ts';
import { resolveReferences } from './references.ts';
import { contextOf } from './state/subject-names.ts';

/**
 * Chronik 0.2 formatted Protobuf differently. A schema that it stored keeps that text when it is registered under
 * further subjects, so that its id and GUID stay the same.
 */
export async function inEarlierLayout({ store, state, subject }: Target, candidate: Candidate): Promise<Candidate> {
  const { parsed, text, resolved } = candidate;
  if (parsed.type !== 'PROTOBUF') return candidate;
  const earlier = state
    .versionsAt(`:${contextOf(subject)}:`)
    .filter(({ type, value }) => type === parsed.type && value.guid === undefined)
    .filter((each) => keyOf(each.references) === keyOf(resolved) && isSameContract(contractOf(each.value), candidate));
  if (earlier.length === 0 || earlier.some(({ value }) => value.schema === text)) return candidate;
  const stored =
    text === parsed.text ? parsed : await parseSchema(parsed.type, text, resolveReferences(state, resolved));
  const same = await store.findIdentical(earlier, [stored.identity()]);
  return same === undefined ? candidate : { ...candidate, text: same.value.schema };
}
