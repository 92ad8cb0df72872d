import { isIp } from 'rendergate';

/**
 * An IP address as 32 or 128 binary digits, which are the same for all its spellings. Empty for anything else, including
 * an IPv6 address with a zone or a dotted part.
 */
export function bitsOf(address: unknown): string {
  if (!isIp(address) || /:.*[.%]/.test(address)) return '';
  if (!address.includes(':')) return binary(address.split('.'), 10, 8);
  const [head = '', tail = ''] = address.split('::').map((half) => binary(half.match(/[^:]+/g) ?? [], 16, 16));
  return head.padEnd(128 - tail.length, '0') + tail;
}

/** @param network A CIDR range or one address. */
export function isInNetwork(address: string, network: string): boolean {
  const [base, length = 128] = network.split('/');
  const [bits, prefix] = [bitsOf(address), bitsOf(base)];
  return bits !== '' && bits.length === prefix.length && bits.startsWith(prefix.slice(0, Number(length)));
}

function binary(groups: string[], radix: number, width: number): string {
  return groups.map((group) => parseInt(group, radix).toString(2).padStart(width, '0')).join('');
}
