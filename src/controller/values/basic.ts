import { type Fault, isCidr, parseOnce, rawLines, type SafeText, size } from 'rendergate';
import { SAME_IN_NGINX } from '../common/instance.js';
import { hasHostBits } from '../common/ip-address.js';
import type { ParseContext } from './annotation.js';

export const BOOLEAN = '"true" or "false"';

export const NETWORKS = 'IP addresses or CIDR ranges, separated by commas or spaces';
export const SIZE = 'a whole number of bytes, optionally followed by k, m or g';

const MAX_SHORT_LIST = 200;

export function parseText(value: string): string {
  return value;
}

export function parseChoice<const T extends string>(value: string, context: ParseContext, choices: T[]): T {
  return choices.find((choice) => choice === value) ?? context.reject('is not a supported value');
}

export function parseBoolean(value: string, context: ParseContext): boolean {
  if (context.nginx && isNginxTrue(value)) return true;
  if (context.nginx && /^(0|f|F|False|FALSE)$/.test(value)) return false;
  return parseChoice(value, context, ['true', 'false']) === 'true';
}

export function parseCount(value: string, context: ParseContext): number {
  const count = integerOf(value, context) ?? 0;
  return count > 0 ? count : context.reject('is not a whole number in the allowed range');
}

/** A number of up to nine digits. ingress-nginx also takes a sign and leading zeros. */
export function integerOf(value: string, { nginx }: ParseContext): number | undefined {
  return (nginx ? /^[+-]?0*\d{1,9}$/ : /^(0|[1-9]\d{0,8})$/).test(value) ? Number(value) : undefined;
}

/** Returns bytes. */
export function parseSize(value: string, context: ParseContext): number {
  try {
    return size(context.field, value);
  } catch {
    return context.reject(/^\d+[kmg]?$/i.test(value) ? 'is too large' : 'is not a valid size');
  }
}

/** Accepts only addresses: HAProxy would open the file in `-f FILE`, and look up a name in DNS. */
/** Thousands of objects can have one long list as their default. The short lists of others must not displace its result. */
export function networksIn(value: string): {
  networks: string[];
  invalid?: string | undefined;
  wide?: string | undefined;
} {
  return value.length > MAX_SHORT_LIST ? parseOnce(readNetworks, value) : readNetworks(value);
}

function readNetworks(value: string): ReturnType<typeof networksIn> {
  const networks = value.split(/[\s,]+/).filter((network) => network !== '');
  const invalid = networks.find((network) => !isCidr(network));
  const wide = networks.find(hasHostBits);
  return { networks, invalid, wide };
}

export function parseNetworks(value: string, context: ParseContext): string[] {
  const { networks, invalid, wide } = networksIn(value);
  if (networks.length === 0) context.reject('contains no addresses');
  if (invalid !== undefined) context.reject('contains an invalid IP address or CIDR range', { value: invalid });
  if (wide !== undefined) {
    const fix = "correct the prefix length, or write the network's first address";
    const message = `${context.name} ${wide} has host bits and covers the whole network; ${fix}`;
    context.warn('NetworkHasHostBits', message, SAME_IN_NGINX);
  }
  return networks;
}

/** Checks HAProxy directives against the allow-list. */
export function parseDirectives(value: string, context: ParseContext): SafeText {
  try {
    return rawLines(context.field, value);
  } catch (fault) {
    const { reason } = fault as Fault;
    return context.reject(reason, { fix: 'correct or remove that part of the annotation' });
  }
}

/** The spellings of Go's strconv.ParseBool. */
export function isNginxTrue(value: string): boolean {
  return /^(1|t|T|true|True|TRUE)$/.test(value);
}
