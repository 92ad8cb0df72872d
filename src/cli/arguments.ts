import { InvalidArgumentError } from 'commander';
import type { NamespacedName } from '../app/startup/open-publishing.js';

export function port(text: string): number {
  const value = Number(text);
  if (!Number.isInteger(value) || value < 0 || value > 65_535)
    throw new InvalidArgumentError('Expected a port from 0 to 65535.');
  return value;
}

export function seconds(text: string): number {
  const value = Number(text);
  if (!(value >= 0 && value <= 3_600)) throw new InvalidArgumentError('Expected seconds from 0 to 3600.');
  return value;
}

export function apiSeconds(text: string): number {
  const value = Number(text);
  if (!(value >= 1 && value <= 600)) throw new InvalidArgumentError('Expected seconds from 1 to 600.');
  return value;
}

/** Goes into paths, selectors and host names. */
export function dnsLabel(text: string): string {
  if (!/^[a-z0-9]([-a-z0-9]{0,61}[a-z0-9])?$/.test(text))
    throw new InvalidArgumentError('Expected a name of lowercase letters, digits and "-", at most 63 characters.');
  return text;
}

/** Kubernetes counts leases in whole seconds. */
export function leaseSeconds(text: string): number {
  const value = Number(text);
  if (!Number.isInteger(value) || value < 2 || value > 3_600)
    throw new InvalidArgumentError('Expected whole seconds from 2 to 3600.');
  return value;
}

export function objectName(text: string): string {
  if (!/^[a-z0-9]([-.a-z0-9]{0,61}[a-z0-9])?$/.test(text))
    throw new InvalidArgumentError('Expected a name of lowercase letters, digits, "-" and ".", at most 63 characters.');
  return text;
}

/** `NAME` in rendergate's namespace, or `NAMESPACE/NAME`. */
export function objectPlace(text: string): NamespacedName {
  const [name = '', namespace, ...more] = text.split('/').reverse();
  if (more.length > 0) throw new InvalidArgumentError('Expected NAME or NAMESPACE/NAME.');
  return { name: objectName(name), ...(namespace === undefined ? {} : { namespace: dnsLabel(namespace) }) };
}
