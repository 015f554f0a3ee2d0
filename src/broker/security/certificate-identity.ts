import type { TLSSocket } from 'node:tls';
import { type CertificateCheck, certificateOwner } from '../../security/index.ts';
import { ANONYMOUS, type ServedListener } from '../network/served-listener.ts';

/**
 * Says who a client is by its certificate. `rules`: ssl.principal.mapping.rules, or undefined where a login says it. Throws
 * ConfigError.
 */
export function certificateIdentity(rules: string | undefined, check: CertificateCheck): ServedListener['principalOf'] {
  const ownerOf = rules === undefined ? () => ANONYMOUS : certificateOwner(rules);
  return (socket) => {
    const secured = socket as unknown as TLSSocket;
    const certificate = secured.getPeerX509Certificate();
    if (certificate === undefined) return ANONYMOUS;
    // As in Java, a certificate that is optional must be valid if it is shown.
    if (!secured.authorized) return `its certificate is not trusted (${secured.authorizationError})`;
    return check(certificate) ?? ownerOf(certificate);
  };
}
