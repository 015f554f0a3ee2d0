import type { X509Certificate } from 'node:crypto';
import { ruleTexts } from './mapping-rules.ts';

/**
 * The user name that release 0.2 gave a certificate: OpenSSL's spelling of the subject, mapped with JavaScript's patterns
 * and replacements. Nobody logs in with this name. It only shows which stored Denies were written for the certificate.
 */
export function earlierOwner(rules: string, { subject = '' }: X509Certificate): string | undefined {
  const lines = subject.split('\n').filter((line) => line !== '');
  const name = lines
    .reverse()
    .map((line) => line.replaceAll(/[,+"\\<>;]/g, '\\$&'))
    .join(',');
  for (const { pattern, replacement, letters } of ruleTexts(rules)) {
    if (pattern === undefined) return name;
    const whole = javaScriptPattern(pattern);
    if (whole?.test(name) !== true) continue;
    const user = name.replace(whole, replacement);
    return letters === 'L' ? user.toLowerCase() : letters === 'U' ? user.toUpperCase() : user;
  }
  return undefined;
}

/** Release 0.2 did not start with a pattern that JavaScript refuses, so such a rule has named nobody. */
function javaScriptPattern(source: string): RegExp | undefined {
  try {
    return new RegExp(`^(?:${source})$`);
  } catch {
    return undefined;
  }
}
