import { isIP } from 'node:net';
import { constantText, type SyntaxNode, visit } from './nodes.ts';
import { sidesOf } from './origins.ts';

/** The engine has no type for IP addresses, and as text 10.0.0.9 comes after 10.0.0.10. */
export function addressWarnings(statement: SyntaxNode): string[] {
  let address: string | undefined;
  visit(statement, (node) => {
    if (/^COMPARE_(LESS|GREATER|(NOT_)?BETWEEN)/.test(String(node.type)))
      address ??= sidesOf(node)
        .map(constantText)
        .find((text) => isIP(text ?? '') > 0);
  });
  return address === undefined
    ? []
    : [`'${address}' is compared as text: write ip_number(…) on both sides, or ip_in(address, '10.0.0.0/8')`];
}
