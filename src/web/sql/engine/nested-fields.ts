import { COLUMNS_MAX } from '../duck/functions.ts';
import { fromLeaves } from './bounds.ts';
import { positionIn } from './failures.ts';
import type { FieldType } from './field-types.ts';
import { type Syntax, type SyntaxNode, visit } from './syntax.ts';
import type { FieldColumn, TopicTable } from './topic-table.ts';
import { identifier, typedValue } from './topic-view.ts';

/** A table in a FROM that is a topic. `columns` gets the nested fields that the query names. */
export interface NamedTopic {
  readonly node: SyntaxNode;
  readonly alias: string;
  readonly id: number;
  readonly table: TopicTable;
  readonly columns: FieldColumn[];
}

/** A part of the query that was replaced. Positions count characters. */
interface Edit {
  readonly from: number;
  readonly to: number;
  readonly text: string;
}

/** A query in which nested fields have types, and the places of its text in the text of the author. */
export class TypedQuery {
  readonly sql: string;
  readonly #edits: readonly Edit[];

  constructor(sql: string, edits: readonly Edit[]) {
    this.#edits = [...edits].sort((a, b) => a.from - b.from);
    let text = '';
    let end = 0;
    for (const edit of this.#edits) {
      text += sql.slice(end, edit.from) + edit.text;
      end = edit.to;
    }
    this.sql = text + sql.slice(end);
  }

  /** The place in the author's text. Within a replaced part it is the start of that. */
  originalPosition(position: number): number {
    let shift = 0;
    for (const { from, to, text } of this.#edits) {
      const start = from + shift;
      if (position < start) break;
      if (position < start + text.length) return from;
      shift += text.length - (to - from);
    }
    return position - shift;
  }
}

/**
 * `customer.name` would be JSON, which compares and adds up like nothing that people expect. This gives such fields the type that their
 * values have, as top-level fields have it. Parts of a query that read no topic directly stay as they are.
 */
export function typeNestedFields(sql: string, { statement, parts }: Syntax, topics: readonly NamedTopic[]): TypedQuery {
  const edits: Edit[] = [];
  visit(statement, (select) => {
    if (select.type !== 'SELECT_NODE') return;
    const leaves = fromLeaves(select['from_table'] as SyntaxNode);
    const own = topics.filter(({ node, alias }) => leaves.includes(node) && !parts.has(alias.toLowerCase()));
    if (own.length === 0) return;
    const listed = new Set(select['select_list'] as readonly SyntaxNode[]);
    visitScope(select, (node) => {
      if (node.type !== 'COLUMN_REF') return;
      const names = node['column_names'] as readonly string[];
      const found = names.length < 2 ? undefined : findField(names, own);
      const from = positionIn(sql, Number(node['query_location']));
      const to = from === undefined ? undefined : endOfNames(sql, from, names.length);
      if (found === undefined || from === undefined || to === undefined) return;
      // The engine names a column after the last word.
      const name = listed.has(node) && String(node['alias']) === '' ? ` as ${identifier(names.at(-1)!)}` : '';
      edits.push({ from, to, text: `${found}${name}` });
    });
  });
  return new TypedQuery(sql, edits);
}

/** Visits a SELECT without the queries inside it. */
function visitScope(select: SyntaxNode, look: (node: SyntaxNode) => void): void {
  const enter = (value: unknown): void => {
    if (typeof value !== 'object' || value === null) return;
    if (!Array.isArray(value)) {
      const node = value as SyntaxNode;
      if (node !== select && String(node.type).endsWith('_NODE')) return;
      look(node);
    }
    for (const each of Object.values(value)) enter(each);
  };
  enter(select);
}

/** The expression for a nested field; undefined if the names mean something else, or a field that is not known. */
function findField(names: readonly string[], topics: readonly NamedTopic[]): string | undefined {
  const isSame = (a: string, b: string): boolean => a.toLowerCase() === b.toLowerCase();
  const qualified = topics.filter(({ alias }) => isSame(alias, names[0]!));
  const candidates = qualified.length > 0 ? qualified : topics;
  const [root, ...rest] = qualified.length > 0 ? names.slice(1) : names;
  if (rest.length === 0) return undefined;
  const found = candidates.flatMap((topic) => {
    const column = topic.table.fieldColumns().find(({ name, type }) => type === 'JSON' && isSame(name, root!));
    return column === undefined ? [] : [{ topic, column }];
  });
  if (found.length !== 1) return undefined;
  const { topic, column } = found[0]!;
  const path = [...column.path, ...rest];
  const type = topic.table.typeOf(path);
  if (type === undefined || type === 'JSON') return undefined;
  return expression(topic, column.name, { path, name: path.join('.'), type });
}

function expression({ alias, id, columns }: NamedTopic, root: string, field: FieldColumn): string {
  const known = columns.findIndex(({ path }) => path.length > 1 && path.join('\0') === field.path.join('\0'));
  const index = known >= 0 ? known : columns.push(field) - 1;
  const table = identifier(alias);
  const record = { number: id * COLUMNS_MAX + index, partition: `${table}._partition`, offset: `${table}._offset` };
  return typedValue(field.type as FieldType, `${table}.${identifier(root)}`, field.path.slice(1), record);
}

const NAME = /"(?:[^"]|"")*"|[\p{L}_][\p{L}\p{N}_$]*/uy;
const DOT = /\s*\.\s*/y;

/** Where this many names with dots between them end. */
function endOfNames(sql: string, from: number, count: number): number | undefined {
  let at = from;
  for (let index = 0; index < count; index++) {
    for (const pattern of index === 0 ? [NAME] : [DOT, NAME]) {
      pattern.lastIndex = at;
      if (!pattern.test(sql)) return undefined;
      at = pattern.lastIndex;
    }
  }
  return at;
}
