import { isFilled, type SyntaxNode, visit } from './syntax.ts';

const JSON_FUNCTION = /^(->>|from_json\w*|json_(?!group_|object$|array$)\w+)$/;
const TEXT_FUNCTION =
  /^(!?~~[*~]?|substr|substring|left|right|starts_with|ends_with|prefix|suffix|contains|split_part|replace|strptime|regexp_\w+)$/;

/**
 * How a query uses names. They are only compared, not resolved, so a name in doubt counts as one whose values are computed with. All are in
 * small letters.
 */
export class Uses {
  /** Columns and fields that are used as a whole. */
  readonly #whole = new Set<string>();
  /** Those before a dot. */
  readonly #entered = new Set<string>();
  readonly #computed = new Set<string>();
  readonly #asText = new Set<string>();
  /** Whole rows go into more than the result. */
  #computesRows: boolean;
  /** The names with dots between them. */
  readonly paths: (readonly string[])[] = [];

  /** `hasHiddenUses`: the query uses columns without a name or a star. `needsTypes`: the result keeps them, as Parquet does. */
  constructor(statement: SyntaxNode, hasHiddenUses: boolean, needsTypes: boolean) {
    const passed = new Set(needsTypes ? [] : passedColumns(statement));
    const arguments_ = new Map<unknown, 'json' | 'text'>();
    this.#computesRows = hasHiddenUses;
    visit(statement, (node) => {
      const name = String(node['function_name']).toLowerCase();
      const first = (node['children'] as readonly SyntaxNode[] | undefined)?.[0];
      if (JSON_FUNCTION.test(name)) arguments_.set(first, 'json');
      else if (TEXT_FUNCTION.test(name)) arguments_.set(first, 'text');
      else if (node.class === 'LAMBDA' && (node['expr'] as SyntaxNode).class === 'CONSTANT')
        arguments_.set(node['lhs'], 'json');
      // `name.upper()` and `using (name)`.
      const others = [node['schema'], node['catalog'], ...((node['using_columns'] ?? []) as readonly string[])];
      for (const each of others) if (typeof each === 'string') this.#use(each.toLowerCase(), true);
      if (node.class === 'STAR' && !passed.has(node)) this.#computesRows = true;
      if (node.type !== 'COLUMN_REF') return;
      const names = node['column_names'] as readonly string[];
      if (names.length > 1) this.paths.push(names);
      for (const each of names.slice(0, -1)) {
        this.#entered.add(each.toLowerCase());
        this.#computed.add(each.toLowerCase());
      }
      const last = names.at(-1)!.toLowerCase();
      if (arguments_.get(node) === 'text') this.#asText.add(last);
      this.#use(last, !passed.has(node) && !arguments_.has(node));
    });
  }

  #use(name: string, isComputed: boolean): void {
    this.#whole.add(name);
    if (isComputed) this.#computed.add(name);
  }

  /** The column only goes into the result, or to functions for JSON. */
  isOnlyJson(name: string): boolean {
    return !this.#computesRows && !this.#computed.has(name) && !this.#asText.has(name);
  }

  /** The column goes to functions for text, and at most into the result besides. */
  isOnlyText(name: string): boolean {
    return !this.#computesRows && !this.#computed.has(name) && this.#asText.has(name);
  }

  /** The query names the column or field for more than showing it. */
  isComputed(name: string): boolean {
    return this.#computed.has(name);
  }

  /** Only fields behind a dot are taken of it. */
  isOnlyEntered(name: string): boolean {
    return this.#entered.has(name) && !this.#whole.has(name);
  }
}

/** The columns and stars of the outermost list that nothing sorts, groups or compares. */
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
