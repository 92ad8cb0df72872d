import { InvalidArgumentError } from 'commander';
import type { NamespacedName } from '../app/startup/publishing-options.js';
import { parseAddress } from '../dataplane/stream/address.js';
import { DNS_LABEL } from '../input/names.js';

/** A parser of a number in a range. `what` names it in the error. */
export function numberIn(
  what: string,
  min: number,
  max: number,
  isValid: (value: number) => boolean = Number.isInteger,
): (text: string) => number {
  return (text) => {
    const value = Number(text);
    if (isValid(value) && value >= min && value <= max) return value;
    throw new InvalidArgumentError(`Expected ${what} from ${min} to ${max}.`);
  };
}

export function matching(pattern: RegExp, what: string): (text: string) => string {
  return (text) => {
    if (pattern.test(text)) return text;
    throw new InvalidArgumentError(`Expected ${what}.`);
  };
}

export const port = numberIn('a port', 0, 65_535);
export const seconds = numberIn('seconds', 0, 3_600, Number.isFinite);
export const apiSeconds = numberIn('seconds', 1, 600, Number.isFinite);
/** Kubernetes counts leases in whole seconds. */
export const leaseSeconds = numberIn('whole seconds', 2, 3_600);

const UNIT_SECONDS: Readonly<Record<string, number>> = { ms: 0.001, s: 1, m: 60, h: 3_600 };

/** Returns seconds. */
export function duration(text: string): number {
  const [, number, unit = 's'] = /^(\d{1,6})(ms|s|m|h)?$/.exec(text) ?? [];
  if (number === undefined) throw new InvalidArgumentError('Expected a whole number with the unit ms, s, m or h.');
  return Number(number) * (UNIT_SECONDS[unit] ?? 1);
}

/** Goes into paths, selectors and host names. */
export const dnsLabel = matching(
  DNS_LABEL.pattern,
  'a name of lowercase letters, digits and "-", at most 63 characters',
);
export const objectName = matching(
  /^[a-z0-9]([-.a-z0-9]{0,61}[a-z0-9])?$/,
  'a name of lowercase letters, digits, "-" and ".", at most 63 characters',
);

export function addressList(text: string): readonly string[] {
  const addresses = text.split(',');
  if (addresses.every(parseAddress)) return addresses;
  throw new InvalidArgumentError('Expected HOST:PORT, or several with commas. An IPv6 address needs brackets.');
}

/** `NAME` in rendergate's namespace, or `NAMESPACE/NAME`. */
export function objectPlace(text: string): NamespacedName {
  const [name = '', namespace, ...more] = text.split('/').reverse();
  if (more.length > 0) throw new InvalidArgumentError('Expected NAME or NAMESPACE/NAME.');
  return { name: objectName(name), ...(namespace === undefined ? {} : { namespace: dnsLabel(namespace) }) };
}
