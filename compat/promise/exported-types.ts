import { join } from 'node:path';
import ts from 'typescript';
import { hasModifier, isAnonymous, opposite, publicMembers, type Role, rolesOf } from './roles.ts';
import { UpperBounds } from './upper-bounds.ts';

const ENTRIES = { '.': 'src/server/package.ts', protocol: 'src/protocol/package.ts', testing: 'src/server/testing.ts' };
const WHOLE = ts.TypeFormatFlags.NoTruncation | ts.TypeFormatFlags.UseAliasDefinedOutsideCurrentScope;
/** Coarse, because a result may gain literals, such as a new error code. All else is an `object`. */
const KINDS = {
  string: ts.TypeFlags.StringLike,
  number: ts.TypeFlags.NumberLike,
  bigint: ts.TypeFlags.BigIntLike,
  boolean: ts.TypeFlags.BooleanLike,
  null: ts.TypeFlags.Null,
  undefined: ts.TypeFlags.VoidLike,
};

/**
 * The exports of the npm package as lines. Each member, parameter and alternative of a union has its own, so that additions
 * change no line. Counts of arguments and upper bounds exclude the additions that break a program.
 */
export function exportedTypes(checkout: string): string[] {
  const { options } = ts.getParsedCommandLineOfConfigFile(join(checkout, 'tsconfig.json'), undefined, {
    ...ts.sys,
    onUnRecoverableConfigFileDiagnostic: () => {},
  })!;
  const program = ts.createProgram(
    Object.values(ENTRIES).map((file) => join(checkout, file)),
    options,
  );
  const checker = program.getTypeChecker();
  const exports = Object.entries(ENTRIES).flatMap(([entry, file]) => {
    const module = checker.getSymbolAtLocation(program.getSourceFile(join(checkout, file))!)!;
    return checker.getExportsOfModule(module).map((exported) => ({
      path: `export ${entry === '.' ? '' : `${entry} `}${exported.name}`,
      symbol: exported.flags & ts.SymbolFlags.Alias ? checker.getAliasedSymbol(exported) : exported,
      // `export type` keeps the declaration of a class or function, but a program cannot call it.
      isValue: checker.getPropertyOfType(checker.getTypeOfSymbol(module), exported.name) !== undefined,
    }));
  });
  const roles = rolesOf(checker, new Set(exports.map(({ symbol }) => symbol)));
  const description = new Description(checker);
  for (const { path, symbol, isValue } of exports)
    description.addExport(path, symbol, isValue, roles.get(symbol) ?? ['input', 'output']);
  return description.lines();
}

class Description {
  readonly #checker: ts.TypeChecker;
  readonly #lines = new Set<string>();
  readonly #bounds = new UpperBounds();

  constructor(checker: ts.TypeChecker) {
    this.#checker = checker;
  }

  lines(): string[] {
    return [...this.#lines, ...this.#bounds.lines()];
  }

  addExport(path: string, symbol: ts.Symbol, isValue: boolean, roles: Iterable<Role>): void {
    const checker = this.#checker;
    const isClass = Boolean(symbol.flags & ts.SymbolFlags.Class);
    this.#lines.add(path);
    if (isValue) this.#lines.add(`${path} is a value`);
    if (symbol.flags & ts.SymbolFlags.Type) {
      // Only a constructor makes the instances of a class.
      for (const role of isClass ? (['output'] as const) : roles)
        this.#add(path, checker.getDeclaredTypeOfSymbol(symbol), role, true);
      const { typeParameters } = symbol.declarations!.at(-1) as ts.InterfaceDeclaration;
      const least = typeParameters?.filter((each) => each.default === undefined).length ?? 0;
      for (let count = least; count <= (typeParameters?.length ?? 0); count++)
        this.#lines.add(`${path} takes type arguments: ${count}`);
    }
    if (symbol.flags & ts.SymbolFlags.Value) this.#add(path, checker.getTypeOfSymbol(symbol), 'output', isClass);
    if (isClass) this.#addClass(path, symbol);
  }

  #addClass(path: string, symbol: ts.Symbol): void {
    const checker = this.#checker;
    const statics = checker.getTypeOfSymbol(symbol);
    const isHidden = ({ declaration }: ts.Signature): boolean =>
      hasModifier(declaration, ts.ModifierFlags.NonPublicAccessibilityModifier) ||
      hasModifier(symbol.valueDeclaration, ts.ModifierFlags.Abstract);
    for (const signature of statics.getConstructSignatures())
      if (!isHidden(signature)) this.#addCounts(`${path} constructor`, signature);
    for (const { name } of publicMembers(statics)) this.#lines.add(`${path}.${name} is static`);
    for (const member of publicMembers(checker.getDeclaredTypeOfSymbol(symbol))) {
      this.#lines.add(`${path}.${member.name} is not static`);
      const isField =
        member.flags & ts.SymbolFlags.Property && !hasModifier(member.valueDeclaration, ts.ModifierFlags.Readonly);
      if (isField || member.flags & ts.SymbolFlags.SetAccessor) this.#lines.add(`${path}.${member.name} is writable`);
    }
  }

