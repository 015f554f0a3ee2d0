import type { SaslExchange, SaslIdentity, SaslStep } from './mechanism.ts';
import { type ScramCredential, ScramExchange, type ScramOptions } from './scram.ts';

/** Matches a first message with the extension `tokenauth`: name and password are a delegation token (KIP-48). */
const TOKEN_LOGIN = /^[ny],[^,]*,n=([^,]*),r=[^,]*(?:,.*)?,tokenauth=true(?:,|$)/i;

/** The SCRAM credential of a delegation token, and the identity that it authenticates. */
export interface ScramToken {
  readonly credential: ScramCredential;
  readonly identity: SaslIdentity;
}

interface ScramTokenOptions extends ScramOptions {
  /** Finds a token by its id. Undefined if there is none, or it has expired. */
  readonly tokenOf: (id: string) => Promise<ScramToken | undefined>;
}

/** SCRAM authentication with a password or a delegation token. A token authenticates as its owner. */
export class ScramTokenExchange implements SaslExchange {
  readonly #options: ScramTokenOptions;
  #exchange: ScramExchange | undefined;
  #owner: SaslIdentity | undefined;

  constructor(options: ScramTokenOptions) {
    this.#options = options;
  }

  next(message: Buffer): SaslStep | Promise<SaslStep> {
    if (this.#exchange === undefined) return this.#first(message);
    const step = this.#exchange.next(message);
    return step.kind === 'done' && this.#owner !== undefined ? { ...step, identity: this.#owner } : step;
  }

  #first(message: Buffer): SaslStep | Promise<SaslStep> {
    const id = TOKEN_LOGIN.exec(message.toString())?.[1];
    if (id === undefined) return this.#begin(message, this.#options);
    return this.#options.tokenOf(id).then((token) => {
      this.#owner = token?.identity;
      return this.#begin(message, { ...this.#options, credentialOf: () => token?.credential });
    });
  }

  #begin(message: Buffer, options: ScramOptions): SaslStep {
    this.#exchange = new ScramExchange(options);
    return this.#exchange.next(message);
  }
}
