import { SaslError, type SaslExchange, type SaslStep } from './mechanism.ts';

/** SASL authentication with a plain password (RFC 4616). Offer it only on encrypted connections, or in tests. */
export class PlainExchange implements SaslExchange {
  readonly #isPasswordOf: (user: string, password: string) => boolean | Promise<boolean>;

  /** `isPasswordOf` must take the same time for all wrong credentials. */
  constructor(isPasswordOf: (user: string, password: string) => boolean | Promise<boolean>) {
    this.#isPasswordOf = isPasswordOf;
  }

  async next(message: Buffer): Promise<SaslStep> {
    const parts = message.toString().split('\0');
    if (parts.length !== 3) {
      throw new SaslError('the PLAIN message has not three parts', 'Invalid SASL/PLAIN response: expected 3 tokens');
    }
    const [authorizationId, user, password] = parts as [string, string, string];
    if (user === '') throw new SaslError('no user name', 'Authentication failed: username not specified');
    if (password === '') throw new SaslError('no password', 'Authentication failed: password not specified');
    if (!(await this.#isPasswordOf(user, password))) {
      throw new SaslError(
        `there is no user ${user}, or the password is wrong`,
        'Authentication failed: Invalid username or password',
      );
    }
    if (authorizationId !== '' && authorizationId !== user) {
      throw new SaslError(
        `the client wants to act as ${authorizationId} with the password of ${user}`,
        'Authentication failed: Client requested an authorization id that is different from username',
      );
    }
    return { kind: 'done', reply: Buffer.alloc(0), identity: { user } };
  }
}
