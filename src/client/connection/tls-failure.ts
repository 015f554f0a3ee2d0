const UNTRUSTED =
  /^(UNABLE_TO_(VERIFY|GET)_|DEPTH_ZERO_SELF_SIGNED|SELF_SIGNED_CERT|CERT_(UNTRUSTED|REJECTED|SIGNATURE)|INVALID_(CA|PURPOSE))/;
/** Explanations by node:tls error code; the first match wins. */
const REASONS: readonly (readonly [RegExp, string])[] = [
  [
    UNTRUSTED,
    'its certificate is not trusted: set ssl.truststore.location (or ssl.ca.location) to the CA that issued it',
  ],
  [/^CERT_(HAS_EXPIRED|NOT_YET_VALID)/, 'its certificate is not valid at this time: renew it, or set the clock'],
  [/ALTNAME_INVALID/, 'its certificate is for other hosts: connect by one of its names'],
  [/^ERR_SSL_.*(CERTIFICATE|UNKNOWN_CA)/, 'it asks for a client certificate that it trusts: set ssl.keystore.location'],
  [/^ERR_SSL_(WRONG_VERSION_NUMBER|PACKET_LENGTH)/, 'it does not speak TLS: check the port and security.protocol'],
  [
    /^(ERR_SSL_|ERR_TLS_|EPROTO$)/,
    'the handshake has failed: check ssl.enabled.protocols, ssl.cipher.suites and the client certificate',
  ],
];

/**
 * Says why there is no encrypted connection with a server, and what to do; undefined for errors that are not about TLS.
 */
export function tlsFailure(error: unknown): string | undefined {
  const { code, reason, message } = (error ?? {}) as { code?: unknown; reason?: string; message?: string };
  const advice = REASONS.find(([pattern]) => pattern.test(String(code)))?.[1];
  return advice === undefined ? undefined : `no TLS connection, because ${advice} (${reason ?? message})`;
}
