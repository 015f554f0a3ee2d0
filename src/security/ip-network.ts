import { isIP } from 'node:net';

/** An IP network, defined by its prefix bits. For a single address, the prefix has all bits. */
export interface IpNetwork {
  readonly version: 4 | 6;
  /** The leading bits, in zeros and ones. */
  readonly prefix: string;
}

/** The first 96 bits of an IPv4 address that is written as IPv6. */
const MAPPED = '0'.repeat(80) + '1'.repeat(16);

/** Reads an address in any spelling, or a network such as `10.0.0.0/8` (KIP-1276). Undefined for other texts. */
export function readIpNetwork(text: string): IpNetwork | undefined {
  const [, address = '', length] = /^\[?([\da-f:.]+)(?:%[\w.-]+)?\]?(?:\/(\d{1,3}))?$/i.exec(text) ?? [];
  const version = isIP(address);
  if (version === 0) return undefined;
  const bits = version === 4 ? bitsOfIpv4(address) : bitsOfIpv6(address);
  if (Number(length ?? 0) > bits.length) return undefined;
  const prefix = bits.slice(0, Number(length ?? bits.length));
  if (version === 4) return { version, prefix };
  return prefix.startsWith(MAPPED) ? { version: 4, prefix: prefix.slice(MAPPED.length) } : { version: 6, prefix };
}

export function isInNetwork(address: IpNetwork, network: IpNetwork): boolean {
  return address.version === network.version && address.prefix.startsWith(network.prefix);
}

function bitsOfIpv4(address: string): string {
  return address.replaceAll(/(\d+)\.?/g, (_, byte: string) => Number(byte).toString(2).padStart(8, '0'));
}

function bitsOfIpv6(address: string): string {
  const [head = '', tail = ''] = address.split('::').map((half) =>
    half
      .split(':')
      .filter((group) => group !== '')
      .map((group) =>
        group.includes('.') ? bitsOfIpv4(group) : Number.parseInt(group, 16).toString(2).padStart(16, '0'),
      )
      .join(''),
  );
  return head + tail.padStart(128 - head.length, '0');
}

/** Canonical key for all spellings of an IP address; undefined for networks and other texts. */
export function addressKey(text: string): string | undefined {
  return text.includes('/') ? undefined : readIpNetwork(text)?.prefix;
}
