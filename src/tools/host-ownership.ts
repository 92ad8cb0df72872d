import { stringify } from 'yaml';
import { type Grants, HOST_OWNERSHIP, parseReservation } from '../config/shipped-contract.js';
import { valueAt } from '../config/schema/schema-issues.js';
import type { InputOptions } from '../input/options.js';
import { warn } from '../input/summary.js';
import { refLabel } from '../render/protocol/keys.js';
import { UsageError } from '../util/usage-error.js';
import type { KubeOptions } from '../app/startup/kube-options.js';
import { adoptsHosts, sharedHostsOf } from './adopted-hosts.js';
import { withObjects } from './cluster-copy.js';
import { loadCommandConfig } from './command-config.js';
import { parseText } from './config-loader.js';
import type { Engine } from './offline/engine.js';
import { withEngine } from './offline/with-engine.js';

export interface HostOwnershipOptions extends InputOptions, KubeOptions {
  readonly mode?: 'adopt' | 'first' | 'grants';
  readonly output: 'text' | 'json';
  readonly printGrants?: boolean;
}

interface Violation {
  readonly kind: string;
  readonly namespace: string;
  readonly name: string;
  readonly reason: string;
  readonly message: string;
}

interface Report {
  readonly violations: readonly Violation[];
  /** The objects that are invalid, so that their hosts are not known. */
  readonly unchecked: readonly string[];
  /** The value of `hostOwnership.grants` that gives each host to its present owners. */
  readonly grants: Grants;
}

export async function listViolations(options: HostOwnershipOptions): Promise<void> {
  const given = await loadCommandConfig(options);
  const setting = given.config.extraContext[HOST_OWNERSHIP.setting];
  if (setting === undefined)
    throw new UsageError('host-ownership needs the shipped configuration or one that extends it; leave out --config');
  const mode = options.mode ?? (valueAt(setting, ['mode']) === 'grants' ? 'grants' : 'first');
  const config = parseText(given, { [HOST_OWNERSHIP.setting]: { mode } });
  const run = await withObjects(options, config, (cluster) =>
    withEngine({ ...options, config, cluster, muted: ['object quarantined'] }, reportOn),
  );
  const { violations, unchecked, grants } = run.result;
  const isComplete = run.isComplete && unchecked.length === 0;
  if (violations.length > 0 && run.resources?.objects.every(({ text }) => !text.includes('"creationTimestamp":"')))
    warn(
      'the manifests have no creation times, so names decide which namespace came first; use --kube for the real order',
    );

  if (options.output === 'json')
    process.stdout.write(`${JSON.stringify({ mode, violations, unchecked, grants }, null, 2)}\n`);
  else if (options.printGrants === true) {
    process.stdout.write(stringify({ extraContext: { [HOST_OWNERSHIP.setting]: { mode, grants } } }));
    if (violations.length > 0) process.stderr.write(reportText(mode, violations));
  } else process.stdout.write(reportText(mode, violations));
  for (const object of unchecked) warn(`not checked: ${object}`);
  if (!isComplete)
    process.stderr.write('error: the report is incomplete because some objects could not be read or rendered\n');
  process.exitCode = isComplete ? Number(violations.length > 0) : 2;
}

async function reportOn(engine: Engine): Promise<Report> {
  if (engine.problem !== undefined) throw new UsageError(`cannot check the objects: ${engine.problem}`);
  const unchecked = engine.runtime.coordinator.quarantined.map((entry) => `${refLabel(entry)}: ${entry.reason}`);
  const grants = await (adoptsHosts(engine.config) ? sharedHostsOf(engine) : grantsOf(engine));
  return { violations: violationsOf(engine), unchecked, grants };
}

async function grantsOf(engine: Engine): Promise<Report['grants']> {
  const reply = await engine.render();
  if (reply.kind !== 'rendered') throw new UsageError('cannot list the owners: the objects cannot be rendered');
  const files = await engine.host.request('files', { render: reply.render });
  const lines = files.flatMap(({ name, text }) => (HOST_OWNERSHIP.maps.includes(name) ? text.split('\n') : []));
  const grants = lines.filter(Boolean).map((line) => {
    const { host, namespaces, isOpen } = parseReservation(line);
    return [host, [...new Set([...namespaces, ...(isOpen ? ['*'] : [])])]] as const;
  });
  return Object.fromEntries(grants.sort(([a], [b]) => a.localeCompare(b, 'en')));
}

function violationsOf({ events, config }: Engine): Violation[] {
  const violations = new Map<string, Violation>();
  for (const { alias, namespace, name, reason, message } of events) {
    if (!HOST_OWNERSHIP.reasons.includes(reason)) continue;
    const kind = config.watchedResources.find((one) => one.alias === alias)?.kind ?? alias;
    violations.set(`${kind} ${message}`, {
      kind,
      namespace,
      name,
      reason,
      message: message.replace(`${namespace}/${name}: `, ''),
    });
  }
  return [...violations.values()].sort(
    (a, b) => a.namespace.localeCompare(b.namespace, 'en') || a.name.localeCompare(b.name, 'en'),
  );
}

function reportText(mode: string, violations: readonly Violation[]): string {
  const titleOf = ({ kind, namespace, name }: Violation): string => `${kind} ${namespace}/${name}`;
  const lines = violations.map((violation) => `${titleOf(violation)}: ${violation.message}\n`);
  const count = new Set(violations.map(titleOf)).size;
  const outcome =
    count === 0
      ? 'no object would lose a host'
      : `${count} ${count === 1 ? 'object' : 'objects'} would lose a host or a certificate`;
  return `${lines.join('')}With the mode ${mode}, ${outcome}.\n`;
}
