import { createAuthority, issueCertificate } from '../setup/certificates.ts';
import type { NodeEncryption } from './node-encryption.ts';

/** The key must outlast every run of a node, since nothing renews it. */
const DAYS = 10 * 365;

/** What the event loops of one run of a standalone node know each other by, in PEM. It is never stored. */
export interface LoopKey {
  readonly ca: string;
  readonly cert: string;
  readonly key: string;
}

export async function createLoopKey(): Promise<LoopKey> {
  const authority = await createAuthority('Chronik event loops');
  const { certificate, key } = await issueCertificate(authority, 'event loop', ['127.0.0.1'], DAYS);
  return { ca: authority.certificate, cert: certificate, key };
}

export function loopEncryption(key: LoopKey): NodeEncryption {
  return {
    isOptional: false,
    client: () => key,
    server: () => ({ ...key, requestCert: true, rejectUnauthorized: true }),
    version: () => '',
    refusal: () => undefined,
  };
}
