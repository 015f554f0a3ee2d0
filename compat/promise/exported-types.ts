import { join } from 'node:path';
import ts from 'typescript';

const ENTRIES = { '.': 'src/server/index.ts', protocol: 'src/protocol/index.ts', testing: 'src/server/testing.ts' };
const WHOLE = ts.TypeFormatFlags.NoTruncation | ts.TypeFormatFlags.UseAliasDefinedOutsideCurrentScope;

/**
 * The exports of the npm package as lines. Each member, parameter and alternative of a union has its own, so that additions
 * change no line.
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
  const lines: string[] = [];

  const textOf = (type: ts.Type): string => checker.typeToString(type, undefined, WHOLE);
  const isOwn = ({ declarations = [] }: ts.Symbol): boolean =>
    declarations.every((each) => !each.getSourceFile().fileName.includes('/node_modules/'));
  const isPublic = ({ name, valueDeclaration }: ts.Symbol): boolean =>
    !/^(#|__@|prototype$)/.test(name) &&
    !(
      valueDeclaration &&
      ts.getCombinedModifierFlags(valueDeclaration) & ts.ModifierFlags.NonPublicAccessibilityModifier
    );

  /** A type with a name is only named, unless `isDefinition`: an export has its own lines. */
  const describe = (path: string, type: ts.Type, isDefinition = false): void => {
    if (type.isUnion()) {
      for (const each of type.types) describe(path, each);
      return;
    }
    // The name of a module is its quoted path.
    const isAnonymous = type.aliasSymbol === undefined && /^(__|")/.test(type.symbol?.name ?? '');
    const hasMembers =
      Boolean(type.flags & (ts.TypeFlags.Object | ts.TypeFlags.Intersection)) && !checker.isArrayLikeType(type);
    const isFunction = type.aliasSymbol === undefined && type.getCallSignatures().length > 0;
    if (checker.isArrayType(type)) describe(`${path}[]`, checker.getTypeArguments(type as ts.TypeReference)[0]!);
    else if (hasMembers && (isDefinition || isAnonymous || isFunction) && path.split('.').length < 6)
      describeMembers(path, type);
    else lines.push(`${path}: ${textOf(type)}`);
  };

  const describeMembers = (path: string, type: ts.Type): void => {
    for (const signature of [...type.getCallSignatures(), ...type.getConstructSignatures()]) {
      for (const [at, parameter] of signature.parameters.entries())
        describe(`${path}(${at})`, checker.getTypeOfSymbol(parameter));
      describe(`${path}()`, signature.getReturnType());
    }
    for (const member of type.getProperties().filter((each) => isOwn(each) && isPublic(each)))
      describe(`${path}.${member.name}`, checker.getTypeOfSymbol(member));
  };

  for (const [entry, file] of Object.entries(ENTRIES)) {
    const module = checker.getSymbolAtLocation(program.getSourceFile(join(checkout, file))!)!;
    for (const exported of checker.getExportsOfModule(module)) {
      const symbol = exported.flags & ts.SymbolFlags.Alias ? checker.getAliasedSymbol(exported) : exported;
      const path = `export ${entry === '.' ? '' : `${entry} `}${exported.name}`;
      lines.push(path);
      if (symbol.flags & ts.SymbolFlags.Type) describe(path, checker.getDeclaredTypeOfSymbol(symbol), true);
      if (symbol.flags & ts.SymbolFlags.Value)
        describe(path, checker.getTypeOfSymbol(symbol), Boolean(symbol.flags & ts.SymbolFlags.Class));
    }
  }
  return lines;
}
