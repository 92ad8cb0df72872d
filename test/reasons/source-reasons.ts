// Finds the reasons that the product can give, in its source.
import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { captures, read } from '../docs/pages.js';
import { PROJECT_ROOT } from '../support/project.js';

/** Reasons pass through many helpers. So each string in PascalCase counts as one, unless it is listed here. */
const OTHER_NAMES = {
  kinds: `ConfigMap Gateway GatewayClass GRPCRoute HTTPRoute Ingress Lease ListenerSet Pod RenderConfig Secret Service
    TCPRoute TLSRoute`,
  fieldValues: `All AllowInsecureFallback Cluster ClusterIP Cookie DoesNotExist Exact Exists ExtensionRef ExternalAuth
    ExternalName False Header Hostname ImplementationSpecific In IPAddress IPv4 IPv6 LoadBalancer Local None Normal
    NotIn Passthrough PathPrefix Permanent Prefix RegularExpression ReplaceFullPath ReplacePrefixMatch RequestMirror
    RequestRedirect Same Selector Session System Terminate True Unknown Warning`,
  http: 'AddItem Domain Host Lax Location Path Refresh Strict',
  conditionTypes: 'Accepted OverlappingTLSConfig PartiallyInvalid Programmed ResolvedRefs',
  normalReasons: 'ConfigurationChanged HostAdopted HostOwned InUse LeftQuarantine ListedHostsRefused NoConflicts Valid',
  internal:
    'Authenticated ChangedByUpgrade ClosedByUpgrade Conflict OwnConflict Rank Review Stopping TooManyPorts VerifiedPort',
};

/** The reasons that a template string can yield. One that is not listed is reported as it is written. */
const COMPOSED: Readonly<Record<string, string[]>> = {
  '${kind}Missing': ['GatewayMissing', 'ListenerSetMissing'],
};

/** The names of other controllers and their kinds. */
const FOREIGN_KINDS = 'src/controller/foreign-policies/kinds.ts';
const SUPPORTED_FEATURES = /const SUPPORTED_FEATURES = \[[^\]]*\]/;
/** Marks a file of src that writes an Event or a condition, or has the reason of one. */
const REPORTS = /'Warning'|type: 'Programmed'|export const DENIED =/;

function sourcesOf(part: 'controller' | 'engine'): string[] {
  return readdirSync(join(PROJECT_ROOT, 'src'), { recursive: true, encoding: 'utf8' })
    .filter((name) => name.startsWith('controller/') === (part === 'controller'))
    .map((name) => join('src', name))
    .filter((path) => /(?<!\.d)\.(ts|eta)$/.test(path) && path !== FOREIGN_KINDS)
    .map((path) => read(path));
}

/** The webhook, and the offline commands that use its verdicts. */
function verdictSource(): string {
  return sourcesOf('engine')
    .filter((source) => source.includes("/verdict.js'"))
    .join('\n');
}

function sortedOnce(names: string[]): string[] {
  return [...new Set(names)].sort();
}

export function warningReasons(): string[] {
  const sources = [...sourcesOf('controller'), ...sourcesOf('engine').filter((source) => REPORTS.test(source))];
  const text = sources.join('\n').replace(SUPPORTED_FEATURES, '');
  const others = new Set(Object.values(OTHER_NAMES).flatMap((names) => names.split(/\s+/)));

  const literal = captures(text, /'([A-Z]+[a-z]\w*)'/g).filter((name) => !others.has(name));
  const templates = captures(text, /`(\$\{\w+\}[A-Z][a-z]\w*|[A-Z][a-z]\w*\$\{\w+\}\w*)`/g);
  return sortedOnce([...literal, ...templates.flatMap((template) => COMPOSED[template] ?? [template])]);
}

export function deniedReasons(): string[] {
  const text = verdictSource();
  return sortedOnce([
    ...captures(text, /\bdenied\(\s*'([\w-]+)'/g),
    ...captures(text, /\b(?:unrendered|onUnrenderable)\([^,]+,\s*'([\w-]+)'/g),
  ]);
}

export function unjudgedReasons(): string[] {
  const text = verdictSource();
  const checkerFailures = captures(read('src/check/checker.ts'), /readonly reason:([^;]+);/g).join();
  return sortedOnce([
    ...captures(text, /\bunjudged\(\s*'([\w-]+)'/g),
    ...captures(text, /#shed\([^,]+,\s*'([\w-]+)'/g),
    ...captures(checkerFailures, /'([\w-]+)'/g).map((failure) => `checker-${failure}`),
  ]);
}

/** The calls that reject a change with a code from a variable. */
export function indirectRejections(): string[] {
  return captures(verdictSource(), /(?<!function )\b(denied|unjudged)\(\s*[^'\s]/g).sort();
}
