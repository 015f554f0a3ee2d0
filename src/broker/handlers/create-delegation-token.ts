import { AclOperation, AclResource, type ApiHandler, type Principal } from '../../api/index.ts';
import { createDelegationTokenApi } from '../../protocol/generated/create-delegation-token.ts';
import {
  type CreateDelegationTokenRequest,
  type CreateDelegationTokenResponseInput,
  ErrorCode,
} from '../../protocol/index.ts';
import { isSamePrincipal, principalName } from '../../security/index.ts';
import { asRefusal } from '../requests/api-errors.ts';
import { mayAskForTokens } from '../security/delegation-tokens.ts';
import type { HandlerServices } from '../types.ts';

const NOTHING = { issueTimestampMs: -1, expiryTimestampMs: -1, maxTimestampMs: -1, tokenId: '', hmac: Buffer.alloc(0) };

/** CreateDelegationToken, versions 1 to 3: for the client itself, or from version 3 on for another user (KIP-373). */
export function createDelegationTokenHandler({
  tokens,
}: HandlerServices): ApiHandler<CreateDelegationTokenRequest, CreateDelegationTokenResponseInput> {
  return {
    api: createDelegationTokenApi,
    minVersion: 1,
    maxVersion: 3,
    access: 'each',
    async handle(context, { ownerPrincipalType, ownerPrincipalName, renewers, maxLifetimeMs }) {
      const requester: Principal = { type: context.principal.type, name: context.principal.name };
      const owner = ownerPrincipalName ? { type: ownerPrincipalType ?? 'User', name: ownerPrincipalName } : requester;
      const principals = {
        principalType: owner.type,
        principalName: owner.name,
        tokenRequesterPrincipalType: requester.type,
        tokenRequesterPrincipalName: requester.name,
      };
      const refuse = (errorCode: number) => ({ ...principals, ...NOTHING, errorCode });
      if (!mayAskForTokens(context.principal, context.login !== undefined))
        return refuse(ErrorCode.DELEGATION_TOKEN_REQUEST_NOT_ALLOWED);
      if (!isSamePrincipal(owner, requester)) {
        const errorCode = context.authorize(AclOperation.CreateTokens, AclResource.User, principalName(owner));
        if (errorCode !== ErrorCode.NONE) return refuse(errorCode);
      }
      if (!tokens.isEnabled) return refuse(ErrorCode.DELEGATION_TOKEN_AUTH_DISABLED);
      if (renewers.some(({ principalType }) => principalType !== 'User'))
        return refuse(ErrorCode.INVALID_PRINCIPAL_TYPE);
      const others = renewers.map((each) => ({ type: each.principalType, name: each.principalName }));
      try {
        const { token, secret } = await tokens.create({ owner, requester, renewers: others }, maxLifetimeMs);
        return {
          errorCode: ErrorCode.NONE,
          ...principals,
          issueTimestampMs: token.issuedMs,
          expiryTimestampMs: token.expiresMs,
          maxTimestampMs: token.lastMs,
          tokenId: token.id,
          hmac: secret,
        };
      } catch (error) {
        return refuse(asRefusal(error).errorCode);
      }
    },
  };
}
