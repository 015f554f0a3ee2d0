import { isUtf8 } from 'node:buffer';
import { checkJsonLimits } from '../../../base/index.ts';
import { isObject, Projection, parseJson, projectJson } from '../../../decoding/index.ts';
import { SearchError } from '../../search/index.ts';

/** The line before a document. Consecutive equal lines share one object. */
export interface Action {
  readonly name: string;
  readonly index?: string | undefined;
  readonly id?: string | undefined;
  readonly routing?: string | undefined;
  readonly pipeline?: string | undefined;
  readonly needsAlias?: boolean | undefined;
  readonly refusal?: SearchError | undefined;
}

/** An action with its document, which is a view of the body, or with the reason why it is refused. */
export interface BulkItem {
  readonly action: Action;
  readonly document: Buffer | SearchError;
  /** The document's `@timestamp`. */
  readonly time?: unknown;
}

const [LF, SPACE] = [0x0a, 0x20];
/** An `_id` has 512 bytes at most, and the other parts are names. */
const ACTION_BYTES_MAX = 16 * 1024;
const ACTION_START = /^\{\s*"(index|create|update|delete)"\s*:/;
const ACTION_START_BYTES = 32;
/** Types are gone since Elasticsearch 8. The others concern data streams, updates, and the mappings of metrics. */
const WITHOUT_MEANING = new Set([
  ...['_type', 'require_data_stream', 'retry_on_conflict', '_source'],
  ...['dynamic_templates', 'dynamic_template_params'],
]);
const TIME_FIELD = '@timestamp';
const ONLY_TIME = new Projection([[TIME_FIELD]]);

export const NO_ACTION: Action = {
  name: 'index',
  refusal: refusal('this is no action, such as {"index":{"_index":"logs"}}'),
};

/** The items of a `_bulk` body. After a bad line, reading continues at the next action, so that it costs one item. */
export function* bulkItems(body: Buffer): Generator<BulkItem, void> {
  const lines = new Lines(body);
  let known: { readonly line: Buffer; readonly action: Action } | undefined;
  for (let line = lines.next(); line !== undefined; line = lines.next()) {
    if (known?.line.equals(line) !== true) known = { line, action: readAction(line) };
    const { action } = known;
    const number = lines.number;
    const item =
      action.refusal === undefined ? readItem(action, lines) : refusal(`line ${number}: ${action.refusal.message}`);
    if (item instanceof SearchError) lines.skipToAction();
    yield item instanceof SearchError ? { action, document: item } : item;
  }
}

/** The lines that have content, without the white space around it. */
class Lines {
  /** Of the line that was returned last, from 1. */
  number = 0;
  readonly #body: Buffer;
  #at = 0;

  constructor(body: Buffer) {
    this.#body = body;
  }

  next(): Buffer | undefined {
    const body = this.#body;
    let from = this.#at;
    for (; from < body.length && body[from]! <= SPACE; from++) if (body[from] === LF) this.number++;
    if (from >= body.length) return undefined;
    const end = body.indexOf(LF, from);
    let to = end < 0 ? body.length : end;
    this.#at = to + 1;
    this.number++;
    while (body[to - 1]! <= SPACE) to--;
    return body.subarray(from, to);
  }

  /** Moves back, so that the line that was returned last comes again. */
  repeat(line: Buffer): void {
    this.#at = line.byteOffset - this.#body.byteOffset;
    this.number--;
  }

  skipToAction(): void {
    let line = this.next();
    while (line !== undefined && actionName(line) === undefined) line = this.next();
    if (line !== undefined) this.repeat(line);
  }
}

function actionName(line: Buffer): string | undefined {
  return ACTION_START.exec(line.toString('latin1', 0, ACTION_START_BYTES))?.[1];
}

function readAction(line: Buffer): Action {
  const name = actionName(line);
  if (name === undefined) return NO_ACTION;
  const parsed = line.length > ACTION_BYTES_MAX ? undefined : parsedLine(line);
  // Elasticsearch 8 ignores what follows the action in its line, such as winston's count of attempts.
  const options = isObject(parsed) ? parsed[name] : undefined;
  if (!isObject(options))
    return { name, refusal: refusal(`the action is malformed: write it as {"${name}":{"_index":"logs"}}`) };
  const { _index: index, _id: id, routing, pipeline, require_alias: alias, ...others } = options;
  if ([index, id, routing, pipeline].some((value) => isObject(value) || Array.isArray(value)))
    return { name, refusal: refusal('[_index], [_id], [routing] and [pipeline] must be texts') };
  const refused = (reason: string): Action => ({
    name,
    index: textOf(index),
    id: textOf(id),
    refusal: refusal(reason),
  });
  if (name === 'update' || name === 'delete') {
    const remedy = name === 'update' ? 'send the whole document with [index]' : 'retention deletes documents';
    return refused(`[${name}] is not supported, because records never change: ${remedy}`);
  }
  for (const [option, value] of Object.entries(others))
    if (value !== null && value !== false && !WITHOUT_MEANING.has(option))
      return refused(`[${name}] does not support [${option}]`);
  return {
    name,
    index: textOf(index),
    id: textOf(id),
    routing: textOf(routing),
    pipeline: textOf(pipeline),
    needsAlias: typeof alias === 'boolean' ? alias : undefined,
  };
}

/** Shippers write null or an empty text for what is not set. */
function textOf(value: unknown): string | undefined {
  return value === undefined || value === null || value === '' ? undefined : String(value);
}

function readItem(action: Action, lines: Lines): BulkItem | SearchError {
  const before = lines.number;
  const line = lines.next();
  const isMissing = line === undefined || (lines.number > before + 1 && actionName(line) !== undefined);
  if (isMissing && line !== undefined) lines.repeat(line);
  if (isMissing) return refusal(`line ${before}: the action has no document in the next line`);
  const fields = timeFieldOf(line);
  if (isObject(fields) && !(fields instanceof Error)) return { action, document: line, time: fields[TIME_FIELD] };
  const problem = fields instanceof Error ? fields.message : 'a document must be a JSON object';
  return new SearchError(`line ${lines.number}: ${problem}`, 'document_parsing_exception');
}

/** The `@timestamp` of a JSON text. */
export function timeIn(document: Buffer): unknown {
  const fields = timeFieldOf(document);
  return isObject(fields) ? fields[TIME_FIELD] : undefined;
}

/** Checks the usual document without building its other values. */
function timeFieldOf(line: Buffer): unknown {
  return projectJson(line, ONLY_TIME) ?? parsedLine(line);
}

function parsedLine(line: Buffer): unknown {
  if (!isUtf8(line)) return new Error('the document is not UTF-8');
  try {
    const text = line.toString();
    checkJsonLimits(text);
    return parseJson(text);
  } catch (error) {
    return new Error(`the document is no JSON: ${(error as Error).message}`);
  }
}

function refusal(reason: string): SearchError {
  return new SearchError(reason, 'illegal_argument_exception');
}
