import { X509Certificate } from 'node:crypto';
import { readFileSync } from 'node:fs';
import type { Socket } from 'node:net';
import { TLSSocket } from 'node:tls';
import type { Logger } from 'pino';
import { codeOf } from '../cluster/certificates/certificate-pair.js';
import { CertificateError } from './certificates.js';
import { type FileWatch, watchFiles } from './watched-files.js';

export interface ClientCheck {
  /** PEM of the CAs, one after the other, that callers' certificates are signed by. */
  readonly ca: string;
  /** Common names of those who may call; empty: whoever has a certificate of the CA. */
  readonly names: readonly string[];
}

/** Why a caller gets no review. */
export interface CallerRefusal {
  readonly status: 401 | 403;
  readonly message: string;
}

const CERTIFICATE = /-----BEGIN CERTIFICATE-----[^-]*-----END CERTIFICATE-----/g;

/** Reads the CAs of callers. Throws CertificateError; nothing of the file is quoted. */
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
  // Half a bundle would lock out callers without a word.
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

/** Calls `onChange` with the new CAs whenever the file changes and they can be used (watched-files.ts). */
export function watchClientCa(
  file: string,
  onChange: (ca: string) => void,
  log: Logger,
  { served, rereadMs }: { readonly served?: string; readonly rereadMs?: number } = {},
): FileWatch {
  const isSame = (one: string, other: string): boolean => one === other;
  const load = (): string => loadClientCa(file);
  return watchFiles({ files: [file], load, isSame, onChange, served, log, rereadMs, what: 'client CA' });
}

/**
 * Decides who may ask for a review. The handshake never fails for want of a certificate: probes and siblings have none, and
 * an answer in words helps more than a broken connection.
 */
export class CallerGate {
  /** The CAs that a connection was verified by, as the number of their change. */
  readonly #verifiedBy = new WeakMap<Socket, number>();
  #changes = 0;

  constructor(
    private readonly names: readonly string[],
    /** Longest time between the beginning of a handshake and its end, milliseconds. */
    private readonly handshakeMs: number,
  ) {}

  connected(socket: Socket): void {
    this.#verifiedBy.set(socket, this.#changes);
  }

  /** Connections that were verified by the CAs of before end with their next answer. */
  caChanged(): void {
    this.#changes += 1;
    // A handshake that has begun goes on with the former ones.
    setTimeout(() => (this.#changes += 1), this.handshakeMs).unref();
  }

  isStale(socket: Socket): boolean {
    return this.#verifiedBy.get(socket) !== this.#changes;
  }

  /** Undefined for a caller who may. */
  refusal(socket: Socket): CallerRefusal | undefined {
    // `authorized` alone is true for a resumed session in which no certificate was ever shown.
    const certificate = socket instanceof TLSSocket ? socket.getPeerX509Certificate() : undefined;
    if (!(socket instanceof TLSSocket) || certificate === undefined) return unauthorized('none was presented');
    if (!socket.authorized) return unauthorized(`the one presented is not accepted (${reasonOf(socket)})`);
    if (Date.parse(certificate.validTo) <= Date.now()) return unauthorized('the one presented has expired');
    return this.names.length === 0 || this.#isNamed(socket) ? undefined : FORBIDDEN;
  }

  #isNamed(socket: TLSSocket): boolean {
    // The types leave out that a subject may have several.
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
