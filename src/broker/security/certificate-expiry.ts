import type { TlsOptions } from 'node:tls';
import type { Clock, Logger } from '../../base/index.ts';
import { certificateEndMs, EXPIRY_WARNING_MS } from '../../security/index.ts';
import type { RequestMetrics } from '../metrics.ts';

const DAY_MS = 24 * 60 * 60 * 1_000;

interface Services {
  readonly metrics: RequestMetrics;
  readonly clock: Clock;
  readonly logger: Logger;
}

/** Tells when the certificate of a listener ends: in the metrics, and once a day in the log when that is soon. */
export class CertificateExpiry {
  readonly #listener: string;
  readonly #services: Services;
  #endMs = Number.POSITIVE_INFINITY;
  #warnedMs = Number.NEGATIVE_INFINITY;

  constructor(listener: string, services: Services) {
    this.#listener = listener;
    this.#services = services;
  }

  /** The listener has got a certificate. */
  renewed(options: TlsOptions): void {
    this.#endMs = certificateEndMs(options);
    this.#warnedMs = Number.NEGATIVE_INFINITY;
    this.#services.metrics.certificateEndsMs.set(this.#listener, this.#endMs);
    this.check();
  }

  /** Call this periodically. */
  check(): void {
    const nowMs = this.#services.clock.wallMs();
    if (nowMs < this.#endMs - EXPIRY_WARNING_MS || nowMs < this.#warnedMs + DAY_MS) return;
    this.#warnedMs = nowMs;
    const days = Math.floor((this.#endMs - nowMs) / DAY_MS);
    const when = days < 0 ? 'has expired: clients refuse it' : `expires in ${days} days`;
    this.#services.logger.warn(
      { listener: this.#listener },
      `the certificate of the listener ${this.#listener} ${when}; replace the file of ssl.keystore.location`,
    );
  }
}
