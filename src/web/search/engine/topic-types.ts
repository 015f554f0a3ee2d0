import type { AnalyzerName } from '../../../config/index.ts';
import type { WebHost } from '../../api/index.ts';
import { joinMappings, type Setups, sharedSetups, templatesOf } from '../../ingest/index.ts';
import { declarations, type FieldTypes } from '../document/field-types.ts';

type Declared = Pick<FieldTypes, 'declared' | 'rules'>;

/** By the templates and the mapping that a topic has. */
const known = new WeakMap<Setups, Map<string, Declared>>();

/** What templates, the topic's own mapping and its settings say about its fields. */
export async function topicTypes(host: WebHost, topic: string, analyzer: AnalyzerName): Promise<FieldTypes> {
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
      return { declared: declarations(mapping), rules: mapping.rules };
    });
  return { ...declared, units, isOfLogs: analyzer.startsWith('logs') };
}
