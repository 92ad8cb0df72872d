import { isIp, parseOnce, type SafeText, text } from 'rendergate';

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
  const bits = bitsOf(address);
  const prefix = bitsOf(base);
  return bits !== '' && bits.length === prefix.length && bits.startsWith(prefix.slice(0, Number(length)));
}

/** Whether a network such as 203.0.113.7/2 has bits set after its prefix. */
export function hasHostBits(network: string): boolean {
  const [address, length] = network.split('/');
  return length !== undefined && bitsOf(address).includes('1', Number(length));
}

/** Whether the networks together include all of IPv4, or all public addresses of IPv6. */
export function includesInternet(networks: readonly string[]): boolean {
  return parseOnce(coversInternet, networks);
}

function coversInternet(networks: readonly string[]): boolean {
  const ipv4 = networks.filter((network) => !network.includes(':'));
  const ipv6 = networks.filter((network) => network.includes(':'));
  return includesPrefix(ipv4, '') || includesPrefix(ipv6, '001');
}

/** @param wanted The binary digits with which the addresses start. */
function includesPrefix(networks: readonly string[], wanted: string): boolean {
  const lengthOf = (network: string): number => Number(network.split('/')[1] ?? 128);
  // Nearly every list is too small, and that is quick to see.
  const share = networks.reduce((sum, network) => sum + 2 ** -lengthOf(network), 0);
  if (share < 2 ** -wanted.length) return false;
  const covers = (prefixes: string[], bits: string): boolean => {
    if (prefixes.some((prefix) => bits.startsWith(prefix))) return true;
    const within = prefixes.filter((prefix) => prefix.startsWith(bits));
    return within.length > 0 && covers(within, `${bits}0`) && covers(within, `${bits}1`);
  };
  const prefixes = networks.map((network) => bitsOf(network.split('/')[0]).slice(0, lengthOf(network)));
  return covers(prefixes, wanted);
}

/** The test of an ACL for the clients in a network. */
export function sourceIn(network: string): SafeText {
  return includesMappedIpv4(network) ? addressIn(text`src`, network) : text`src -n ${network}`;
}

/**
 * The test of an ACL for a sample that holds an address. HAProxy compares an IPv4 address with an IPv6 range as
 * ::ffff:a.b.c.d, so a range such as ::/0 would take all of them. For such a range, an address with a dot is made invalid first.
 */
export function addressIn(sample: SafeText, network: string): SafeText {
  const address = includesMappedIpv4(network) ? text`${sample},regsub(.*[.].*,none)` : sample;
  return text`${address} -m ip -n ${network}`;
}

export function includesMappedIpv4(network: string): boolean {
  const [base = '', length = 128] = network.split('/');
  const mayIncludeIpv4 = base.includes(':') && Number(length) < 96 && (Number(length) < 16 || /^[0:]/.test(base));
  return mayIncludeIpv4 && isInNetwork('::ffff:0:0', network);
}

function binary(groups: string[], radix: number, width: number): string {
  return groups.map((group) => parseInt(group, radix).toString(2).padStart(width, '0')).join('');
}
