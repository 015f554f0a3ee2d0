/** Formats `host:port` for messages and clients, with an IPv6 address in brackets. */
export function formatAddress(host: string, port: number | string): string {
  return `${host.includes(':') ? `[${host}]` : host}:${port}`;
}

/** Returns an address without the IPv6 prefix that a dual-stack socket adds to IPv4 addresses. */
export function plainAddress(address: string | undefined): string {
  if (address === undefined) return '';
  return address.startsWith('::ffff:') && address.includes('.') ? address.slice('::ffff:'.length) : address;
}

/** Whether a host name or an address without brackets always means this machine. */
export function isLoopback(host: string): boolean {
  return /^((.+\.)?localhost|::1|(::ffff:)?127(\.\d{1,3}){3})$/i.test(host);
}
