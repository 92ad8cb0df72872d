import type { StepName } from '../isolation/steps.js';
import type { Property } from '../isolation/violation.js';
import type { Edit, Mutant } from './mutants.js';

export interface IsolationMutant extends Mutant {
  /** The step of test/isolation that has to catch it, and the properties that it may break first. */
  readonly step: StepName;
  readonly properties: readonly Property[];
  /** The listeners of the edge Gateway, if the mutant needs more than the minimum. */
  readonly listeners?: number;
  /** The oldest HAProxy release that shows it. */
  readonly haproxy?: string;
}

const SHIPPED = 'deploy/haproxy';

const UNCHECKED_CERTIFICATES: Edit = {
  file: `${SHIPPED}/tls/secret.ts`,
  find: 'let hasLeaf = false;',
  replace: 'return; let hasLeaf = false;',
};

/** Each mutant reverts one fix that keeps a fault with its owner. */
export const ISOLATION_MUTANTS: readonly IsolationMutant[] = [
  {
    what: 'isolation: the public address has the certificates of the internal class',
    file: `${SHIPPED}/ingress/tls/crt-list.txt.eta`,
    find: "<%~ group('crt-list', args.key) -%>",
    replace:
      "<%~ group('crt-list', args.key) -%>\n<% if (!args.key) { %>\n<%~ group('crt-list', 'internal') -%>\n<% } %>",
    step: 'roll',
    properties: ['classes'],
  },
  {
    what: 'isolation: a restart with a refused setting has no configuration',
    file: 'app/iterations/followed-config.js',
    find: 'options.accepted?.save(source)',
    replace: 'options',
    step: 'refused-setting',
    properties: ['publishing'],
  },
  {
    what: "isolation: a listener's bad certificate is blamed on the Gateway",
    file: 'render/output/tracer.js',
    find: 'owner, file)).toReversed()',
    replace: 'owner, file))',
    also: [UNCHECKED_CERTIFICATES],
    step: 'listener-secret',
    properties: ['gateway-service', 'routing'],
    seed: 1002,
  },
  {
    what: 'isolation: the status of a Gateway with many listeners is too large',
    file: 'render/effects/status-patch.js',
    find: 'MAX_CHARACTERS = 1_048_576',
    replace: 'MAX_CHARACTERS = 65_536',
    step: 'listener-secret',
    properties: ['gateway-service'],
    listeners: 64,
  },
  {
    what: "isolation: a change is denied for another tenant's unused Secret",
    file: 'render/review/latent-faults.js',
    find: 'return wasUnused || wasIdle(session, object, instance);',
    replace: 'return false;',
    also: [UNCHECKED_CERTIFICATES],
    step: 'expose-secret',
    properties: ['admission'],
  },
  {
    what: 'isolation: a denial for size names no field',
    file: 'render/stages/template-fault.js',
    find: 'largestField(item, error.values)',
    replace: 'undefined',
    also: [{ file: `${SHIPPED}/ingress/backends/oversize.ts`, find: 'if (!reject) return', replace: 'return' }],
    step: 'size-denial',
    properties: ['reporting'],
  },
  {
    what: 'isolation: quarantined objects are retried on the path of good changes',
    file: 'render/quarantine/quarantine.js',
    find: 'if (entry?.verdict === undefined)',
    replace: 'if (true)',
    step: 'bulk',
    properties: ['publishing'],
    seed: 1001,
  },
  {
    what: 'isolation: HAProxy has to find damaged CAs one at a time',
    file: `${SHIPPED}/tls/secret-files.ts`,
    find: "invalid === -1 && statuses.includes('valid')",
    replace: 'true',
    also: [{ file: 'reconcile/settle-steps.js', find: 'refusals < DEFER_AFTER.both', replace: 'true' }],
    step: 'bulk',
    properties: ['publishing'],
    seed: 1006,
  },
  {
    what: 'isolation: a restart forgets the verdicts of quarantined objects',
    file: 'render/quarantine/quarantine-manager.js',
    find: 'const verdict = verdictIn(record);',
    replace: 'continue; const verdict = undefined;',
    step: 'restart',
    properties: ['publishing'],
  },
  {
    what: 'isolation: an open revision serves in place of a restricted one',
    file: `${SHIPPED}/quarantine/fallbacks.ts`,
    find: 'if (isOpen)',
    replace: 'if (true)',
    step: 'restrict-ingress',
    properties: ['access'],
  },
  {
    what: 'isolation: access annotations on an HTTPRoute are ignored',
    file: `${SHIPPED}/routes/backends.ts`,
    find: 'addToPolicy(policy, shared);',
    replace: '',
    step: 'restrict-route',
    properties: ['access'],
    seed: 1001,
  },
  {
    what: "isolation: idle connections keep an old worker's endpoints",
    file: 'dataplane/handover/request-handover.js',
    find: 'for (const worker of oldWorkers)',
    replace: 'for (const worker of [])',
    step: 'idle-clients',
    properties: ['routing'],
  },
  {
    what: "isolation: idle connections with a client certificate keep an old worker's endpoints",
    file: 'dataplane/handover/request-handover.js',
    find: 'GRACE_SECONDS = 3;',
    replace: 'GRACE_SECONDS = 3_600;',
    step: 'idle-clients',
    properties: ['routing'],
  },
  {
    what: 'isolation: a new limit or header keeps new Pods out of service',
    file: `${SHIPPED}/proxy/rules.eta`,
    find: 'neutralIf(isAccessNeutral)',
    replace: 'neutralIf(false)',
    step: 'release',
    properties: ['routing'],
  },
  {
    what: "isolation: another namespace's new path keeps new Pods out of service",
    file: 'dataplane/runtime/held-backends.js',
    find: '&& own !== others',
    replace: '&& false',
    step: 'release',
    properties: ['routing'],
  },
  {
    what: 'isolation: a held backend loses its terminating Pods',
    file: 'dataplane/runtime/plan-servers.js',
    find: 'serving.size > 0',
    replace: 'false',
    step: 'release',
    properties: ['routing'],
  },
  {
    what: 'isolation: an ExternalName Service loses its address at a reload',
    file: 'dataplane/handover/server-state.js',
    find: '!`_${server}`.endsWith(`_${host}:${port}`)',
    replace: 'server !== `${host}:${port}`',
    step: 'pending-reload',
    properties: ['routing'],
  },
  {
    what: 'isolation: a Gateway limits Runtime API commands to 9 kB',
    file: 'dataplane/runtime/loaded-config.js',
    find: 'MAX_COMMAND_BYTES = 65_536',
    replace: 'MAX_COMMAND_BYTES = 9_216',
    step: 'renew',
    properties: ['reloads'],
  },
  {
    what: "isolation: the upstream's certificate is verified against the Host header",
    file: `${SHIPPED}/backend/upstream.ts`,
    find: 'else if (caFile || !setsDefaultSni(extraContext))',
    replace: 'else if (false)',
    step: 'roll',
    properties: ['routing'],
    haproxy: '3.3',
  },
];
