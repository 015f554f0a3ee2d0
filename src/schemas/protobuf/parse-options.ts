import { InvalidSchemaError } from '../errors.ts';
import type { Tokens } from './tokens.ts';
import type { Option, OptionValue } from './types.ts';

export const DEPTH_MAX = 100;
export const TYPE_NAME = /^\.?[A-Za-z_][\w.]*$/;

/** Parses a list of options in brackets. */
export function options(tokens: Tokens): Option[] {
  const found: Option[] = [];
  tokens.expect('[');
  do found.push(option(tokens));
  while (tokens.skip(','));
  tokens.expect(']');
  return found;
}

export function option(tokens: Tokens, end?: string): Option {
  let name = '';
  while (tokens.peek() !== '=') {
    if (tokens.skip('(')) {
      name += `(${tokens.word('the name of an option', TYPE_NAME)})`;
      tokens.expect(')');
    } else name += tokens.word('the name of an option', /^[\w.]+$/);
  }
  tokens.expect('=');
  const value = optionValue(tokens, 0);
  if (end !== undefined) tokens.expect(end);
  return { name, value };
}

function optionValue(tokens: Tokens, depth: number): OptionValue {
  if (depth > DEPTH_MAX) throw new InvalidSchemaError('an option is nested too deeply');
  if (tokens.isString) return { kind: 'string', text: tokens.string() };
  if (tokens.skip('[')) {
    const items: OptionValue[] = [];
    while (!tokens.skip(']')) {
      items.push(optionValue(tokens, depth + 1));
      tokens.skip(',');
    }
    return { kind: 'list', items };
  }
  const end = tokens.skip('{') ? '}' : tokens.skip('<') ? '>' : undefined;
  if (end === undefined) {
    const sign = tokens.skip('-') ? '-' : '';
    tokens.skip('+');
    return { kind: 'plain', text: sign + tokens.word('a value', /^[\w.+-]+$/) };
  }
  const fields: [string, OptionValue][] = [];
  while (!tokens.skip(end)) {
    const isExtension = tokens.skip('[');
    const name = tokens.word('the name of a field', TYPE_NAME);
    if (isExtension) tokens.expect(']');
    tokens.skip(':');
    fields.push([isExtension ? `[${name}]` : name, optionValue(tokens, depth + 1)]);
    if (!tokens.skip(',')) tokens.skip(';');
  }
  return { kind: 'message', fields };
}
