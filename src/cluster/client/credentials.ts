import { readFile } from 'node:fs/promises';
import type { ConnectionOptions } from 'node:tls';
import type { AuthProvider } from './auth-provider.js';
import { type ExecCredential, runExecPlugin } from './exec-plugin.js';
import type { ClusterAccess, UserEntry } from './kubeconfig.js';
import { readPem } from './pem-source.js';
import { messageOf } from '../../util/system-error.js';

export type TlsSettings = Pick<ConnectionOptions, 'ca' | 'cert' | 'key' | 'servername' | 'rejectUnauthorized'>;

export interface Credentials {
  readonly tls: TlsSettings;
  readonly headers: Readonly<Record<string, string | string[]>>;
}

/** Tokens and certificates in files are rotated well before they expire. */
const REREAD_MS = 10_000;

/** The current credentials of a kubeconfig user. Concurrent calls share one read, and so one run of a plugin. */
export class CredentialSource {
  readonly #access: ClusterAccess;
  readonly #closing = new AbortController();
  #current: Credentials | undefined;
  #reading: Promise<Credentials> | undefined;
  #readAt = 0;
  #provider: AuthProvider | undefined;
  #token: string | undefined;
  /** Reused until it expires or is rejected. */
  #issued: ExecCredential | undefined;

  constructor({ cluster, user }: ClusterAccess) {
    // Credentials travel over plain HTTP only where the kubeconfig has opted out of TLS checks.
    const isPlain = new URL(cluster.server).protocol === 'http:' && cluster['insecure-skip-tls-verify'] !== true;
    this.#access = { cluster, user: isPlain ? {} : user };
    this.#token = this.#access.user.token;
  }

  async get(): Promise<Credentials> {
    if (Date.parse(this.#issued?.expirationTimestamp ?? '') <= Date.now()) this.#forget();
    if (this.#current !== undefined && performance.now() - this.#readAt < REREAD_MS) return this.#current;
    this.#reading ??= this.#read().finally(() => (this.#reading = undefined));
    return this.#reading;
  }

  /** The server answered 401. A late answer to older credentials does not discard the current ones. */
  rejected(credentials: Credentials): void {
    if (credentials === this.#current) this.#forget();
  }

  /** Stops a plugin that is still running. */
  close(): void {
    this.#closing.abort();
  }

  #forget(): void {
    this.#current = undefined;
    this.#issued = undefined;
  }

  async #read(): Promise<Credentials> {
    const { ca, cert, key, servername, rejectUnauthorized } = tlsSettingsOf(this.#access);
    const provided = await this.#askProvider();
    const authorization = bearer(await this.#readToken()) ?? basic(this.#access.user) ?? provided;
    // As in kubectl, a plugin runs only for a user without other credentials.
    const issued = authorization === undefined && cert === undefined ? await this.#runPlugin() : {};
    const pair = issued.clientKeyData
      ? { cert: issued.clientCertificateData, key: issued.clientKeyData }
      : { cert, key };
    this.#current = {
      tls: withoutUnset({ ca, servername, rejectUnauthorized, ...pair }),
      headers: withoutUnset({
        authorization: authorization ?? bearer(issued.token),
        ...impersonation(this.#access.user),
      }),
    };
    this.#readAt = performance.now();
    return this.#current;
  }

  async #askProvider(): Promise<string | undefined> {
    const { cluster, user } = this.#access;
    if (user['auth-provider'] === undefined) return undefined;
    this.#provider ??= (await import('./auth-provider.js')).openAuthProvider(cluster.server, user['auth-provider']);
    return this.#provider();
  }

  async #runPlugin(): Promise<ExecCredential> {
    const { cluster, user } = this.#access;
    if (user.exec === undefined) return {};
    return (this.#issued ??= await runExecPlugin(user.exec, cluster, this.#closing.signal));
  }

  /** The last token stays in use while its file is being replaced. */
  async #readToken(): Promise<string | undefined> {
    const { tokenFile } = this.#access.user;
    if (tokenFile === undefined) return this.#token;
    try {
      const token = (await readFile(tokenFile, 'utf8')).trim();
      if (token === '') throw new Error('the file is empty');
      this.#token = token;
    } catch (error) {
      if (this.#token === undefined) throw new Error(`cannot read the tokenFile ${tokenFile}: ${messageOf(error)}`);
    }
    return this.#token;
  }
}

function tlsSettingsOf({ cluster, user }: ClusterAccess): TlsSettings {
  const skipsVerification = cluster['insecure-skip-tls-verify'] === true || cluster.server.startsWith('http:');
  return withoutUnset({
    ca: readPem(cluster['certificate-authority'], cluster['certificate-authority-data']),
    cert: readPem(user['client-certificate'], user['client-certificate-data']),
    key: readPem(user['client-key'], user['client-key-data']),
    servername: cluster['tls-server-name'],
    rejectUnauthorized: skipsVerification ? false : undefined,
  });
}

function basic({ username, password = '' }: UserEntry): string | undefined {
  return username === undefined ? undefined : `Basic ${Buffer.from(`${username}:${password}`).toString('base64')}`;
}

function bearer(token: string | null | undefined): string | undefined {
  return token ? `Bearer ${token}` : undefined;
}

function impersonation(user: UserEntry): Readonly<Record<string, string | string[] | undefined>> {
  const extra = Object.entries(user['as-user-extra'] ?? {});
  return {
    'impersonate-user': user.as,
    'impersonate-uid': user['as-uid'],
    'impersonate-group': user['as-groups'],
    ...Object.fromEntries(extra.map(([key, values]) => [`impersonate-extra-${encodeURIComponent(key)}`, values])),
  };
}

type SetFields<T> = { [Key in keyof T]?: NonNullable<T[Key]> };

function withoutUnset<T extends object>(fields: T): SetFields<T> {
  const entries = Object.entries(fields).filter(([, value]) => value !== undefined && value !== null);
  return Object.fromEntries(entries) as SetFields<T>;
}
