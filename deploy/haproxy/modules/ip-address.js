import { isIp } from 'rendergate';

/**
 * An IP address as 32 or 128 binary digits, which are the same for all its spellings. Empty for anything else, including
 * an IPv6 address with a zone or a dotted part.
 * @param {unknown} address
 */
export function bitsOf(address) {
  if (!isIp(address) || /:.*[.%]/.test(address)) return '';
  if (!address.includes(':')) return binary(address.split('.'), 10, 8);
  const [head = '', tail = ''] = address.split('::').map((half) => binary(half.match(/[^:]+/g) ?? [], 16, 16));
  return head.padEnd(128 - tail.length, '0') + tail;
}

/**
 * @param {string} address
 * @param {string} network A CIDR range or one address.
 */
export function isInNetwork(address, network) {
  const [base, length = 128] = network.split('/');
  const [bits, prefix] = [bitsOf(address), bitsOf(base)];
  return bits !== '' && bits.length === prefix.length && bits.startsWith(prefix.slice(0, Number(length)));
}

/**
 * @param {string[]} groups
 * @param {number} radix
 * @param {number} width
 */
function binary(groups, radix, width) {
  return groups.map((group) => parseInt(group, radix).toString(2).padStart(width, '0')).join('');
}
