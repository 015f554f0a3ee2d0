import { X509Certificate } from 'node:crypto';
import type { TlsOptions } from 'node:tls';
import { certificatesOf, readPem } from './pem.ts';

/** Warning period before expiry. Short enough for CAs that issue for 90 days and renew after 60. */
export const EXPIRY_WARNING_MS = 21 * 24 * 60 * 60 * 1_000;

/** The earliest expiry in a server's certificate chain, in milliseconds since 1970. */
export function certificateEndMs({ cert }: TlsOptions): number {
  const chain = certificatesOf(readPem(Buffer.from(String(cert))));
  return Math.min(...chain.map((each) => Date.parse(new X509Certificate(each).validTo)));
}
