import { parseIsoMs } from '../../../base/index.ts';
import {
  castTarget,
  childrenOf,
  constantText,
  functionName,
  type SyntaxNode,
  statementInWith,
  visit,
} from './nodes.ts';
import { isSubscript, originOf, originsIn, sidesOf } from './origins.ts';
import { isFilled } from './syntax.ts';

// Operators that begin with `@` stand for those of PostgreSQL: see STAND_INS.
const JSON_FUNCTION = /^([-@]>>|@[-&]>|from_json\w*|to_jsonb?|len|length|jsonb?_(?!group_|build_|object$|array$)\w+)$/;
const TEXT_FUNCTION =
  /^(!?~~[*~]?|@!?~\*?|substr|substring|left|right|starts_with|ends_with|prefix|suffix|contains|split_part|replace|strptime|regexp_\w+)$/;
/** Functions that convert an object to text, but accept a time or list unchanged. */
const PRINTING_FUNCTION =
  /^(\|\||concat|concat_ws|string_agg|group_concat|listagg|md5|sha1|sha256|lower|upper|trim|strlen|strpos|instr|position)$/;
/** Functions that distinguish a missing field from a null one. */
const SHAPE_FUNCTION =
  /^(jsonb?_((object_)?keys|exists|each(_text)?|tree|type(of)?|contains|structure|pretty)|@&[|&]?)$/;
/** Strings that the engine can parse as a time. */
const TIME_TEXT = /^\s*(-?\d+[-/ ]\d+[-/ ]\d|-?infinity|epoch)/i;
const EQUALITY = /^(COMPARE_(EQUAL|NOTEQUAL|IN|NOT_IN)|OPERATOR_COALESCE)$/;
const ORDERING = /^COMPARE_(LESS|GREATER|(NOT_)?BETWEEN)/;

type Use =
  /** The value is used as a whole, not only through its fields. */
  | 'whole'
  /** A field of the value is accessed with a dot. */
  | 'entered'
  | 'computed'
  | 'json'
  | 'text'
  | 'printed'
  | 'shape'
  /** The value is compared with, or replaced by, a string that is not a time. */
  | 'beside text'
  /** The value must be before or after a string that is a time. */
  | 'beside time'
  /** The value has a subscript that is not a constant. */
  | 'looked up';

/**
 * Records how a query uses each name. Names are only compared, not resolved, so an ambiguous one counts as computed
 * with. Uses of an alias also count for its origin. All names are in lower case.
 */
export class Uses {
  /** The result keeps the types of lists of scalars, as PostgreSQL's arrays do. */
  readonly hasArrays: boolean;
  readonly #uses = new Map<string, Set<Use>>();
  /** The fields accessed under each name, in their original spelling. */
  readonly #fields = new Map<string, Set<string>>();
  readonly #originsOf: (name: string) => ReadonlySet<string>;
  /** Whole rows are used in a computation, not only passed to the result. */
  #computesRows: boolean;

  /**
   * `hasHiddenUses`: the query uses columns without a name or a star. `needsTypes`: the result keeps their types, as
   * Parquet does.
   */
  constructor(statement: SyntaxNode, hasHiddenUses: boolean, needsTypes: boolean, hasArrays = false) {
    this.hasArrays = hasArrays;
    const passed = new Set([...(needsTypes ? [] : [statement]), ...innerTables(statement)].flatMap(passedColumns));
    this.#computesRows = hasHiddenUses;
    this.#originsOf = originsIn(statement);
    visit(statement, (node) => {
      for (const [argument, ...uses] of untypedArguments(node)) {
        passed.add(argument);
        this.#use(originOf(argument), ...uses);
      }
      const sides = EQUALITY.test(String(node.type)) ? sidesOf(node) : [];
      if (sides.some((each) => !TIME_TEXT.test(constantText(each) ?? 'epoch')))
        for (const each of sides) this.#use(originOf(each), 'beside text');
      const ordered = ORDERING.test(String(node.type)) ? sidesOf(node) : [];
      if (ordered.some((each) => parseIsoMs(constantText(each) ?? '') !== undefined))
        for (const each of ordered) this.#use(originOf(each), 'beside time');
      // `name.upper()` and `using (name)`.
      const others = [node['schema'], node['catalog'], ...((node['using_columns'] ?? []) as readonly string[])];
      for (const each of others) if (typeof each === 'string') this.#use(each, 'whole', 'computed');
      if (node.class === 'STAR') {
        this.#computesRows ||= !passed.has(node);
        this.#use(node['relation_name'] as string, 'whole', 'computed');
      }
      if (isSubscript(node)) {
        const [value, subscript] = childrenOf(node);
        const field = constantText(subscript);
        if (field !== undefined) this.#take(originOf(value), field);
        else if (subscript?.class !== 'CONSTANT') this.#use(originOf(value), 'looked up');
        this.#use(field, 'whole', 'computed');
      }
      if (node.type !== 'COLUMN_REF') return;
      const names = node['column_names'] as readonly string[];
      for (const [index, each] of names.slice(0, -1).entries()) {
        this.#use(each, 'entered', 'computed');
        this.#take(each, names[index + 1]!);
      }
      this.#use(names.at(-1), 'whole');
      if (!passed.has(node)) this.#use(names.at(-1), 'computed');
    });
    // The name of an inner query stands for its whole rows.
    visit(statement, (node) => {
      if (isInFrom(node) && this.has(String(node['alias']).toLowerCase(), 'whole')) this.#computesRows = true;
    });
  }

