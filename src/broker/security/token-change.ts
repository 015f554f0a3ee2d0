import type { RequestContext } from '../../api/index.ts';
import { ErrorCode } from '../../protocol/index.ts';
import { type DelegationToken, isSamePrincipal } from '../../security/index.ts';
import { asRefusal } from '../requests/api-errors.ts';
import { type DelegationTokens, mayAskForTokens } from './delegation-tokens.ts';

interface Result {
  readonly errorCode: number;
  readonly expiryTimestampMs: number;
}

/**
 * Changes the token with this secret, if the client owns it or is one of its renewers. `change` resolves with the time
 * of its end.
 */
export async function changeToken(
  tokens: DelegationTokens,
  { principal, login }: RequestContext,
  secret: Buffer,
  change: (token: DelegationToken) => Promise<number>,
): Promise<Result> {
  const refuse = (errorCode: number): Result => ({ errorCode, expiryTimestampMs: -1 });
  if (!mayAskForTokens(principal, login !== undefined)) return refuse(ErrorCode.DELEGATION_TOKEN_REQUEST_NOT_ALLOWED);
  if (!tokens.isEnabled) return refuse(ErrorCode.DELEGATION_TOKEN_AUTH_DISABLED);
  try {
    await tokens.catchUp();
    const token = tokens.find(secret);
    if (token === undefined) return refuse(ErrorCode.DELEGATION_TOKEN_NOT_FOUND);
    if (tokens.hasExpired(token)) return refuse(ErrorCode.DELEGATION_TOKEN_EXPIRED);
    const mayChange = [token.owner, ...token.renewers].some((each) => isSamePrincipal(each, principal));
    if (!mayChange) return refuse(ErrorCode.DELEGATION_TOKEN_OWNER_MISMATCH);
    return { errorCode: ErrorCode.NONE, expiryTimestampMs: await change(token) };
  } catch (error) {
    return refuse(asRefusal(error).errorCode);
  }
}
