import { X509Certificate } from 'node:crypto';
import type { TlsOptions } from 'node:tls';
import type { LiveConfig, ServerOptions } from '../../config/index.ts';
import { type AclPolicy, certificateEndMs, type Warn } from '../../security/index.ts';

/** Who can use a port, in words. */
export interface PortReview {
  /** What it is for. */
  readonly name: string;
  readonly address: string;
  readonly encryption: string;
  /** One entry for each way to log in. */
  readonly logins: readonly string[];
  /** What clients may do that neither log in nor have a certificate. */
  readonly anonymous: string;
  readonly certificates: readonly CertificateFacts[];
}

export interface CertificateFacts {
  readonly role: 'own' | 'trusted';
  readonly subject: string;
  /** ISO 8601. For the port's own: the earliest of its chain. */
  readonly expires: string;
}

/** What the review of each port gets. */
export interface ReviewContext {
  readonly options: ServerOptions;
  readonly config: LiveConfig;
  /** Undefined without an authorizer. */
  readonly policy: AclPolicy | undefined;
  readonly warn: Warn;
  /** For warnings that the console shows too. */
  readonly alert: Warn;
}

export const REFUSED = 'are refused';

export function encryptionOf(tls: TlsOptions | undefined): Pick<PortReview, 'encryption' | 'certificates'> {
  if (tls === undefined) return { encryption: 'none', certificates: [] };
  const versions = [...new Set([tls.minVersion, tls.maxVersion])].join(', ');
  const trusted = tls.requestCert === true ? ((tls.ca ?? []) as readonly string[]) : [];
  return {
    encryption: tls.ciphers === undefined ? versions : `${versions} with ${tls.ciphers.replaceAll(':', ', ')}`,
    certificates: [
      { ...factsOf('own', String(tls.cert)), expires: new Date(certificateEndMs(tls)).toISOString() },
      ...trusted.map((each) => factsOf('trusted', each)),
    ],
  };
}

function factsOf(role: CertificateFacts['role'], pem: string): CertificateFacts {
  const { subject = '', validToDate } = new X509Certificate(pem);
  return { role, subject: subject.split('\n').reverse().join(','), expires: validToDate.toISOString() };
}

/** Whose certificates a port accepts. */
export function trustedIssuers({ ca }: TlsOptions, port: string, warn: Warn): string {
  if (ca !== undefined) return 'a trusted certificate';
  warn(`${port} accepts client certificates of every public authority, and of no other: set ssl.truststore.location.`);
  return 'a certificate of any public authority';
}
