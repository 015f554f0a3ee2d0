import { AclOperation, AclResource, type ApiHandler, type RequestContext } from '../../api/index.ts';
import { describeDelegationTokenApi } from '../../protocol/generated/describe-delegation-token.ts';
import {
  type DescribeDelegationTokenRequest,
  type DescribeDelegationTokenResponseDescribedDelegationTokenInput,
  type DescribeDelegationTokenResponseInput,
  ErrorCode,
} from '../../protocol/index.ts';
import { type DelegationToken, isAboutToken, principalName } from '../../security/index.ts';
import { refusalOf } from '../requests/api-errors.ts';
import { mayAskForTokens } from '../security/delegation-tokens.ts';
import type { HandlerServices } from '../types.ts';

/**
 * DescribeDelegationToken, versions 1 to 3: the client's own tokens, and others that it may describe, with their
 * secrets.
 */
export function describeDelegationTokenHandler({
  tokens,
}: HandlerServices): ApiHandler<DescribeDelegationTokenRequest, DescribeDelegationTokenResponseInput> {
  const refuse = (errorCode: number) => ({ errorCode, tokens: [] });
  return {
    api: describeDelegationTokenApi,
    minVersion: 1,
    maxVersion: 3,
    access: 'each',
    async handle(context, { owners }) {
      if (!mayAskForTokens(context.principal, context.login !== undefined))
        return refuse(ErrorCode.DELEGATION_TOKEN_REQUEST_NOT_ALLOWED);
      if (!tokens.isEnabled) return refuse(ErrorCode.DELEGATION_TOKEN_AUTH_DISABLED);
      const behind = await refusalOf(() => tokens.catchUp());
      if (behind !== undefined) return refuse(behind.errorCode);
      const wanted = owners?.map((owner) => ({ type: owner.principalType, name: owner.principalName }));
      const found = [...tokens.all()].filter(
        ({ token }) =>
          (wanted === undefined || wanted.some((who) => isAboutToken(token, who))) && mayDescribe(context, token),
      );
      return { errorCode: ErrorCode.NONE, tokens: found.map(({ token, secret }) => described(token, secret)) };
    },
  };
}

function mayDescribe(context: RequestContext, token: DelegationToken): boolean {
  return (
    isAboutToken(token, context.principal) ||
    context.permits(AclOperation.Describe, AclResource.DelegationToken, token.id) ||
    context.permits(AclOperation.DescribeTokens, AclResource.User, principalName(token.owner))
  );
}

function described(token: DelegationToken, hmac: Buffer): DescribeDelegationTokenResponseDescribedDelegationTokenInput {
  return {
    principalType: token.owner.type,
    principalName: token.owner.name,
    tokenRequesterPrincipalType: token.requester.type,
    tokenRequesterPrincipalName: token.requester.name,
    issueTimestamp: token.issuedMs,
    expiryTimestamp: token.expiresMs,
    maxTimestamp: token.lastMs,
    tokenId: token.id,
    hmac,
    renewers: token.renewers.map(({ type, name }) => ({ principalType: type, principalName: name })),
  };
}
