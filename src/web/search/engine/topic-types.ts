import type { AnalyzerName, TimeFields } from '../../../config/index.ts';
import type { SearchablePartition, WebHost } from '../../api/index.ts';
import { joinMappings, type Setups, sharedSetups, templatesOf } from '../../ingest/index.ts';
import { declarations, type FieldTypes } from '../document/field-types.ts';

type Declared = Pick<FieldTypes, 'declared' | 'rules'> & { readonly times: TimeFields };

/** By the templates and the mapping that a topic has. */
const known = new WeakMap<Setups, Map<string, Declared>>();

/** What a request has asked the server already. Each saves a question, which adds up over hundreds of topics. */
export interface KnownFacts {
  readonly setups?: Setups | undefined;
  /** Any partition of the topic. */
  readonly stored?: SearchablePartition | undefined;
}

/** What templates, the topic's own mapping and its settings say about its fields. */
export async function topicTypes(
  host: WebHost,
  topic: string,
  analyzer: AnalyzerName,
  facts: KnownFacts = {},
): Promise<FieldTypes> {
  const [{ declared, rules, units }, hasIds] = await Promise.all([
    declaredOf(host, topic, facts),
    facts.stored?.hasIds ?? host.ownNode.ask('documentIds', topic),
  ]);
  return { declared, rules, units, hasIds: hasIds === true, isOfLogs: analyzer.startsWith('logs') };
}

/** The fields whose numbers are times, by `time.fields` or as dates of a mapping. */
export async function topicTimeFields(host: WebHost, topic: string): Promise<TimeFields> {
  const { times, units } = await declaredOf(host, topic);
  return [...new Map([...times, ...units])];
}

async function declaredOf(
  host: WebHost,
  topic: string,
  facts: KnownFacts = {},
): Promise<Declared & Pick<FieldTypes, 'units'>> {
  const [setups, units] = await Promise.all([
    facts.setups ?? host.shared.get(sharedSetups).current(),
    facts.stored?.timeFields ?? host.ownNode.ask('timeFields', topic),
  ]);
  const needsId = facts.stored === undefined && setups.all.some(({ kind }) => kind === 'mapping');
  const [{ topicId = '' } = {}] = needsId ? await host.ownNode.ask('topicTimes', [topic]) : [facts.stored];
  const [templates, own] = [await templatesOf(host, setups, topic, 'mapping'), setups.find('mapping', topicId, null)];
  const key = String([...templates.map((each) => setups.templates.indexOf(each)), own?.name]);
  const declared = known
    .getOrInsertComputed(setups, () => new Map())
    .getOrInsertComputed(key, () => {
      const mapping = joinMappings([setups.planOf(templates).mapping, ...(own === undefined ? [] : [own.content])]);
      const times = mapping.fields.flatMap(
        ([name, kind, source]): TimeFields =>
          source === undefined && (kind === 'date' || kind === 'seconds') ? [[name, kind === 'date' ? 'ms' : 's']] : [],
      );
      return { declared: declarations(mapping), rules: mapping.rules, times };
    });
  return { ...declared, units };
}
