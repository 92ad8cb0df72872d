/** @import { Directives } from './types.js' */
import { lines, text } from 'rendergate';

/**
 * The lines of a section. They are not quoted, because a log format needs its quotes, spaces and percent signs.
 * Never pass a value from a tenant's object.
 * @param {Directives} directives
 */
export function directiveLines(directives) {
  return lines(
    Object.entries(directives)
      .filter(([, value]) => value !== false && value !== null)
      .map(([name, value]) => text([`  ${name} ${value === true ? '' : value}`.trimEnd()])),
  );
}

/**
 * In HAProxy, `*` covers only IPv4, so an IPv6 cluster gets a second line for `::`. Other clusters do not, because
 * HAProxy fails to start with it on a node without IPv6. `v6only` keeps 192.0.2.1 from appearing as ::ffff:192.0.2.1.
 * @param {string} address
 * @param {'ipv4' | 'ipv6'} ipFamily
 * @param {string[]} options
 */
export function bindLines(address, ipFamily, options = []) {
  const binds = [text`  bind ${address}`];
  if (ipFamily === 'ipv6' && address.startsWith('*:')) binds.push(text`  bind ${`::${address.slice(1)}`} v6only`);
  return lines(binds.map((bind) => options.reduce((line, option) => text`${line} ${option}`, bind)));
}
