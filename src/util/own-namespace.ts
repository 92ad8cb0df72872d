import { readFileSync } from 'node:fs';
import { hostname } from 'node:os';

const NAMESPACE_FILE = '/var/run/secrets/kubernetes.io/serviceaccount/namespace';

/** The given namespace, or else the Pod's (from the service account or POD_NAMESPACE), or else `rendergate`. */
export function ownNamespace(given: string | undefined): string {
  if (given !== undefined) return given;
  return ofServiceAccount() ?? process.env['POD_NAMESPACE'] ?? 'rendergate';
}

/** The name of this process in Leases and Events: the Pod's name, or the host name outside a Pod. */
export function ownName(): string {
  return process.env['POD_NAME'] ?? hostname();
}

function ofServiceAccount(): string | undefined {
  try {
    return readFileSync(NAMESPACE_FILE, 'utf8').trim() || undefined;
  } catch {
    return undefined;
  }
}