  /** A type with a name is only named, unless `isDefinition`: an export has its own lines. */
  #add(path: string, type: ts.Type, role: Role, isDefinition = false, isAlternative = false): void {
    const checker = this.#checker;
    if (type.isUnion()) {
      for (const each of type.types) this.#add(path, each, role, false, true);
      return;
    }
    // A function without a result may gain one.
    const isOpen = type.flags & (ts.TypeFlags.Any | ts.TypeFlags.Unknown | (isAlternative ? 0 : ts.TypeFlags.Void));
    if (role === 'output' && !isOpen) this.#bounds.add(`${path} is only`, [kindOf(type)]);
    const hasMembers =
      Boolean(type.flags & (ts.TypeFlags.Object | ts.TypeFlags.Intersection)) && !checker.isArrayLikeType(type);
    const isFunction = type.aliasSymbol === undefined && type.getCallSignatures().length > 0;
    if (checker.isArrayType(type)) this.#add(`${path}[]`, checker.getTypeArguments(type as ts.TypeReference)[0]!, role);
    else if (hasMembers && (isDefinition || isAnonymous(type) || isFunction) && path.split('.').length < 6) {
      this.#addMembers(path, type, role);
      if (role === 'input' && !isFunction) this.#addRequired(path, type, isAlternative);
    } else this.#lines.add(`${path}: ${checker.typeToString(type, undefined, WHOLE)}`);
  }

  #addMembers(path: string, type: ts.Type, role: Role): void {
    const checker = this.#checker;
    for (const signature of [...type.getCallSignatures(), ...type.getConstructSignatures()]) {
      for (const [at, parameter] of signature.parameters.entries())
        this.#add(`${path}(${at})`, checker.getTypeOfSymbol(parameter), opposite(role));
      this.#add(`${path}()`, signature.getReturnType(), role);
    }
    // A callback may be given more arguments than it expects.
    if (role === 'output') for (const signature of type.getCallSignatures()) this.#addCounts(path, signature);
    for (const member of publicMembers(type))
      this.#add(`${path}.${member.name}`, checker.getTypeOfSymbol(member), role);
  }

  /** A line for each number of arguments with which it can be called. */
  #addCounts(path: string, { parameters }: ts.Signature): void {
    const isRequired = ({ valueDeclaration: each }: ts.Symbol): boolean =>
      each === undefined ||
      !ts.isParameter(each) ||
      (each.dotDotDotToken === undefined && !this.#checker.isOptionalParameter(each));
    for (let count = parameters.findLastIndex(isRequired) + 1; count <= parameters.length; count++)
      this.#lines.add(`${path} takes arguments: ${count}`);
  }

  /** The members that a program must give. The alternatives of a union are told apart by a member such as `kind`. */
  #addRequired(path: string, type: ts.Type, isAlternative: boolean): void {
    const required = publicMembers(type).filter(({ flags }) => !(flags & ts.SymbolFlags.Optional));
    const tagsOf = (member: ts.Symbol): string[] => {
      const tag = this.#checker.getTypeOfSymbol(member);
      const values = tag.isUnion() ? tag.types : [tag];
      return values.flatMap((each) => (each.isStringLiteral() ? [` with ${member.name} "${each.value}"`] : []));
    };
    const tags = isAlternative ? required.map(tagsOf).find(({ length }) => length > 0) : undefined;
    const names = required.map(({ name }) => name);
    for (const tag of tags ?? ['']) this.#bounds.add(`${path}${tag} needs only`, names);
  }
}

function kindOf(type: ts.Type): string {
  return Object.entries(KINDS).find(([, flags]) => type.flags & flags)?.[0] ?? 'object';
}
