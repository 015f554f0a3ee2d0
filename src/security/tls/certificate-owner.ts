import type { X509Certificate } from 'node:crypto';
import type { Principal } from '../../api/index.ts';
import { distinguishedName } from './distinguished-name.ts';
import { readMappingRules } from './mapping-rules.ts';

/**
 * Returns a function that maps a trusted certificate to its principal by ssl.principal.mapping.rules, or to an error
 * message if no rule matches. Throws ConfigError.
 */
export function certificateOwner(rules: string): (certificate: X509Certificate) => Principal | string {
  const userOf = readMappingRules(rules);
  return (certificate) => {
    const subject = distinguishedName(certificate);
    const name = userOf(subject);
    if (name === undefined) return `no rule of ssl.principal.mapping.rules matches its certificate, ${subject}`;
    return { type: 'User', name };
  };
}
