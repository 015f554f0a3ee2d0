import { type JavaPattern, translateJavaPattern } from '../../base/index.ts';
import { ConfigError } from '../../config/index.ts';
import { expectsEarlierSpelling } from '../acls/earlier-spelling.ts';

/** Returns the user for a distinguished name, or undefined if the rule does not match. */
type Rule = (name: string) => string | undefined;

/** `RULE:^CN=(.*?),OU=.*$/$1/L,DEFAULT`: a pattern, what replaces it, and optionally L or U for lower or upper case. */
const RULE = /^\s*(?:(DEFAULT)|RULE:((?:[^/\\]|\\.)*)\/((?:[^/\\]|\\.)*)\/([LU]?))?\s*(?:,|$)/;

interface RuleText {
  /** Undefined for DEFAULT. */
  readonly pattern: string | undefined;
  readonly replacement: string;
  readonly letters: string;
  readonly refusal: (reason: string) => ConfigError;
}

/** Splits ssl.principal.mapping.rules. Throws ConfigError. */
export function* ruleTexts(given: string): Generator<RuleText, void> {
  const text = given.trim() || 'DEFAULT';
  for (let position = 0; position < text.length;) {
    const rest = text.slice(position);
    const match = RULE.exec(rest);
    const refusal = (reason: string): ConfigError =>
      new ConfigError(`Invalid value for ssl.principal.mapping.rules at "${rest}": ${reason}.`);
    if (match === null)
      throw refusal('it must be RULE:pattern/replacement/ with L or U, or DEFAULT, separated by commas');
    const [whole, isDefault, pattern, replacement = '', letters = ''] = match;
    if ((isDefault ?? pattern) !== undefined) yield { pattern, replacement, letters, refusal };
    position += whole.length;
  }
}

/** ssl.principal.mapping.rules, as Kafka's SslPrincipalMapper applies them: the first match wins. Throws ConfigError. */
export function readMappingRules(given: string): Rule {
  const rules: Rule[] = [];
  for (const { pattern, replacement, letters, refusal } of ruleTexts(given)) {
    if (pattern === undefined) {
      rules.push((name) => name);
      continue;
    }
    // The next rule would give its certificates another name, for which no Deny is written.
    if (expectsEarlierSpelling(pattern))
      throw refusal(
        "its pattern expects a subject as OpenSSL or release 0.2 spells it; write it for Java's spelling (docs/tls.md)",
      );
    try {
      rules.push(withCase(javaRule(translateJavaPattern(pattern), replacement), letters));
    } catch (error) {
      if (error instanceof SyntaxError)
        throw refusal(`its pattern cannot be used: ${error.message.split(': ').at(-1)}`);
      throw error;
    }
  }
  return (name) => rules.reduce<string | undefined>((found, rule) => found ?? rule(name), undefined);
}

function withCase(rule: Rule, letters: string): Rule {
  if (letters === '') return rule;
  return (name) => (letters === 'L' ? rule(name)?.toLowerCase() : rule(name)?.toUpperCase());
}

/** The pattern must match the whole name, and then every match of it is replaced. */
function javaRule(pattern: JavaPattern, replacement: string): Rule {
  const [whole, each] = [new RegExp(`^(?:${pattern.source})$`, 'v'), new RegExp(pattern.source, 'gv')];
  return (name) => {
    if (!whole.test(name)) return undefined;
    let [user, end] = ['', 0];
    for (const match of name.matchAll(each)) {
      user += name.slice(end, match.index) + expanded(replacement, match, pattern);
      end = match.index + match[0].length;
    }
    return user + name.slice(end);
  };
}

/**
 * Expands a replacement. A reference takes as many digits as form a valid group number; otherwise it is literal text.
 */
function expanded(replacement: string, match: RegExpExecArray, { groupCount, names }: JavaPattern): string {
  const group = (number: number | undefined): string =>
    number === 0 ? match[0] : (match.groups?.[`g${number}`] ?? '');
  return replacement.replaceAll(
    /\\(.)|\$\{(\w+)\}|\$(\d+)/gs,
    (text, escaped?: string, name?: string, digits?: string) => {
      if (digits === undefined) return escaped ?? group(names.get(name!));
      let length = digits.length;
      while (length > 0 && Number(digits.slice(0, length)) > groupCount) length--;
      return length === 0 ? text : group(Number(digits.slice(0, length))) + digits.slice(length);
    },
  );
}
