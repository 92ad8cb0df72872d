import { X509Certificate } from 'node:crypto';
import { readFileSync } from 'node:fs';
import type { Socket } from 'node:net';
import { TLSSocket } from 'node:tls';
import type { Logger } from 'pino';
import { codeOf } from '../cluster/certificates/certificate-pair.js';
import { CertificateError } from './certificates.js';
import { type FileWatch, watchFiles } from './watched-files.js';

export interface ClientCheck {
  /** The CAs of the client certificates, as concatenated PEM. */
  readonly ca: string;
  /** The allowed common names. If empty, any certificate from these CAs is allowed. */
  readonly names: readonly string[];
}

export interface CallerRefusal {
  readonly status: 401 | 403;
  readonly message: string;
}

const CERTIFICATE = /-----BEGIN CERTIFICATE-----[^-]*-----END CERTIFICATE-----/g;

/** Reads the client CAs. Throws CertificateError, which never quotes the content. */
export function loadClientCa(file: string): string {
  const refuse = (problem: string): never => {
    throw new CertificateError(
      `client CA file ${file}: ${problem}; it is not used; put PEM certificates of CAs there, one after the other`,
    );
  };
  let text = '';
  try {
    text = readFileSync(file, 'utf8');
  } catch (error) {
    refuse(`it cannot be read (${codeOf(error)})`);
  }
  const blocks = text.match(CERTIFICATE) ?? [];
  // A partly written bundle would silently lock out some callers.
  if (blocks.length === 0 || blocks.length !== text.split('-----BEGIN').length - 1)
    refuse('it must contain only complete CERTIFICATE PEM blocks, at least one');
  blocks.forEach((block, at) => {
    const problem = problemOf(block);
    if (problem !== undefined) refuse(`its certificate ${at + 1} ${problem}`);
  });
  return `${blocks.join('\n')}\n`;
}

function problemOf(block: string): string | undefined {
  try {
    return new X509Certificate(block).ca ? undefined : 'is not a CA certificate';
  } catch (error) {
    return `cannot be parsed (${codeOf(error)})`;
  }
}

/** Calls `onChange` whenever the file has new, valid content. */
export function watchClientCa(
  file: string,
  onChange: (ca: string) => void,
  log: Logger,
  { served, rereadMs }: { readonly served?: string; readonly rereadMs?: number } = {},
): FileWatch {
  const load = (): string => loadClientCa(file);
  return watchFiles({ files: [file], load, onChange, served, log, rereadMs, what: 'client CA' });
}

/**
 * Authorizes the callers of /validate. A missing certificate does not fail the handshake, because probes and siblings
 * have none, and an error message is more useful than a broken connection.
 */
export class CallerGate {
  /** The version of the CA bundle that verified each connection. */
  readonly #verifiedBy = new WeakMap<Socket, number>();
  #caVersion = 0;

  constructor(
    private readonly names: readonly string[],
    /** The handshake timeout. */
    private readonly handshakeMs: number,
  ) {}

  connected(socket: Socket): void {
    this.#verifiedBy.set(socket, this.#caVersion);
  }

  /** Makes the connections that the previous CAs verified close after their next response. */
  caChanged(): void {
    this.#caVersion += 1;
    // A handshake in progress still uses the previous CAs.
    setTimeout(() => (this.#caVersion += 1), this.handshakeMs).unref();
  }

  isStale(socket: Socket): boolean {
    return this.#verifiedBy.get(socket) !== this.#caVersion;
  }

  /** Undefined if the caller is allowed. */
  refusal(socket: Socket): CallerRefusal | undefined {
    // `authorized` is also true for a resumed session that never presented a certificate.
    const certificate = socket instanceof TLSSocket ? socket.getPeerX509Certificate() : undefined;
    if (!(socket instanceof TLSSocket) || certificate === undefined) return unauthorized('none was presented');
    if (!socket.authorized) return unauthorized(`the one presented is not accepted (${reasonOf(socket)})`);
    if (Date.parse(certificate.validTo) <= Date.now()) return unauthorized('the one presented has expired');
    return this.names.length === 0 || this.#isNamed(socket) ? undefined : FORBIDDEN;
  }

  #isNamed(socket: TLSSocket): boolean {
    // Contrary to its type, CN is an array if the subject has several.
    const name: unknown = socket.getPeerCertificate().subject.CN;
    return typeof name === 'string' && this.names.includes(name);
  }
}

function reasonOf(socket: TLSSocket): string {
  const { authorizationError: error } = socket as { readonly authorizationError: unknown };
  return typeof error === 'string' ? error : codeOf(error);
}

const EFFECT = 'nothing was reviewed';
const FIX = 'let the API server present one for this webhook (AdmissionConfiguration, kubeConfigFile)';

function unauthorized(what: string): CallerRefusal {
  return {
    status: 401,
    message: `reviews need a client certificate of the CA in --client-ca, and ${what}; ${EFFECT}; ${FIX}`,
  };
}

const FORBIDDEN: CallerRefusal = {
  status: 403,
  message: `the common name of the client certificate is not one of --client-name; ${EFFECT}; ${FIX} with such a name, or allow its name`,
};
