import type { X509Certificate } from 'node:crypto';
import type { Principal } from '../../api/index.ts';
import { distinguishedName, formerDistinguishedName } from './distinguished-name.ts';
import { readMappingRules } from './mapping-rules.ts';

/**
 * Returns a function that maps a trusted certificate to its principal by ssl.principal.mapping.rules, or to an error
 * message if no rule matches. Throws ConfigError.
 */
export function certificateOwner(rules: string): (certificate: X509Certificate) => Principal | string {
  const { userOf, formerUserOf } = readMappingRules(rules);
  return (certificate) => {
    const [subject, formerSubject] = [distinguishedName(certificate), formerDistinguishedName(certificate)];
    const formerName = formerUserOf(formerSubject);
    // Rules written for the spelling of release 0.2 still match.
    const name = userOf(subject) ?? (formerSubject === subject ? undefined : formerName);
    if (name === undefined) return `no rule of ssl.principal.mapping.rules matches its certificate, ${subject}`;
    return formerName === undefined || formerName === name
      ? { type: 'User', name }
      : { type: 'User', name, formerName };
  };
}
