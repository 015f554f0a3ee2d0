import { tlsFilesVersion, tlsOptions } from '../../../security/index.ts';
import type { WebHost } from '../../api/index.ts';

/** How often the files of the certificate are checked for changes. */
const RENEWAL_CHECK_MS = 10_000;

/** Users log in with a password, so no client certificate is requested. */
export function httpsOptions({ config }: WebHost, listener: string) {
  return { ...tlsOptions(config, listener), requestCert: false, rejectUnauthorized: false };
}

export function renewCertificate(
  server: { setSecureContext(options: object): void },
  host: WebHost,
  listener: string,
): NodeJS.Timeout {
  let version = tlsFilesVersion(host.config, listener);
  return setInterval(() => {
    const found = tlsFilesVersion(host.config, listener);
    if (found === version) return;
    try {
      server.setSecureContext(httpsOptions(host, listener));
      version = found;
    } catch (error) {
      host.logger.warn({}, `${(error as Error).message} The console keeps its certificate.`);
    }
  }, RENEWAL_CHECK_MS).unref();
}
