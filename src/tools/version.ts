import { apiClient, type KubeOptions } from '../app/startup/kube-options.js';
import { packageVersion } from '../util/package-root.js';
import { messageOf } from '../util/system-error.js';
import { printable, printableJson } from './explain/report.js';
import { readReports } from './live/reports.js';

export interface VersionOptions extends KubeOptions {
  readonly installNamespace?: string | undefined;
  readonly client?: boolean;
  readonly output: 'text' | 'json';
}

/** As with kubectl, the exit code is 1 if the server's version is unknown. */
export async function printVersions(options: VersionOptions): Promise<void> {
  const clientVersion = packageVersion();
  const unknown = (error: unknown): undefined => {
    process.stderr.write(`error: ${printable(messageOf(error))}\n`);
    process.exitCode = 1;
  };
  const serverVersion = options.client === true ? undefined : await leaderVersion(options).catch(unknown);
  const lines = [`Client version: ${clientVersion}`, serverVersion && `Server version: ${printable(serverVersion)}`];
  const text =
    options.output === 'json' ? printableJson({ clientVersion, serverVersion }) : lines.filter(Boolean).join('\n');
  process.stdout.write(`${text}\n`);
}

/** Throws if no route report tells it. */
async function leaderVersion(options: Omit<VersionOptions, 'output'>): Promise<string> {
  const client = await apiClient(options);
  try {
    const view = await readReports(client, options.installNamespace, options.namespace ?? client.namespace);
    if (view !== 'forbidden' && view?.version !== undefined) return view.version;
    throw new Error(
      "the server's version is unknown: no route report was found; pass -n with a namespace that has routes",
    );
  } finally {
    await client.close();
  }
}
