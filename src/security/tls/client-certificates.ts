import { X509Certificate } from 'node:crypto';
import type { TlsOptions } from 'node:tls';
import { derAt, objectId, readDer } from './der.ts';
import { readTrustStore } from './stores.ts';

const EXTENSIONS_TAG = 0xa3;
const KEY_USAGE = '2.5.29.15';
const DIGITAL_SIGNATURE = 0x80;
const CLIENT_AUTH = '1.3.6.1.5.5.7.3.2';

/** Returns why a client certificate is rejected although OpenSSL has verified it; undefined if it is accepted. */
export type CertificateCheck = (certificate: X509Certificate) => string | undefined;

/** Checks the requirements for client certificates that Java enforces and OpenSSL does not. */
export function clientCertificateCheck({ ca }: TlsOptions): CertificateCheck {
  const trusted = parsed(ca);
  // Version 1 certificates are exempt: they have no extensions that could mark them as CAs.
  const nonAuthorities = trusted.filter((each) => !each.ca && extensionsOf(each).size > 0);
  return (certificate) => {
    if (trusted.some(({ raw }) => raw.equals(certificate.raw))) return undefined;
    if (!maySign(certificate)) return 'the keyUsage of its certificate lacks digitalSignature';
    // Check only the direct issuer: node:tls does not expose the rest of a client's chain here.
    const issuer = nonAuthorities.find((each) => isIssuedBy(certificate, each));
    if (issuer === undefined) return undefined;
    return `its certificate comes from ${issuer.subject.replaceAll('\n', ',')}, which lacks basicConstraints=CA:TRUE`;
  };
}

/**
 * Explains why a listener that requires client certificates rejects its own, which the console presents to it, and what
 * to do. Returns undefined if no reason is known.
 */
export function ownCertificateRefusal(
  listener: string,
  { cert, ca, rejectUnauthorized }: TlsOptions,
): string | undefined {
  if (rejectUnauthorized !== true) return undefined;
  const chain = parsed(readTrustStore(Buffer.from(String(cert))));
  const trusted = parsed(ca ?? process.getBuiltinModule('node:tls').getCACertificates());
  const isTrusted = chain.some((link) => trusted.some((each) => each.raw.equals(link.raw) || isIssuedBy(link, each)));
  // Node's `keyUsage` holds the extended key usage.
  const isForClients = chain[0]!.keyUsage?.includes(CLIENT_AUTH) ?? true;
  if (isTrusted && isForClients) return undefined;
  const remedies = [
    ...(isForClients ? [] : ['issue that certificate with clientAuth in its extendedKeyUsage']),
    ...(isTrusted ? [] : ["add that certificate to the listener's trust store"]),
  ];
  return `the listener ${listener} requires client certificates and refuses its own, which the console shows to it. To let users in with a password alone, ${remedies.join(' and ')}; or close the console with search.port=-1`;
}

function parsed(certificates: TlsOptions['ca']): X509Certificate[] {
  return ((certificates ?? []) as readonly string[]).map((each) => new X509Certificate(each));
}

function isIssuedBy(certificate: X509Certificate, issuer: X509Certificate): boolean {
  return certificate.checkIssued(issuer) && certificate.verify(issuer.publicKey);
}

function maySign(certificate: X509Certificate): boolean {
  const usage = extensionsOf(certificate).get(KEY_USAGE);
  // The first byte of a bit string counts its unused bits.
  return usage === undefined || ((derAt(usage, 0).content[1] ?? 0) & DIGITAL_SIGNATURE) !== 0;
}

/** The encoded values, by object identifier. */
function extensionsOf({ raw }: X509Certificate): ReadonlyMap<string, Buffer> {
  const field = readDer(derAt(raw, 0, 0).content).find(({ tag }) => tag === EXTENSIONS_TAG);
  const extensions = field === undefined ? [] : readDer(derAt(field.content, 0).content);
  return new Map(
    extensions.map(({ content }) => {
      const parts = readDer(content);
      return [objectId(parts[0]!.content), parts.at(-1)!.content];
    }),
  );
}
