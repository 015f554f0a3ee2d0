import { toJson } from '../../../decoding/index.ts';
import type { PipelineStep, SetupContents } from '../../ingest/index.ts';
import { isObject, listOf, Options, onlyEntry, SearchError } from '../../search/index.ts';

type Processor = readonly [type: string, options: unknown];

const MODULE_PIPELINE = /^filebeat-\d+\.\d+\.\d+-[\w.]+-[\w.-]+$/;
/** The fields in which Filebeat sends a line, and which the pipelines of modules remove after parsing them. */
const LINE_FIELD = /^(?:message|event\.original|json|@timestamp)(?:\.|$)/;
const STEPS_MAX = 200;

/**
 * Filebeat's modules parse lines with Painless and Grok, and send nothing until their pipeline is acknowledged. Their
 * lines are stored unparsed.
 */
export function isOfModule(name: string): boolean {
  return MODULE_PIPELINE.test(name);
}

/** Throws SearchError for a processor or an option that would not be applied. */
export function readPipeline(name: string, body: unknown): SetupContents['pipeline'] {
  const options = new Options(body ?? {}, 'pipeline');
  const processors = listOf(options.any('processors')).map((each) => onlyEntry(each, 'processors'));
  if (isOfModule(name)) return { steps: addedRemovals(processors), json: '{}' };
  options.end('description', 'version', '_meta');
  const steps = processors.flatMap(stepsOf);
  if (steps.length > STEPS_MAX) throw options.wrong('processors', `at most ${STEPS_MAX} fields`);
  return { steps, json: toJson(body) };
}

function stepsOf([type, given]: Processor): PipelineStep[] {
  if (type !== 'remove' && type !== 'rename' && type !== 'set') throw unsupported(type);
  const options = new Options(given, type);
  const fields = listOf(options.any('field')).map((field) => plainName(options, 'field', field));
  if (fields.length === 0 || (fields.length > 1 && type !== 'remove')) throw options.wrong('field', 'a name');
  const field = fields[0]!;
  let steps: PipelineStep[];
  if (type === 'set') {
    const json = toJson(options.any('value'));
    if (json === 'null' || json.includes('{{')) throw options.wrong('value', 'a constant, without {{…}},');
    steps = [{ type, field, json, overrides: options.boolean('override') ?? true }];
  } else {
    const ignoresFailure = type === 'remove' && options.boolean('ignore_failure') === true;
    const mayMiss = options.boolean('ignore_missing') === true || ignoresFailure;
    steps =
      type === 'remove'
        ? fields.map((each) => ({ type, field: each, mayMiss }))
        : [{ type, field, mayMiss, target: plainName(options, 'target_field', options.any('target_field')) }];
  }
  options.end('description', 'tag');
  return steps;
}

function plainName(options: Options, option: string, name: unknown): string {
  if (typeof name === 'string' && !/^$|^_(?:index|id|routing|version|ingest|source)\b|\{\{|\.\d+(?:\.|$)/.test(name))
    return name;
  throw options.wrong(option, "the name of a document's field, without {{…}} or a position in a list,");
}

/**
 * What a user may have added to a module's pipeline to hide data: a removal of a field that no parsing step uses is
 * applied, and masking is refused.
 */
function addedRemovals(processors: readonly Processor[]): PipelineStep[] {
  const others = toJson(processors.filter(([type]) => type !== 'remove'));
  return processors.flatMap(([type, given]): PipelineStep[] => {
    const { field: fields, replacement, target_field: target } = isObject(given) ? given : ({} as never);
    const masksLine = LINE_FIELD.test(String(fields)) && target === undefined && String(replacement).trim() !== '';
    if (type === 'redact' || (type === 'gsub' && masksLine && !String(fields).startsWith('json')))
      throw unsupported(type);
    if (type !== 'remove') return [];
    return listOf(fields)
      .map(String)
      .filter(
        (field) => !LINE_FIELD.test(field) && !others.includes(field) && !others.includes(`"${field.split('.')[0]}"`),
      )
      .map((field) => ({ type, field, mayMiss: true }));
  });
}

function unsupported(type: string): SearchError {
  return new SearchError(
    `the processor [${type}] is not supported: pipelines can remove, rename and set fields. Do the rest in the shipper`,
    'illegal_argument_exception',
  );
}
