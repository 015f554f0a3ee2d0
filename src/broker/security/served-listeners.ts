import { type Clock, type Logger, sleep, type Timer } from '../../base/index.ts';
import type { ListenerOptions, LiveConfig } from '../../config/index.ts';
import {
  clientCertificateCheck,
  configuredPasswords,
  IssuerKeys,
  type KeySource,
  loginSettings,
  SESSION_MECHANISM,
  tlsFilesVersion,
  tlsOptions,
} from '../../security/index.ts';
import type { RequestMetrics } from '../metrics.ts';
import type { ServedListener } from '../network/served-listener.ts';
import { TlsEndpoint } from '../network/tls-endpoint.ts';
import { InvalidRequest } from '../requests/invalid-request.ts';
import { CertificateExpiry } from './certificate-expiry.ts';
import { certificateIdentity } from './certificate-identity.ts';
import type { ClientQuotas } from './client-quotas.ts';
import type { ClusterAcls } from './cluster-acls.ts';
import type { ClusterUsers } from './cluster-users.ts';
import type { ConsoleSessions } from './console-sessions.ts';
import type { DelegationTokens } from './delegation-tokens.ts';
import { SaslLogin, type SaslLoginOptions } from './sasl-login.ts';
import { passwordCheck, saslMechanism } from './sasl-mechanisms.ts';
import type { StatedAddresses } from './stated-addresses.ts';

/** How often the files of certificates and the age of issuers' keys are looked at. */
const RENEWAL_CHECK_MS = 10_000;
/** As in Kafka, a connection beyond the quota of its address is closed after at most this time. */
const QUOTA_PAUSE_MS_MAX = 1_000;

interface Services {
  readonly config: LiveConfig;
  readonly acls?: ClusterAcls | undefined;
  readonly users: ClusterUsers;
  readonly tokens: DelegationTokens;
  readonly sessions: ConsoleSessions;
  readonly addresses: StatedAddresses;
  readonly quotas: Pick<ClientQuotas, 'moveConnection'>;
  readonly metrics: RequestMetrics;
  readonly clock: Clock;
  readonly logger: Logger;
}

/** Resolves whether somebody has this password; `host` is the address of the client, for the log. */
export type PasswordCheck = (user: string, password: string, host: string) => Promise<boolean>;

/** Creates the listeners of a broker with the encryption and authentication that their protocols require. */
export class ServedListeners {
  readonly #services: Services;
  /** A certificate renewal function for each encrypted listener. */
  readonly #renewals: (() => void)[] = [];
  readonly #issuers: IssuerKeys[] = [];
  #timer: Timer | undefined;

  constructor(services: Services) {
    this.#services = services;
  }

