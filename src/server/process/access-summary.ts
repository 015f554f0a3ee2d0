import { type ListenerOptions, ServerConfig, type ServerOptions } from '../../config/index.ts';

const LOOPBACK = /^(localhost|127\.\d+\.\d+\.\d+|::1)$/;

/** Describes who can connect as a Kafka client and with which rights, for the start message. */
export function accessSummary({ listeners, settings }: Pick<ServerOptions, 'listeners' | 'settings'>): string {
  const may = settings.get('authorizer.class.name') ? 'do what ACLs allow' : 'do everything';
  const groups = new Set(listeners.map((listener) => whoConnects(listener, settings)));
  return `${[...groups].join(', and ')} may ${may}`;
}

function whoConnects({ name, protocol, address }: ListenerOptions, settings: ServerOptions['settings']): string {
  if (protocol.startsWith('SASL')) return 'users who log in';
  const needsCertificate = new ServerConfig(settings).listenerText(name, 'ssl.client.auth') === 'required';
  if (protocol === 'SSL' && needsCertificate) return 'owners of a certificate';
  return LOOPBACK.test(address.host) ? 'everyone on this machine' : `everyone who reaches port ${address.port}`;
}
