import type { ApiHandler } from '../../api/index.ts';
import { saslHandshakeApi } from '../../protocol/generated/sasl-handshake.ts';
import { ErrorCode, type SaslHandshakeRequest, type SaslHandshakeResponseInput } from '../../protocol/index.ts';

/**
 * SaslHandshake, versions 0 and 1: chooses the authentication mechanism. After version 0, the SASL messages have no
 * headers. On a PLAINTEXT or SSL listener, responds as Kafka does: no mechanism is enabled, and the connection can be
 * used without authentication.
 */
export function saslHandshakeHandler(): ApiHandler<SaslHandshakeRequest, SaslHandshakeResponseInput> {
  return {
    api: saslHandshakeApi,
    minVersion: 0,
    maxVersion: 1,
    access: 'open',
    handle({ login, apiVersion }, { mechanism }) {
      return (
        login?.handshake(mechanism, apiVersion === 0) ?? { errorCode: ErrorCode.ILLEGAL_SASL_STATE, mechanisms: [] }
      );
    },
  };
}
