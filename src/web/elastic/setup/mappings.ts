import type { FieldKind, FieldRule, Mapping } from '../../ingest/index.ts';
import { listOf, Options, onlyEntry, SearchError } from '../../search/index.ts';

type Declared = Mapping['fields'][number];

const KINDS: ReadonlyMap<string, FieldKind> = new Map([
  ['keyword', 'keyword'],
  ['constant_keyword', 'keyword'],
  ['wildcard', 'keyword'],
  ['flattened', 'keyword'],
  ['date', 'date'],
  ['date_nanos', 'date'],
]);
/** The formats of dates that search reads without being told. */
const KNOWN_FORMAT =
  /^(?:(?:strict_)?date(?:_optional_time(?:_nanos)?|_time(?:_no_millis)?)?|epoch_(?:millis|second)|yyyy[-/]MM[-/]dd(?:(?: |'T')HH:mm:ss(?:\.S+)?(?:X+|Z+|'Z')?)?|dd\/MMM\/yyyy:HH:mm:ss Z)$/;
/** These tell Elasticsearch what to leave out of its index, or how to store it. Here every field can be searched. */
const ABOUT_STORAGE = [
  ...[
    'index',
    'enabled',
    'doc_values',
    'norms',
    'store',
    'index_options',
    'ignore_above',
    'ignore_malformed',
    'coerce',
  ],
  ...['scaling_factor', 'fielddata', 'eager_global_ordinals', 'term_vector', 'subobjects', 'meta', 'dims'],
  ...['time_series_dimension', 'time_series_metric', 'synthetic_source_keep'],
];

/** Reads `mappings`. Throws SearchError for what would change documents or results, and is not applied. */
export function readMapping(given: unknown): Mapping {
  const options = new Options(given ?? {}, 'mappings');
  const source = new Options(options.any('_source') ?? {}, '_source');
  source.only('enabled', true);
  source.end();
  options.only('dynamic', true, false);
  options.accept('_meta', '_data_stream_timestamp', 'date_detection', 'subobjects');
  const fields = fieldsIn(options.any('properties'), '');
  const rules = listOf(options.any('dynamic_templates')).flatMap((each) =>
    ruleOf(...onlyEntry(each, 'dynamic_templates')),
  );
  options.end();
  return { fields, rules };
}

/** `source`: these are the multi-fields of that field. */
function fieldsIn(properties: unknown, prefix: string, source?: string): Declared[] {
  return Object.entries(properties ?? {}).flatMap(([part, given]): Declared[] => {
    const name = prefix + part;
    const options = new Options(given, `mapping of ${name}`);
    const type = options.string('type') ?? 'object';
    const from = type === 'alias' ? options.string('path') : source;
    const inner = [
      ...fieldsIn(options.any('properties'), `${name}.`),
      ...fieldsIn(options.any('fields'), `${name}.`, name),
    ];
    const kind = kindOf(type, options);
    if (type === 'object' || type === 'nested') return inner;
    return [from === undefined ? [name, kind] : [name, kind, from], ...inner];
  });
}

/** Reads the remaining options. Numbers, addresses and booleans are recognized by their values, as texts are. */
function kindOf(type: string, options: Options): FieldKind {
  const formats = options.string('format')?.split('||') ?? [];
  const unknown = formats.find((format) => !KNOWN_FORMAT.test(format));
  if (unknown !== undefined)
    throw new SearchError(`dates in the [format] ${unknown} are not supported: send ISO 8601, or a number since 1970`);
  options.only('dynamic', true, false);
  options.only('analyzer', 'standard');
  options.accept(...ABOUT_STORAGE);
  options.end();
  return formats.find((format) => format.startsWith('epoch')) === 'epoch_second'
    ? 'seconds'
    : (KINDS.get(type) ?? 'text');
}

function ruleOf(name: string, given: unknown): FieldRule[] {
  const options = new Options(given, `dynamic template ${name}`);
  const patterns = (option: string): string[] => listOf(options.any(option)).map(String);
  const [types, match, unmatch] = [patterns('match_mapping_type'), patterns('match'), patterns('unmatch')];
  const [pathMatch, pathUnmatch] = [patterns('path_match'), patterns('path_unmatch')];
  const mapping = new Options(options.any('mapping') ?? {}, `dynamic template ${name}`);
  options.only('match_pattern', 'simple');
  options.end();
  // Every field has a `.keyword`.
  new Options(mapping.any('fields') ?? {}, `fields of the dynamic template ${name}`).end('keyword');
  const kind = kindOf(mapping.string('type') ?? 'text', mapping);
  const isForStrings =
    types.length === 0 ? match.length + pathMatch.length > 0 : types.some((type) => type === 'string' || type === '*');
  return isForStrings ? [{ kind, match, unmatch, pathMatch, pathUnmatch }] : [];
}

/** The part of the mapping that is stored, in Elasticsearch's form. */
export function shownMapping({ fields, rules }: Mapping): object {
  const typeOf = (kind: FieldKind) => (kind === 'seconds' ? { type: 'date', format: 'epoch_second' } : { type: kind });
  const own = fields.filter(([, kind, source]) => kind !== 'text' && source === undefined);
  return {
    dynamic_templates: rules.map(({ kind, match, unmatch, pathMatch, pathUnmatch }, at) => ({
      [`rule_${at}`]: {
        match_mapping_type: 'string',
        match,
        unmatch,
        path_match: pathMatch,
        path_unmatch: pathUnmatch,
        mapping: typeOf(kind),
      },
    })),
    properties: Object.fromEntries(own.map(([name, kind]) => [name, typeOf(kind)])),
  };
}
