import type { TlsOptions } from 'node:tls';
import { setCertificates, tlsFilesVersion, tlsOptions } from '../../../security/index.ts';
import type { WebHost } from '../../api/index.ts';

/** How often the files of the certificate are checked for changes. */
const RENEWAL_CHECK_MS = 10_000;

/** The console needs a client certificate if its listener does, but does not make browsers offer an optional one. */
export function httpsOptions({ config }: WebHost, listener: string): TlsOptions {
  const options = tlsOptions(config, listener);
  return { ...options, requestCert: options.rejectUnauthorized === true };
}

export function renewCertificate(
  server: { setSecureContext(options: object): void },
  host: WebHost,
  listener: string,
): NodeJS.Timeout {
  setCertificates(server, httpsOptions(host, listener));
  let version = tlsFilesVersion(host.config, listener);
  return setInterval(() => {
    const found = tlsFilesVersion(host.config, listener);
    if (found === version) return;
    try {
      setCertificates(server, httpsOptions(host, listener));
      version = found;
    } catch (error) {
      host.logger.warn({}, `${(error as Error).message} The console keeps its certificate.`);
    }
  }, RENEWAL_CHECK_MS).unref();
}