  #use(name: string | undefined, ...uses: Use[]): void {
    for (const each of name ? this.#originsOf(name.toLowerCase()) : [])
      this.#uses.set(each, new Set([...(this.#uses.get(each) ?? []), ...uses]));
  }

  #take(name: string | undefined, field: string): void {
    for (const each of name ? this.#originsOf(name.toLowerCase()) : [])
      this.#fields.set(each, (this.#fields.get(each) ?? new Set<string>()).add(field));
  }

  /** Counts the uses of a field's former name for its current one. */
  share(former: string, current: string): void {
    this.#use(current, ...(this.#uses.get(former) ?? []));
    for (const field of [...this.fieldsOf(former)]) this.#take(current, field);
  }

  /** Whether the query makes one of these uses of the name. */
  has(name: string, ...uses: Use[]): boolean {
    return uses.some((each) => this.#uses.get(name)?.has(each));
  }

  /** The column or field only goes into the result, or to functions for JSON and text. */
  isUntyped(name: string): boolean {
    return !this.#computesRows && !this.has(name, 'computed');
  }

  /** Whether the name is used only to access its fields with a dot. */
  isOnlyEntered(name: string): boolean {
    return this.has(name, 'entered') && !this.has(name, 'whole');
  }

  /** The fields that the query accesses in the named value or its elements. */
  fieldsOf(name: string): Iterable<string> {
    return this.#fields.get(name) ?? [];
  }
}

/** The arguments that a node consumes as JSON or text. */
function untypedArguments(node: SyntaxNode): (readonly [SyntaxNode, ...Use[]])[] {
  const name = functionName(node);
  const children = childrenOf(node);
  const first = children.slice(0, 1);
  if (SHAPE_FUNCTION.test(name)) return first.map((each) => [each, 'json', 'shape']);
  if (JSON_FUNCTION.test(name)) return first.map((each) => [each, 'json']);
  if (TEXT_FUNCTION.test(name)) return first.map((each) => [each, 'text']);
  if (PRINTING_FUNCTION.test(name)) return children.map((each) => [each, 'printed', 'shape']);
  if (castTarget(node) === 'JSON') return [[node['child'] as SyntaxNode, 'json']];
  if (castTarget(node) === 'VARCHAR') return [[node['child'] as SyntaxNode, 'json', 'shape']];
  if (node.class === 'LAMBDA' && (node['expr'] as SyntaxNode).class === 'CONSTANT')
    return [[node['lhs'] as SyntaxNode, 'json']];
  return [];
}

function isInFrom(node: SyntaxNode): boolean {
  return node.type === 'SUBQUERY' && node.class === undefined;
}

/** The queries in FROM and WITH whose columns keep their names. */
function innerTables(statement: SyntaxNode): SyntaxNode[] {
  const found: SyntaxNode[] = [];
  visit(statement, (node) => {
    if (isFilled(node['column_name_alias']) || isFilled(node['aliases'])) return;
    const query = isInFrom(node) ? (node['subquery'] as SyntaxNode)['node'] : statementInWith(node);
    if (query !== undefined) found.push(query as SyntaxNode);
  });
  return found;
}

/** The columns and stars of a select list that are not sorted, grouped or compared. */
function passedColumns(statement: SyntaxNode): SyntaxNode[] {
  if (statement.type !== 'SELECT_NODE' || statement['aggregate_handling'] !== 'STANDARD_HANDLING') return [];
  if ((statement['group_expressions'] as readonly unknown[]).length > 0) return [];
  for (const modifier of statement['modifiers'] as readonly SyntaxNode[]) {
    if (modifier.type === 'DISTINCT_MODIFIER') return [];
    const orders = (modifier['orders'] ?? []) as readonly { readonly expression: SyntaxNode }[];
    if (orders.some(({ expression }) => ['CONSTANT', 'STAR', 'PARAMETER'].includes(expression.class!))) return [];
  }
  const named = new Set<string>();
  visit(statement, (node) => {
    if (node.type === 'COLUMN_REF') for (const each of node['column_names'] as string[]) named.add(each.toLowerCase());
  });
  return (statement['select_list'] as readonly SyntaxNode[]).filter((node) => {
    return !isFilled(node['rename_list']) && !named.has(String(node['alias']).toLowerCase());
  });
}
