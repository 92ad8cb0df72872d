import { readFileSync } from 'node:fs';
import { hostname } from 'node:os';

const NAMESPACE_FILE = '/var/run/secrets/kubernetes.io/serviceaccount/namespace';

/** The namespace that this process belongs to: as given, else its Pod's (by service account or POD_NAMESPACE), else `rendergate`. */
export function ownNamespace(given: string | undefined): string {
  if (given !== undefined) return given;
  return ofServiceAccount() ?? process.env['POD_NAMESPACE'] ?? 'rendergate';
}

/** What this process is called in leases and Events: its Pod, outside of one the machine. */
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
