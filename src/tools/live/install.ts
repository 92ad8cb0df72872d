import { gunzipSync } from 'node:zlib';
import type { ConfigSource } from '../../app/accepted/config-source.js';
import type { ApiClient } from '../../cluster/client/api-client.js';
import { hasStatus } from '../../cluster/client/api-error.js';
import { RECORD_FIELD } from '../../cluster/leader/shared-record.js';
import type { RenderConfig } from '../../config/render-config.js';
import { type OccurrenceIndex, parseIndex } from '../../dataplane/publish/published-occurrence.js';
import { CONFIG_MAP } from '../../install/config-map.js';
import {
  NAME,
  PROXY_ANNOTATION,
  PUBLISHED_NAME,
  publishedNamespace,
  QUARANTINE_SECRET,
} from '../../install/manifest.js';
import type { StoredQuarantine } from '../../render/protocol/objects.js';
import { messageOf } from '../../util/system-error.js';
import { UsageError } from '../../util/usage-error.js';

export interface AcceptedConfig {
  readonly config: RenderConfig;
  readonly source: ConfigSource;
  /** Such as "mounted files". */
  readonly title: string;
}

interface Registration {
  readonly metadata?: { readonly name: string; readonly labels?: Readonly<Record<string, string>> };
  readonly webhooks?: readonly { readonly clientConfig: { readonly service?: { readonly namespace: string } } }[];
}

export const NO_INSTALL = 'the cluster has no webhook of rendergate; name its namespace with --install-namespace';

/** The namespace is never guessed, because whoever can write Secrets there chooses the templates that run locally. */
export class HiddenInstallError extends UsageError {
  constructor() {
    super('no permission to list webhooks, so the install is unknown; name its namespace with --install-namespace');
  }
}

/** The namespace of the only install, or undefined if there is none. Throws UsageError if it cannot be determined. */
export async function findInstall(client: ApiClient): Promise<string | undefined> {
  let registrations: readonly Registration[];
  try {
    registrations = await listRegistrations(client);
  } catch (error) {
    if (hasStatus(error, 403)) throw new HiddenInstallError();
    if (hasStatus(error, 404)) return undefined;
    throw new UsageError(`cannot list validatingwebhookconfigurations at ${client.server}: ${messageOf(error)}`);
  }
  const namespaces = [...new Set(registrations.flatMap(namespacesOf))];
  if (namespaces.length <= 1) return namespaces[0];
  throw severalInstalls(namespaces);
}

async function listRegistrations(client: ApiClient): Promise<readonly Registration[]> {
  const path = '/apis/admissionregistration.k8s.io/v1/validatingwebhookconfigurations';
  const query = { labelSelector: `app.kubernetes.io/name=${NAME}` };
  return (await client.json<{ readonly items: readonly Registration[] }>({ path, query })).items;
}

function namespacesOf({ webhooks = [] }: Registration): readonly string[] {
  return webhooks.flatMap(({ clientConfig }) => clientConfig.service?.namespace ?? []);
}

export function severalInstalls(namespaces: readonly string[]): UsageError {
  return new UsageError(`rendergate is installed in ${namespaces.join(' and ')}; choose one with --install-namespace`);
}

/** Reads what an install has stored, with the user's permissions. A failed read returns undefined and adds a gap. */
export class Install {
  /** What could not be seen, and why. */
  readonly gaps = new Set<string>();
  /** One of the gaps is a missing permission, which waiting does not close. */
  isForbidden = false;

  constructor(
    readonly client: ApiClient,
    readonly namespace: string,
    /** Asks Pods at their own addresses, instead of through the API server. */
    readonly isInCluster = false,
  ) {}

  /** @param isRequired False if a Pod can give the same answer later, so that a user need not have the permission. */
  async attempt<T>(what: string, read: () => Promise<T>, isRequired = true): Promise<T | undefined> {
    try {
      return await read();
    } catch (error) {
      this.isForbidden ||= isRequired && hasStatus(error, 403);
      this.gaps.add(`cannot read ${what}: ${messageOf(error).split('\n')[0]}`);
      return undefined;
    }
  }

  /** False for an install of the webhook alone. True if that cannot be read. */
  async hasProxy(): Promise<boolean> {
    type Stored = { readonly metadata?: { readonly annotations?: Readonly<Record<string, string>> } };
    const path = `/api/v1/namespaces/${this.namespace}/configmaps/${CONFIG_MAP}`;
    const stored = await this.client.json<Stored>({ path }).catch(() => undefined);
    return stored?.metadata?.annotations?.[PROXY_ANNOTATION] !== 'none';
  }

  /** The `--fullname` of `rendergate manifests`. Undefined for Helm, which takes it from the values alone. */
  async printedFullname(): Promise<string | undefined> {
    const registrations = await this.attempt("the install's full name", () => listRegistrations(this.client));
    const { metadata } = registrations?.find((one) => namespacesOf(one).includes(this.namespace)) ?? {};
    return metadata?.labels?.['app.kubernetes.io/managed-by'] === 'Helm' ? undefined : metadata?.name;
  }

  /** The accepted configuration as it was written. Rejects if it cannot be read. */
  async acceptedSource(): Promise<ConfigSource> {
    const stored = await this.#record(publishedNamespace(this.namespace), `${PUBLISHED_NAME}-accepted-config`);
    const { CONFIG_SOURCE } = await import('../../app/accepted/config-source.js');
    return CONFIG_SOURCE.parse(stored);
  }

  acceptedConfig(): Promise<AcceptedConfig | undefined> {
    return this.attempt('the configuration in use', async () => {
      const source = await this.acceptedSource();
      const { parseConfigSource } = await import('../../app/accepted/config-source.js');
      const title = { shipped: 'shipped', files: 'mounted files', object: 'RenderConfig object' }[source.kind];
      return { config: parseConfigSource(source), source, title };
    });
  }

  quarantine(): Promise<StoredQuarantine | undefined> {
    return this.attempt('the quarantined objects', async () => {
      try {
        return (await this.#record(this.namespace, QUARANTINE_SECRET)) as StoredQuarantine;
      } catch (error) {
        if (hasStatus(error, 404)) return { entries: [] };
        throw error;
      }
    });
  }

  publishedIndex(): Promise<OccurrenceIndex | undefined> {
    const read = async (): Promise<OccurrenceIndex | undefined> => {
      const text = await this.#secret(publishedNamespace(this.namespace), PUBLISHED_NAME, 'index.json');
      return parseIndex(text.toString('utf8'));
    };
    return this.attempt('the published output', read, false);
  }

  async #record(namespace: string, name: string): Promise<unknown> {
    const packed = await this.#secret(namespace, name, RECORD_FIELD);
    try {
      return JSON.parse(gunzipSync(packed).toString('utf8'));
    } catch {
      // The parser's message would quote the Secret.
      throw new Error(`the Secret ${namespace}/${name} has an unknown format`);
    }
  }

  async #secret(namespace: string, name: string, field: string): Promise<Buffer> {
    const path = `/api/v1/namespaces/${namespace}/secrets/${name}`;
    const { data } = await this.client.json<{ readonly data?: Readonly<Record<string, string>> }>({ path });
    return Buffer.from(data?.[field] ?? '', 'base64');
  }
}
