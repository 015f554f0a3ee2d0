import type { JWTPayload, JWTVerifyGetKey } from 'jose';
import type { IssuerKeys } from './issuer-keys.ts';
import { SaslError, type SaslIdentity } from './mechanism.ts';

/** Only asymmetric algorithms: with a shared secret, everyone who can verify a token could forge one. */
const ALGORITHMS = ['RS256', 'RS384', 'RS512', 'PS256', 'PS384', 'PS512', 'ES256', 'ES384', 'ES512', 'EdDSA'];

export interface AccessTokenRules {
  /** Empty: any. */
  readonly audience: readonly string[];
  readonly issuer: string | undefined;
  readonly clockSkewSeconds: number;
  /** Claim with the name of the user. */
  readonly userClaim: string;
}

/** Checks access tokens (JWT) with the keys of their issuer. */
export class AccessTokens {
  readonly #rules: AccessTokenRules;
  readonly #keys: IssuerKeys;

  constructor(rules: AccessTokenRules, keys: IssuerKeys) {
    this.#rules = rules;
    this.#keys = keys;
  }

  /** Rejects with SaslError if the token is refused. */
  async identify(token: string): Promise<SaslIdentity> {
    const { userClaim } = this.#rules;
    try {
      const payload = await this.#verify(token, await this.#keys.current()).catch(async (error) => {
        // If the issuer's keys have no ids, a signature failure is the only sign of a new key.
        if (!['ERR_JWKS_NO_MATCHING_KEY', 'ERR_JWS_SIGNATURE_VERIFICATION_FAILED'].includes(error.code)) throw error;
        return this.#verify(token, await this.#keys.refreshed());
      });
      const user = payload[userClaim];
      if (typeof user !== 'string' || user.trim() === '') throw new Error(`its claim ${userClaim} names nobody`);
      return { user: user.trim(), expiresMs: payload.exp! * 1_000 };
    } catch (error) {
      throw new SaslError(`the token is refused: ${(error as Error).message}`);
    }
  }

  async #verify(token: string, keys: JWTVerifyGetKey): Promise<JWTPayload> {
    const { audience, issuer, clockSkewSeconds, userClaim } = this.#rules;
    const { errors, jwtVerify } = await import('jose');
    try {
      const { payload } = await jwtVerify(token, keys, {
        algorithms: ALGORITHMS,
        requiredClaims: ['exp', 'iat', userClaim],
        clockTolerance: clockSkewSeconds,
        ...(audience.length === 0 ? {} : { audience: [...audience] }),
        ...(issuer === undefined ? {} : { issuer }),
      });
      return payload;
    } catch (error) {
      if (!(error instanceof errors.JWKSMultipleMatchingKeys)) throw error;
      for await (const key of error) {
        try {
          return await this.#verify(token, () => key);
        } catch (failure) {
          if (!(failure instanceof errors.JWSSignatureVerificationFailed)) throw failure;
        }
      }
      throw new errors.JWSSignatureVerificationFailed();
    }
  }
}
