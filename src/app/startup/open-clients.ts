import type { Logger } from 'pino';
import { type ClientCheck, loadClientCa, watchClientCa } from '../../server/client-certificates.js';
import type { RunningServer } from '../../server/https-server.js';
import { UsageError } from '../../util/usage-error.js';

export interface ClientFlags {
  /** File with the CAs of callers. If it is set, /validate requires a client certificate. */
  readonly clientCa?: string;
  /** The common names that may call. */
  readonly clientName?: readonly string[];
}

/** Throws UsageError for conflicting flags, and CertificateError for an unusable file. */
export function clientCheck({ clientCa: file, clientName: names = [] }: ClientFlags): ClientCheck | undefined {
  if (file === undefined && names.length > 0) throw new UsageError('--client-name needs --client-ca');
  return file === undefined ? undefined : { ca: loadClientCa(file), names };
}

/** Reloads the CAs when the file changes. */
export function watchClients(
  { clientCa: file }: ClientFlags,
  check: ClientCheck | undefined,
  server: Pick<RunningServer, 'setClientCa'>,
  log: Logger,
): { close(): void } {
  if (file === undefined || check === undefined) return { close: () => undefined };
  return watchClientCa(file, (ca) => server.setClientCa(ca), log, { served: check.ca });
}
