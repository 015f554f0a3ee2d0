import { X509Certificate } from 'node:crypto';
import type { TlsOptions } from 'node:tls';
import { formatAddress } from '../../base/index.ts';
import type { LiveConfig, ServerOptions } from '../../config/index.ts';
import { type AclPolicy, certificateEndMs, type Warn } from '../../security/index.ts';
import { portOf } from '../loops/loop-options.ts';
import type { PortPlan } from '../ports/port-plan.ts';

/** Who can use a port, in words. */
export interface PortReview {
  /** The purpose of the port. */
  readonly name: string;
  readonly address: string;
  readonly encryption: string;
  /** One entry for each authentication method. */
  readonly logins: readonly string[];
  /** What unauthenticated clients may do. */
  readonly anonymous: string;
  readonly certificates: readonly CertificateFacts[];
}

export interface CertificateFacts {
  readonly role: 'own' | 'trusted';
  readonly subject: string;
  /** Expiry time in ISO 8601. For the port's own certificate, the earliest in its chain. */
  readonly expires: string;
}

export interface ReviewContext {
  readonly options: ServerOptions;
  readonly config: LiveConfig;
  readonly plan: PortPlan;
  /** Undefined without an authorizer. */
  readonly policy: AclPolicy | undefined;
  readonly warn: Warn;
  /** Reports a warning that the console also shows. */
  readonly alert: Warn;
}

export const REFUSED = 'are refused';

/** Repeats the review of a port for each event loop of the node. */
export function ofEachLoop(
  { config }: ReviewContext,
  { host, port }: { readonly host: string; readonly port: number },
  review: Omit<PortReview, 'address'>,
): PortReview[] {
  return Array.from({ length: config.number('cores') }, (_, index) => ({
    ...review,
    name: index === 0 ? review.name : `${review.name} (event loop ${index + 1})`,
    address: formatAddress(host, portOf(port, index + 1)),
  }));
}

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

/** Describes which client certificates a port accepts, and warns if it trusts all public CAs. */
export function trustedIssuers({ ca }: TlsOptions, port: string, warn: Warn): string {
  if (ca !== undefined) return 'a trusted certificate';
  warn(`${port} accepts client certificates of every public authority, and of no other: set ssl.truststore.location.`);
  return 'a certificate of any public authority';
}
