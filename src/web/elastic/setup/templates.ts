import type { Template, TopicPlan } from '../../ingest/index.ts';
import { dailyName, durationMs, isObject, listOf, Options, SearchError } from '../../search/index.ts';
import { readMapping, shownMapping } from './mappings.ts';

export type TemplateKind = 'index_template' | 'template' | 'component_template';

/** Settings for Elasticsearch's speed and limits, which change neither documents nor results. */
const TUNING =
  /^(?:refresh_interval|codec|number_of_routing_shards|auto_expand_replicas|lifecycle\.rollover_alias|max_\w+|query\.default_field|mapping\.(?:\w+\.limit|total_fields\.\w+|ignore_malformed)|(?:translog|merge|routing\.allocation|unassigned|sort)\..+)$/;
const PATTERNS_MAX = 100;

/** Throws SearchError for a part that would not be applied. */
export function readTemplate(kind: TemplateKind, body: unknown): Template {
  const options = new Options(body ?? {}, kind);
  const indexPatterns = kind === 'component_template' ? [] : listOf(options.any('index_patterns')).map(String);
  const isValid = indexPatterns.length <= PATTERNS_MAX && indexPatterns.every((each) => /^[\w.*-]{1,249}$/.test(each));
  if (kind !== 'component_template' && (indexPatterns.length === 0 || !isValid))
    throw options.wrong('index_patterns', `1 to ${PATTERNS_MAX} names of topics, perhaps with *`);
  const priority = options.number(kind === 'template' ? 'order' : 'priority') ?? 0;
  const components = kind === 'index_template' ? listOf(options.any('composed_of')).map(String) : [];
  const inner = kind === 'template' ? options : new Options(options.any('template') ?? {}, 'template');
  const plan = readPlan(inner);
  inner.end('version');
  // Every topic is a data stream.
  options.end('version', '_meta', 'data_stream');
  const patterns = indexPatterns.flatMap((pattern) => [pattern, dailyName(pattern)?.topic ?? []].flat());
  return { ...plan, indexPatterns, patterns, priority, components };
}

/** Reads the parts that a template shares with the request that creates an index. */
export function readPlan(options: Options): TopicPlan {
  if (Object.keys(options.any('aliases') ?? {}).length > 0)
    throw new SearchError(
      '[aliases] are not supported: topics have none, so search them with a pattern such as logs-*',
    );
  const given = flatSettings(options.any('settings') ?? {}, '').filter(([name]) => !TUNING.test(name));
  const settings = new Options(Object.fromEntries(given), 'settings');
  const partitions = settings.integer('number_of_shards', 1, 10_000);
  const replicas = settings.integer('number_of_replicas', 0, 10);
  const policy = settings.string('lifecycle.name');
  settings.end();
  const lifecycle = new Options(options.any('lifecycle') ?? {}, 'lifecycle');
  const retention = lifecycle.string('data_retention');
  lifecycle.only('enabled', true);
  lifecycle.end();
  return {
    mapping: readMapping(options.any('mappings')),
    ...(partitions !== undefined && { partitions }),
    ...(replicas !== undefined && { replicas }),
    ...(policy !== undefined && { policy }),
    ...(retention !== undefined && { retentionMs: Math.ceil(durationMs(retention)) }),
  };
}

/** Settings can be nested or dotted, with or without `index.`. */
function flatSettings(value: unknown, name: string): (readonly [name: string, value: unknown])[] {
  if (!isObject(value)) return [[name.replace(/^\.(?:index\.)?/, ''), value]];
  return Object.entries(value).flatMap(([part, each]) => flatSettings(each, `${name}.${part}`));
}

/** The part of the template that is stored, in Elasticsearch's form. */
export function shownTemplate(kind: TemplateKind, template: Template): object {
  const { indexPatterns, priority, components, partitions, replicas, policy, retentionMs, mapping } = template;
  const inner = {
    settings: { index: { number_of_shards: partitions, number_of_replicas: replicas, 'lifecycle.name': policy } },
    mappings: shownMapping(mapping),
    lifecycle: retentionMs === undefined ? undefined : { data_retention: `${retentionMs}ms` },
  };
  if (kind === 'template') return { index_patterns: indexPatterns, order: priority, ...inner };
  if (kind === 'component_template') return { template: inner };
  return { index_patterns: indexPatterns, priority, composed_of: components, template: inner };
}
