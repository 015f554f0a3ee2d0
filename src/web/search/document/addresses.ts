// IP addresses as numbers of 128 bits. Version 4 has the numbers of ::ffff:0:0/96, under which dual-stack servers log it.
import { isIPv4, isIPv6 } from 'node:net';

/** The first and the last address. */
export type AddressRange = readonly [first: bigint, last: bigint];

const VERSION_4: AddressRange = [0xffff_0000_0000n, 0xffff_ffff_ffffn];
const ALL: AddressRange = [0n, 2n ** 128n - 1n];
const TEXT_LENGTH_MAX = 64;
/** What may be an address within a text. A port, or the end of a sentence, may follow. */
const CANDIDATE =
  /(?<![\w.])(?:[\da-f]{0,4}(?::[\da-f]{0,4}){2,7}(?:(?:\.\d{1,3}){3})?|\d{1,3}(?:\.\d{1,3}){3})(?!\.?\w)/gi;

export function parseAddress(text: string): bigint | undefined {
  if (text.length > TEXT_LENGTH_MAX) return undefined;
  if (isIPv4(text)) return VERSION_4[0] + BigInt(text.split('.').reduce((sum, part) => 256 * sum + Number(part), 0));
  if (!text.includes(':') || !isIPv6(text)) return undefined;
  const [head = '', tail = ''] = text.replace(/%.*/, '').split('::').map(hexDigits);
  return BigInt(`0x${head}${tail.padStart(32 - head.length, '0')}`);
}

function hexDigits(groups: string): string {
  const digitsOf = (group: string): string =>
    group.includes('.') ? parseAddress(group)!.toString(16).slice(4) : group.padStart(4, '0');
  return groups === '' ? '' : groups.split(':').map(digitsOf).join('');
}

/** The addresses of a network in CIDR notation, or one of version 6, which has several notations. */
export function parseNetwork(text: string): AddressRange | undefined {
  const [, written = '', bits] = /^([^/]+)(?:\/(\d{1,3}))?$/.exec(text) ?? [];
  const address = parseAddress(written);
  const size = written.includes(':') ? 128 : 32;
  if (address === undefined || (bits === undefined && size === 32) || Number(bits) > size) return undefined;
  const mask = (1n << BigInt(size - Number(bits ?? size))) - 1n;
  return [address & ~mask, address | mask];
}

/**
 * Why a text in CIDR notation is no network. `mayHavePort`: it can be a host and its port, as some firewalls write them.
 */
export function wrongNetwork(text: string): { readonly reason: string; readonly mayHavePort: boolean } | undefined {
  const [, written = '', bits] = /^([^/]+)\/(\d+)$/.exec(text) ?? [];
  const address = parseAddress(written);
  const size = written.includes(':') ? 128 : 32;
  if (address === undefined || Number(bits) <= size) return undefined;
  return {
    reason: `[${text}] is no network: the number after the slash can be at most ${size}`,
    mayHavePort: !/(?:\.0|::)$/.test(written),
  };
}

export function versionRange(address: bigint): AddressRange {
  return address >= VERSION_4[0] && address <= VERSION_4[1] ? VERSION_4 : ALL;
}

/** The addresses that a text is or mentions. */
export function addressesIn(text: string): bigint[] {
  return (text.match(CANDIDATE) ?? []).flatMap((each) => parseAddress(each) ?? []);
}

export function withoutAddresses(text: string): string {
  return text.replace(CANDIDATE, (each) => (parseAddress(each) === undefined ? each : ' '));
}

/** Orders addresses before other texts; 0 if neither is one. */
export function compareAddresses(a: string, b: string): number {
  const [first, second] = [parseAddress(a) ?? ALL[1] + 1n, parseAddress(b) ?? ALL[1] + 1n];
  return first < second ? -1 : first > second ? 1 : 0;
}
