import { CLUSTER_SCOPED } from '../config/resources/cluster-scoped.js';
import { entriesOf, ownValue, valueAt } from '../config/schema/schema-issues.js';
import { isRecord } from '../util/is-record.js';
import { UsageError } from '../util/usage-error.js';
import { REFUSALS } from './refusals.js';
import { overlay } from './values.js';

/** The other shipped watches inherit their namespaces from these. See config/extends/inherited-spec.ts. */
export const LIMITED_WATCHES = ['ingresses', 'services', 'endpointslices', 'secrets'];

/** The settings that name an object as NAMESPACE/NAME, by the watch that has to see it. */
export const NAMED_OBJECTS: Readonly<Record<string, string>> = {
  secrets: 'defaultCertificate',
  services: 'errorPageService',
  endpointslices: 'errorPageService',
};

/**
 * Limits each namespaced watch of a RenderConfig that does not set `namespaces` itself. A watch also gets `own`, the
 * install's namespace, if a setting names an object there. Throws UsageError if it names one in an unwatched namespace.
 */
export function withWatchNamespaces(document: unknown, namespaces: readonly string[], own: string): unknown {
  if (namespaces.length === 0) return document;
  const spec = ownValue(document, 'spec');
  const inherited = ownValue(spec, 'extends') === undefined ? [] : LIMITED_WATCHES;
  const watches = new Map<string, unknown>([
    ...inherited.map((alias) => [alias, {}] as const),
    ...entriesOf(ownValue(spec, 'watchedResources')),
  ]);
  const limits = [...watches].flatMap(([alias, watch]) => {
    if (!isRecord(watch) || 'namespaces' in watch) return [];
    const { kind } = watch;
    const isLimited = typeof kind === 'string' ? !CLUSTER_SCOPED.has(kind) : inherited.includes(alias);
    if (!isLimited) return [];
    return [[alias, { namespaces: [...new Set([...namespaces, ...namedNamespace(alias)])] }] as const];
  });
  return overlay(document, { spec: { watchedResources: Object.fromEntries(limits) } }, 'keep');

  function namedNamespace(alias: string): string[] {
    const setting = ownValue(NAMED_OBJECTS, alias);
    if (typeof setting !== 'string') return [];
    const classes = entriesOf(valueAt(spec, ['extraContext', 'extraIngressClasses'])).map(([name]) => name);
    return [[setting], ...classes.sort().map((name) => ['extraIngressClasses', name, setting])].flatMap(namespaceAt);
  }

  function namespaceAt(path: string[]): string[] {
    const named = valueAt(spec, ['extraContext', ...path]);
    const namespace = typeof named === 'string' ? /^([^/]+)\//.exec(named)?.[1] : undefined;
    if (namespace === undefined) return [];
    if (namespace === own || namespaces.includes(namespace)) return [namespace];
    throw new UsageError(REFUSALS.settingUnwatched(path.join('.'), namespace, own));
  }
}
