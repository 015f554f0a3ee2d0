import type { AnalyzerName, TimeFields } from '../../../config/index.ts';
import type { WebHost } from '../../api/index.ts';
import { joinMappings, type Setups, sharedSetups, templatesOf } from '../../ingest/index.ts';
import { declarations, type FieldTypes } from '../document/field-types.ts';

type Declared = Pick<FieldTypes, 'declared' | 'rules'> & { readonly times: TimeFields };

/** By the templates and the mapping that a topic has. */
const known = new WeakMap<Setups, Map<string, Declared>>();

/** What templates, the topic's own mapping and its settings say about its fields. */
export async function topicTypes(host: WebHost, topic: string, analyzer: AnalyzerName): Promise<FieldTypes> {
  const [{ declared, rules, units }, hasIds] = await Promise.all([
    declaredOf(host, topic),
    host.ownNode.ask('documentIds', topic),
  ]);
  return { declared, rules, units, hasIds: hasIds === true, isOfLogs: analyzer.startsWith('logs') };
}

/** The fields whose numbers are times, by `time.fields` or as dates of a mapping. */
export async function topicTimeFields(host: WebHost, topic: string): Promise<TimeFields> {
  const { times, units } = await declaredOf(host, topic);
  return [...new Map([...times, ...units])];
}

async function declaredOf(host: WebHost, topic: string): Promise<Declared & Pick<FieldTypes, 'units'>> {
  const [setups, units] = await Promise.all([
    host.shared.get(sharedSetups).current(),
    host.ownNode.ask('timeFields', topic),
  ]);
  const hasMappings = setups.all.some(({ kind }) => kind === 'mapping');
  const [{ topicId = '' } = {}] = hasMappings ? await host.ownNode.ask('topicTimes', [topic]) : [];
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
