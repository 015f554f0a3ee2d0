import {
  ConfigError,
  type LiveConfig,
  protocolMap,
  SECURITY_PROTOCOLS,
  type SecurityProtocol,
} from '../../config/index.ts';

/**
 * The security protocol of a listener or another port, from listener.security.protocol.map. Without an entry: the
 * protocol of that name, or PLAINTEXT. Throws ConfigError.
 */
export function protocolOf(config: LiveConfig, listener: string): SecurityProtocol {
  const mapped = protocolMap(config.string('listener.security.protocol.map')).get(listener);
  const protocol = SECURITY_PROTOCOLS.find((each) => each === (mapped ?? listener));
  if (protocol !== undefined || mapped === undefined) return protocol ?? 'PLAINTEXT';
  throw new ConfigError(
    `Invalid value for listener.security.protocol.map: the protocol of ${listener} must be one of ${SECURITY_PROTOCOLS.join(', ')}, not "${mapped}".`,
  );
}
