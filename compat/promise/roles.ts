import ts from 'typescript';

/** Who makes the values of a type: the user's program (`input`), or Chronik (`output`). */
export type Role = 'input' | 'output';

export const opposite = (role: Role): Role => (role === 'input' ? 'output' : 'input');

export function isOwn({ declarations = [] }: ts.Symbol): boolean {
  return declarations.every((each) => !each.getSourceFile().fileName.includes('/node_modules/'));
}

export function hasModifier(declaration: ts.Declaration | undefined, flags: ts.ModifierFlags): boolean {
  return declaration !== undefined && Boolean(ts.getCombinedModifierFlags(declaration) & flags);
}

export function publicMembers(type: ts.Type): ts.Symbol[] {
  const isPublic = ({ name, valueDeclaration }: ts.Symbol): boolean =>
    !/^(#|__@|prototype$)/.test(name) &&
    !hasModifier(valueDeclaration, ts.ModifierFlags.NonPublicAccessibilityModifier);
  return type.getProperties().filter((each) => isOwn(each) && isPublic(each));
}

/** The name of a module is its quoted path. */
export function isAnonymous(type: ts.Type): boolean {
  return type.aliasSymbol === undefined && /^(__|")/.test(type.symbol?.name ?? '');
}

/** Follows the exported values to the exported types that they use. A type that none of them uses is left out. */
export function rolesOf(checker: ts.TypeChecker, exported: ReadonlySet<ts.Symbol>): Map<ts.Symbol, Set<Role>> {
  const roles = new Map<ts.Symbol, Set<Role>>();
  const seen = { input: new Set<ts.Type>(), output: new Set<ts.Type>() };

  const visit = (type: ts.Type, role: Role): void => {
    if (seen[role].has(type)) return;
    seen[role].add(type);
    const symbol: ts.Symbol | undefined = type.aliasSymbol ?? type.symbol;
    const isExported = symbol !== undefined && exported.has(symbol);
    if (isExported) roles.set(symbol, new Set([...(roles.get(symbol) ?? []), role]));
    if (type.isUnionOrIntersection()) for (const each of type.types) visit(each, role);
    else if (!(type.flags & ts.TypeFlags.Object)) return;
    else if (symbol === undefined || !isOwn(symbol)) for (const each of argumentsOf(type)) visit(each, role);
    else if (isExported || isAnonymous(type) || type.getCallSignatures().length > 0) visitMembers(type, role);
  };

  const argumentsOf = (type: ts.Type): readonly ts.Type[] =>
    type.aliasTypeArguments ??
    ((type as ts.ObjectType).objectFlags & ts.ObjectFlags.Reference
      ? checker.getTypeArguments(type as ts.TypeReference)
      : []);

  const visitMembers = (type: ts.Type, role: Role): void => {
    for (const base of type.getBaseTypes() ?? []) visit(base, role);
    for (const signature of [...type.getCallSignatures(), ...type.getConstructSignatures()]) {
      if (hasModifier(signature.declaration, ts.ModifierFlags.NonPublicAccessibilityModifier)) continue;
      for (const parameter of signature.parameters) visit(checker.getTypeOfSymbol(parameter), opposite(role));
      visit(signature.getReturnType(), role);
    }
    for (const member of publicMembers(type)) visit(checker.getTypeOfSymbol(member), role);
  };

  for (const symbol of exported)
    if (symbol.flags & ts.SymbolFlags.Value) visit(checker.getTypeOfSymbol(symbol), 'output');
  return roles;
}
