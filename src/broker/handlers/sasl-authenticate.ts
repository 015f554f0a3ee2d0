import type { ApiHandler } from '../../api/index.ts';
import { saslAuthenticateApi } from '../../protocol/generated/sasl-authenticate.ts';
import { ErrorCode, type SaslAuthenticateRequest, type SaslAuthenticateResponseInput } from '../../protocol/index.ts';

const NOTHING = Buffer.alloc(0);

/**
 * SaslAuthenticate, versions 0 to 2: one message of the authentication exchange. A refused client is disconnected after
 * the response.
 */
export function saslAuthenticateHandler(): ApiHandler<SaslAuthenticateRequest, SaslAuthenticateResponseInput> {
  return {
    api: saslAuthenticateApi,
    minVersion: 0,
    maxVersion: 2,
    access: 'open',
    async handle(context, { authBytes }) {
      const { login } = context;
      if (login === undefined) {
        const errorMessage = 'This listener has no authentication: connect with security.protocol=PLAINTEXT.';
        return { errorCode: ErrorCode.ILLEGAL_SASL_STATE, errorMessage, authBytes: NOTHING };
      }
      const answer = await login.authenticate(authBytes, context.statedAddress);
      if (answer.errorCode !== ErrorCode.NONE) context.onSent(() => context.disconnect?.());
      return answer;
    },
  };
}
