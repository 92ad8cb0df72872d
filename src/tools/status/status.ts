import { stringify } from 'yaml';
import { apiClient, type KubeOptions } from '../../app/startup/kube-options.js';
import type { ApiClient } from '../../cluster/client/api-client.js';
import { UsageError } from '../../util/usage-error.js';
import { printableJson } from '../explain/report.js';
import { openClusterView } from '../live/cluster-view.js';
import { findInstall, HiddenInstallError, Install, NO_INSTALL } from '../live/install.js';
import { readReports } from '../live/reports.js';
import type { View } from '../live/view.js';
import { adoptionFindings } from './adoption.js';
import { recentDenials } from './denials.js';
import { followerFindings } from './followers.js';
import { statusLines } from './format.js';
import { proxyFindings } from './proxies.js';
import { quarantineProblems } from './quarantine.js';
import type { StatusReport } from './report.js';
import { NO_ROUTES, routeFindings } from './route-findings.js';
import { publicationOf, serverFindings } from './servers.js';

export interface StatusOptions extends KubeOptions {
  readonly installNamespace?: string;
  readonly output: 'text' | 'json' | 'yaml';
}

export async function status(options: StatusOptions): Promise<void> {
  const client = await apiClient(options);
  const report = await reportOn(client, options).finally(() => client.close());
  if (options.output === 'yaml') process.stdout.write(stringify(report));
  else process.stdout.write(`${options.output === 'json' ? printableJson(report) : statusLines(report).join('\n')}\n`);
  process.exitCode = report.problems.length > 0 ? 1 : report.gaps.length > 0 ? 2 : 0;
}

async function reportOn(client: ApiClient, options: StatusOptions): Promise<StatusReport> {
  const { namespace, installNamespace } = options;
  if (namespace !== undefined) {
    // Route reports need neither the permission to find the install, nor a choice among several.
    const found = installNamespace ?? (await findInstall(client).catch(() => undefined));
    const install = found === undefined ? undefined : new Install(client, found);
    if (install !== undefined && !(await install.hasProxy())) return ofWebhook(install, namespace);
    return ofNamespace(await openClusterView(client, options, namespace), namespace);
  }
  try {
    const found = installNamespace ?? (await findInstall(client));
    if (found === undefined) throw new UsageError(NO_INSTALL);
    const install = new Install(client, found);
    return await ((await install.hasProxy()) ? ofInstall(install) : ofWebhook(install));
  } catch (error) {
    const view =
      error instanceof HiddenInstallError ? await readReports(client, undefined, client.namespace) : undefined;
    if (view === undefined || view === 'forbidden') throw error;
    view.gaps.add(
      `no permission to see the install, so this is only the namespace ${client.namespace}; pass -n to ask for that`,
    );
    return ofNamespace(view, client.namespace);
  }
}

/** The Pods are asked before the routes are read, because that work could make their answers seem late. */
async function ofInstall(install: Install): Promise<StatusReport> {
  const { client, namespace } = install;
  const [servers, denials] = await Promise.all([serverFindings(install), recentDenials(install)]);
  const [proxies, published] = await Promise.all([
    proxyFindings(install, servers.leader),
    publicationOf(install, servers.leader),
  ]);
  const { adoptedHosts, problems: unstored } = await adoptionFindings(install, published !== undefined);
  // The state of the Pods is worth showing even if the routes cannot be read.
  const view = await install.attempt('the routes', () => openClusterView(client, { installNamespace: namespace }));
  const { routes, expiringCertificates, problems, warnings } =
    view === undefined ? NO_ROUTES : await routeFindings(view);
  return {
    namespace,
    configuration: { source: view?.configuration, published: published?.occurrence },
    servers: servers.items,
    proxies: proxies.items,
    routes,
    expiringCertificates,
    adoptedHosts,
    denials,
    problems: [...servers.problems, ...proxies.problems, ...unstored, ...problems],
    warnings: [...servers.warnings, ...proxies.warnings, ...warnings],
    gaps: [...new Set([...install.gaps, ...(view?.gaps ?? [])])],
  };
}

/** An install without HAProxy has no route reports, so even one namespace needs an operator's permissions. */
async function ofWebhook(install: Install, scope?: string): Promise<StatusReport> {
  const [servers, denials] = await Promise.all([serverFindings(install), recentDenials(install)]);
  const quarantined = await quarantineProblems(install, servers.leader, scope);
  const common = { ...NO_ROUTES, namespace: install.namespace, proxies: [] };
  if (scope !== undefined) {
    return {
      ...common,
      scope,
      configuration: { source: undefined, published: undefined },
      servers: [],
      followers: [],
      denials: denials.filter(({ object }) => object.includes(` ${scope}/`)),
      problems: quarantined,
      gaps: [...install.gaps],
    };
  }
  const followers = await followerFindings(install, servers.leader);
  const published = await publicationOf(install, servers.leader);
  const source = servers.items.find(({ leader }) => leader)?.newest?.source;
  return {
    ...common,
    configuration: { source, published: published?.occurrence },
    servers: servers.items,
    followers: followers.items,
    denials,
    problems: [...servers.problems, ...followers.problems, ...quarantined],
    warnings: servers.warnings,
    gaps: [...install.gaps],
  };
}

async function ofNamespace(view: View, scope: string): Promise<StatusReport> {
  const { routes, expiringCertificates, problems, warnings } = await routeFindings(view, scope);
  if (view.denials === undefined) view.gaps.add('without route reports, the denials of one namespace are unknown');
  return {
    namespace: view.install ?? '',
    scope,
    configuration: { source: view.configuration, published: undefined },
    servers: [],
    proxies: [],
    routes,
    expiringCertificates,
    denials: view.denials ?? [],
    problems,
    warnings,
    gaps: [...view.gaps],
  };
}
