import {
  BrokerConnection,
  BrokerUnavailableError,
  type ClusterAddress,
  type ConnectionSecurity,
  KafkaError,
} from '../../../client/index.ts';
import { type LiveConfig, splitList } from '../../../config/index.ts';
import { ErrorCode } from '../../../protocol/index.ts';
import {
  ownCertificateRefusal,
  SESSION_MECHANISM,
  stateAddress,
  tlsClientOptions,
  tlsOptions,
} from '../../../security/index.ts';
import type { NodeFacts, WebLogin, WebUser } from '../../api/index.ts';
import type { Credentials } from './credentials.ts';

/** PLAIN first: it accepts users whatever mechanism their password was stored for. */
const MECHANISMS = ['PLAIN', 'SCRAM-SHA-512', 'SCRAM-SHA-256'] as const;
const CLIENT_ID = 'chronik-console';

/** Logs in to the cluster with names and passwords of users, as clients of Kafka do: the brokers decide. */
export class ClusterLogin {
  readonly #address: ClusterAddress;
  readonly #nodeId: number;
  readonly #login: WebLogin;
  readonly #config: LiveConfig;

  constructor({ kafka, nodeId }: NodeFacts, login: WebLogin, config: LiveConfig) {
    this.#nodeId = nodeId;
    this.#address = kafka;
    this.#login = login;
    this.#config = config;
  }

  get hasPasswords(): boolean {
    return MECHANISMS.some((mechanism) => this.#enabled.includes(mechanism));
  }

  get checksAudience(): boolean {
    const setting = 'sasl.oauthbearer.expected.audience';
    return splitList(this.#config.listenerText(this.#login.listener, setting, 'OAUTHBEARER')).length > 0;
  }

  get #enabled(): readonly string[] {
    return splitList(this.#config.listenerText(this.#login.listener, 'sasl.enabled.mechanisms'));
  }

  /**
   * Resolves with the address of the cluster for clients of this user at `host`, or with undefined if the credentials are
   * refused. Rejects if no broker can be asked.
   */
  async check(credentials: Credentials, host: string): Promise<ClusterAddress | undefined> {
    const { detours } = this.#login;
    const statedAddress = this.#state(host);
    try {
      return await this.#check(credentials, { statedAddress }).catch((error: unknown) => {
        const isUnreachable = error instanceof BrokerUnavailableError && error.failure === 'refused';
        if (!isUnreachable || detours === undefined) throw error;
        return this.#check(credentials, { statedAddress, detours });
      });
    } catch (error) {
      throw error instanceof BrokerUnavailableError ? new Error(this.#explain(error), { cause: error }) : error;
    }
  }

  /** A result of `check`, for the same user at `host`. */
  from(address: ClusterAddress, host: string): ClusterAddress {
    return { ...address, security: { ...address.security, statedAddress: this.#state(host) } };
  }

  #state(host: string): string {
    return stateAddress(this.#login.addressKey, this.#nodeId, host);
  }

  #explain({ message, failure }: BrokerUnavailableError): string {
    const { listener, isEncrypted } = this.#login;
    const refusal =
      isEncrypted && failure !== 'refused'
        ? ownCertificateRefusal(listener, tlsOptions(this.#config, listener))
        : undefined;
    const needs =
      failure === 'tls'
        ? ', whose certificate must be valid and name the host in advertised.listeners'
        : ': see the log of the server';
    return refusal ?? `${message}. The console logs in as a client of the listener ${listener}${needs}`;
  }

  async #check(credentials: Credentials, way: ConnectionSecurity): Promise<ClusterAddress | undefined> {
    const { listener, isEncrypted } = this.#login;
    const enabled = this.#enabled;
    const connection = isEncrypted ? { ...way, tls: tlsClientOptions(this.#config, listener) } : way;
    if ('ticket' in credentials) {
      const login = { mechanism: SESSION_MECHANISM, user: credentials.id, password: credentials.ticket } as const;
      const security: ConnectionSecurity = { ...connection, login };
      return (await isAccepted(this.#address, security)) ? { ...this.#address, security } : undefined;
    }
    if ('token' in credentials) {
      const security: ConnectionSecurity = {
        ...connection,
        login: { mechanism: 'OAUTHBEARER', token: credentials.token },
      };
      const isValid = enabled.includes('OAUTHBEARER') && (await isAccepted(this.#address, security));
      return isValid ? { ...this.#address, security } : undefined;
    }
    for (const mechanism of MECHANISMS.filter((each) => enabled.includes(each))) {
      const security: ConnectionSecurity = { ...connection, login: { mechanism, ...credentials } };
      if (await isAccepted(this.#address, security)) return { ...this.#address, security };
      if (mechanism === 'PLAIN') break;
    }
    return undefined;
  }

  /** The user of credentials that `check` has accepted: the broker has verified a token then. */
  userOf(credentials: Credentials): WebUser {
    if ('ticket' in credentials) return { name: credentials.owner.name, groups: credentials.owner.groups };
    if ('user' in credentials) return { name: credentials.user, groups: [] };
    const claims = JSON.parse(Buffer.from(credentials.token.split('.')[1]!, 'base64url').toString());
    const claim = this.#config.listenerText(this.#login.listener, 'sasl.oauthbearer.sub.claim.name', 'OAUTHBEARER');
    return { name: claims[claim].trim(), groups: [] };
  }
}

async function isAccepted(address: ClusterAddress, security: ConnectionSecurity): Promise<boolean> {
  try {
    (await BrokerConnection.open(address, { clientId: CLIENT_ID, security })).close();
    return true;
  } catch (error) {
    if (error instanceof KafkaError && error.is(ErrorCode.SASL_AUTHENTICATION_FAILED)) return false;
    throw error;
  }
}
