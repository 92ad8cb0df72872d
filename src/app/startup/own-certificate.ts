import { join } from 'node:path';
import type { Logger } from 'pino';
import { type CertificatePair, certificateWarnings } from '../../cluster/certificates/certificate-pair.js';
import { developmentCertificate, loadCertificate, watchCertificate } from '../../server/certificates.js';
import type { RunningServer } from '../../server/https-server.js';
import { UsageError } from '../../util/usage-error.js';
import { openFolder } from './open-folder.js';
import { serverNames, type SiblingFlags } from './open-siblings.js';

export interface CertificateFlags extends Pick<SiblingFlags, 'service' | 'namespace'> {
  /** Folder of the development certificate. */
  readonly certs: string;
  readonly tlsCert?: string;
  readonly tlsKey?: string;
  readonly tlsCa?: string;
}

/** A certificate that is not kept in the cluster: of files that somebody else renews, or one for development. */
export interface OwnCertificate extends CertificatePair {
  /** PEM of the CAs that siblings are verified by, as it is now; empty: the system's. */
  readonly ca: string;
  /** Path of the CA to trust for the development certificate. */
  readonly caFile: string | undefined;
  /** Keeps the server at what the files hold. */
  follow(server: Pick<RunningServer, 'setTls'>): { close(): void };
}

/** Throws UsageError where flags do not go together, CertificateError for files that can't be used. */
export async function ownCertificate(flags: CertificateFlags, log: Logger): Promise<OwnCertificate> {
  const { tlsCert: certFile, tlsKey: keyFile, tlsCa: caFile, certs } = flags;
  if ((certFile === undefined) !== (keyFile === undefined))
    throw new UsageError('--tls-cert and --tls-key must be used together');
  if (certFile !== undefined && keyFile !== undefined)
    return certificateOfFiles({ certFile, keyFile, caFile }, serverNames(flags), log);
  if (caFile !== undefined) throw new UsageError('--tls-ca needs --tls-cert: it is the CA of that certificate');
  openFolder('--certs', certs);
  const made = await developmentCertificate(certs, serverNames(flags));
  return { ...made, caFile: join(certs, 'ca.crt'), follow: () => ({ close: () => undefined }) };
}

function certificateOfFiles(
  files: Parameters<typeof loadCertificate>[0],
  names: readonly string[],
  log: Logger,
): OwnCertificate {
  const served = loadCertificate(files);
  let { ca } = served;
  warn(served, files.certFile, names, log);
  return {
    ...{ cert: served.cert, key: served.key, caFile: undefined },
    get ca() {
      return ca;
    },
    follow: (server) =>
      watchCertificate(
        files,
        (next) => {
          server.setTls(next);
          ({ ca } = next);
          warn(next, files.certFile, names, log);
        },
        log,
        { served },
      ),
  };
}

/** It is served all the same: whoever calls by another name may accept it. */
function warn({ cert }: CertificatePair, file: string, names: readonly string[], log: Logger): void {
  const warnings = certificateWarnings(cert, names, new Date());
  if (warnings.length === 0) return;
  const effect = 'the API server cannot call the webhook, so it rejects every request that needs a review';
  const fix = `put a valid certificate${names.length === 0 ? '' : ` for ${names.join(', ')}`} there`;
  log.warn({ file, warnings, effect, fix }, 'the API server will not accept the TLS certificate');
}
