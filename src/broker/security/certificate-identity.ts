import type { TLSSocket } from 'node:tls';
import { type CertificateCheck, certificateOwner, earlierOwner } from '../../security/index.ts';
import { ANONYMOUS, type ServedListener } from '../network/served-listener.ts';
import type { ClusterAcls } from './cluster-acls.ts';

/**
 * Derives a client's principal from its certificate. `rules`: ssl.principal.mapping.rules, or undefined if SASL
 * provides the principal. Throws ConfigError.
 */
export function certificateIdentity(
  rules: string | undefined,
  check: CertificateCheck,
  acls: Pick<ClusterAcls, 'lostDeny'> | undefined,
): ServedListener['principalOf'] {
  const ownerOf = rules === undefined ? () => ANONYMOUS : certificateOwner(rules);
  return (socket) => {
    const secured = socket as unknown as TLSSocket;
    const certificate = secured.getPeerX509Certificate();
    if (certificate === undefined) return ANONYMOUS;
    // As in Java, a certificate that is optional must be valid if it is shown.
    if (!secured.authorized) return `its certificate is not trusted (${secured.authorizationError})`;
    const owner = check(certificate) ?? ownerOf(certificate);
    if (typeof owner === 'string' || rules === undefined || acls === undefined) return owner;
    return acls.lostDeny(earlierOwner(rules, certificate), owner.name) ?? owner;
  };
}
