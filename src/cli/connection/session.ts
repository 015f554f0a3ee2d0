import type { BaseOptions } from '@platformatic/kafka';
import {
  type BrokerAddress,
  BrokerConnection,
  type ClientLogin,
  type ConnectionSecurity,
  exchangeLogin,
  formerLogin,
} from '../../client/index.ts';
import type { OutputFormat } from '../output/output.ts';
import { bootstrapBrokers } from './addresses.ts';

export { bootstrapBrokers };

/** What every command has: where the brokers are and how to show results. */
export interface GlobalOptions {
  readonly bootstrap: string;
  readonly output: OutputFormat;
  /** How to encrypt and log in. */
  readonly security?: ConnectionSecurity;
}

const CLIENT_ID = 'chronik-cli';
const CONNECT_TIMEOUT_MS = 5_000;
const REQUEST_TIMEOUT_MS = 30_000;

/** Options for the clients of one command. */
export function clientOptions(options: GlobalOptions): BaseOptions {
  return {
    clientId: CLIENT_ID,
    bootstrapBrokers: bootstrapBrokers(options),
    retries: 3,
    retryDelay: 250,
    connectTimeout: CONNECT_TIMEOUT_MS,
    timeout: REQUEST_TIMEOUT_MS,
    // A tool that asks about a topic must not make one.
    autocreateTopics: false,
    ...librarySecurity(options.security),
  };
}

/** The same in the words of the client library. */
function librarySecurity(security: ConnectionSecurity = {}): Pick<BaseOptions, 'tls' | 'sasl'> {
  const { tls, login } = security;
  return {
    ...(tls === undefined ? {} : { tls }),
    ...(login === undefined ? {} : { sasl: libraryLogin(login, security) }),
  };
}

/** With our own messages: the library's lack delegation tokens, and take a refused access token for a login. */
function libraryLogin(login: ClientLogin, security: ConnectionSecurity): NonNullable<BaseOptions['sasl']> {
  /** The library tries once, so a connection of our own finds out which spelling of the password is stored. */
  const accepted = async (address: BrokerAddress): Promise<ClientLogin> => {
    if (formerLogin(login) === undefined) return login;
    const trial = await BrokerConnection.open(address, { clientId: CLIENT_ID, security });
    trial.close();
    return trial.login!;
  };
  return {
    // No settings file can name the mechanism of console sessions.
    mechanism: login.mechanism as NonNullable<BaseOptions['sasl']>['mechanism'],
    authenticate(_mechanism, connection, send, _user, _password, _token, done) {
      let last: Parameters<typeof done>[1];
      const ask = (message: Buffer): Promise<Buffer> =>
        new Promise((resolve, reject) => {
          send(connection, message, (error, response) => {
            last = response;
            if (error === null) resolve(response!.authBytes);
            else reject(error);
          });
        });
      accepted({ host: connection.host!, port: connection.port! })
        .then((each) => exchangeLogin(each, ask))
        .then(() => done(null, last), done);
    },
  };
}
