import { isCidr } from './is-cidr.js';

/** Whether a network such as 203.0.113.7/2 has bits set after its prefix. IPv6 with a zone or a dotted part never has. */
export function hasHostBits(network: string): boolean {
  const [address = '', length] = network.split('/');
  if (length === undefined || !isCidr(network) || /:.*[.%]/.test(address)) return false;
  return bitsOf(address).includes('1', Number(length));
}

function bitsOf(address: string): string {
  if (!address.includes(':')) return binary(address.split('.'), 10, 8);
  const [head = '', tail = ''] = address.split('::').map((half) => binary(half.match(/[^:]+/g) ?? [], 16, 16));
  return head.padEnd(128 - tail.length, '0') + tail;
}

function binary(groups: readonly string[], radix: number, width: number): string {
  return groups.map((group) => Number.parseInt(group, radix).toString(2).padStart(width, '0')).join('');
}