  /** Throws ConfigError if the settings of the listener cannot be used. */
  serve({ name, protocol, address }: Pick<ListenerOptions, 'name' | 'protocol' | 'address'>): ServedListener {
    const isEncrypted = protocol === 'SSL' || protocol === 'SASL_SSL';
    const hasLogin = protocol === 'SASL_PLAINTEXT' || protocol === 'SASL_SSL';
    const rules =
      protocol === 'SSL' ? this.#services.config.listenerText(name, 'ssl.principal.mapping.rules') : undefined;
    if (protocol !== 'PLAINTEXT' && this.#timer === undefined) this.#scheduleCheck();
    return {
      name,
      address,
      ...(isEncrypted ? this.#encryption(name, rules) : { tls: undefined, principalOf: undefined }),
      login: hasLogin ? this.#login(name) : undefined,
    };
  }

  /** With the settings of a listener that serves no clients of Kafka. Throws ConfigError. */
  passwords(listener: string): PasswordCheck {
    const { config, users } = this.#services;
    const configured = configuredPasswords(config, listener);
    users.noteConfigured(listener, configured);
    const isPasswordOf = passwordCheck(configured, users);
    const { onLogin, failureDelayMs, clock } = this.#reports(listener);
    return async (user, password, host) => {
      const isRight = await isPasswordOf(user, password);
      onLogin('PLAIN', host, isRight ? undefined : `there is no user ${user}, or the password is wrong`);
      if (!isRight) await sleep(clock, failureDelayMs());
      return isRight;
    };
  }

  /** Uses the key and trust stores that have changed. */
  renew(): void {
    for (const renew of this.#renewals) renew();
  }

  close(): void {
    this.#timer?.cancel();
    for (const keys of this.#issuers) keys.close();
  }

  #scheduleCheck(): void {
    this.#timer = this.#services.clock.setTimer(RENEWAL_CHECK_MS, () => {
      this.#scheduleCheck();
      this.renew();
      for (const keys of this.#issuers) void keys.refreshIfDue();
    });
  }

  #encryption(listener: string, rules: string | undefined): Pick<ServedListener, 'tls' | 'principalOf'> {
    const { config, logger } = this.#services;
    let version = tlsFilesVersion(config, listener);
    const options = tlsOptions(config, listener);
    const endpoint = new TlsEndpoint(options);
    let check = clientCertificateCheck(options);
    const expiry = new CertificateExpiry(listener, this.#services);
    expiry.renewed(options);
    this.#renewals.push(() => {
      expiry.check();
      const found = tlsFilesVersion(config, listener);
      if (found === version) return;
      try {
        const renewed = tlsOptions(config, listener);
        endpoint.renew(renewed);
        check = clientCertificateCheck(renewed);
        expiry.renewed(renewed);
        version = found;
        logger.info({ listener }, `the listener ${listener} uses its new certificate`);
      } catch (error) {
        logger.warn({ listener }, `${(error as Error).message} The listener ${listener} keeps its certificate.`);
      }
    });
    return {
      tls: endpoint,
      principalOf: certificateIdentity(rules, (certificate) => check(certificate), this.#services.acls),
    };
  }

  #login(listener: string): ServedListener['login'] {
    const { config, users, tokens, sessions, addresses, quotas, clock, logger } = this.#services;
    const keysOf = (source: KeySource): IssuerKeys => {
      const keys = new IssuerKeys(source, clock, logger);
      this.#issuers.push(keys);
      void keys.refreshIfDue();
      return keys;
    };
    const logins = loginSettings(config, listener);
    for (const each of logins) if (each.mechanism === 'PLAIN') users.noteConfigured(listener, each.passwords);
    const options: SaslLoginOptions = {
      mechanisms: new Map(logins.map((each) => [each.mechanism, saslMechanism(each, { users, tokens, keysOf })])),
      unlisted: new Map([[SESSION_MECHANISM, sessions.mechanism]]),
      // A session needs no re-authentication: it is checked for each request.
      lifetimeMsMax: (mechanism) => logins.find((each) => each.mechanism === mechanism)?.lifetimeMsMax ?? 0,
      async checkAddress(stated, from) {
        const host = await addresses.check(stated);
        const pauseMs = quotas.moveConnection(from, host);
        if (pauseMs === 0) return host;
        await sleep(clock, Math.min(pauseMs, QUOTA_PAUSE_MS_MAX));
        throw new InvalidRequest(`its user at ${host} exceeds the quota connection_creation_rate`);
      },
      ...this.#reports(listener),
    };
    return (host, identify) => new SaslLogin(options, host, identify);
  }

  /** The options for delaying, counting and logging authentication attempts on a listener. */
  #reports(listener: string): Pick<SaslLoginOptions, 'failureDelayMs' | 'clock' | 'onLogin'> {
    const { config, metrics, clock, logger } = this.#services;
    return {
      failureDelayMs: () => config.number('connection.failed.authentication.delay.ms'),
      clock,
      onLogin(mechanism, host, failure) {
        metrics.logins += failure === undefined ? 1 : 0;
        if (failure === undefined) return;
        metrics.loginsFailed++;
        logger.warn(
          { listener, mechanism, host },
          `refused a login from ${host} on the listener ${listener}: ${failure}`,
        );
      },
    };
  }
}
