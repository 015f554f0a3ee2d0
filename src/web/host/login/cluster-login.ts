import {
  BrokerConnection,
  BrokerUnavailableError,
  type ClusterAddress,
  type ConnectionSecurity,
  KafkaError,
} from '../../../client/index.ts';
import { type LiveConfig, splitList } from '../../../config/index.ts';
import { ErrorCode } from '../../../protocol/index.ts';
import { ownCertificateRefusal, tlsClientOptions, tlsOptions } from '../../../security/index.ts';
import type { NodeFacts, WebLogin } from '../../api/index.ts';
import type { Credentials } from './credentials.ts';

/** PLAIN first: it accepts users whatever mechanism their password was stored for. */
const MECHANISMS = ['PLAIN', 'SCRAM-SHA-512', 'SCRAM-SHA-256'] as const;
const CLIENT_ID = 'chronik-console';

/** Logs in to the cluster with names and passwords of users, as clients of Kafka do: the brokers decide. */
export class ClusterLogin {
  readonly #address: ClusterAddress;
  readonly #login: WebLogin;
  readonly #config: LiveConfig;

  constructor({ kafka }: NodeFacts, login: WebLogin, config: LiveConfig) {
    this.#address = kafka;
    this.#login = login;
    this.#config = config;
  }

  /**
   * Resolves with the address of the cluster for clients of this user, or with undefined if the credentials are refused. Rejects
   * if no broker can be asked.
   */
  async check(credentials: Credentials): Promise<ClusterAddress | undefined> {
    const { detours } = this.#login;
    try {
      // The advertised address comes first, because the way decides which host ACLs see.
      return await this.#check(credentials, {}).catch((error: unknown) => {
        const isUnreachable = error instanceof BrokerUnavailableError && error.failure === 'refused';
        if (!isUnreachable || detours === undefined) throw error;
        return this.#check(credentials, { detours });
      });
    } catch (error) {
      throw error instanceof BrokerUnavailableError ? new Error(this.#explain(error), { cause: error }) : error;
    }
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
    const enabled = splitList(this.#config.listenerText(listener, 'sasl.enabled.mechanisms'));
    const connection = isEncrypted ? { ...way, tls: tlsClientOptions(this.#config, listener) } : way;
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
  userOf(credentials: Credentials): string {
    if ('user' in credentials) return credentials.user;
    const claims = JSON.parse(Buffer.from(credentials.token.split('.')[1]!, 'base64url').toString());
    return claims[
      this.#config.listenerText(this.#login.listener, 'sasl.oauthbearer.sub.claim.name', 'OAUTHBEARER')
    ].trim();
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
