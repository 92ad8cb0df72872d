import { isDeepStrictEqual } from 'node:util';
import type { ReviewScope } from '../cluster/webhook/webhook-registration.js';
import { appliedResources } from '../config/controller-resources.js';
import { loadConfig } from '../config/load-config.js';
import type { RenderConfig, WatchedResource } from '../config/render-config.js';
import { singleWebhookMatch, webhookMatches } from '../install/webhook-rules.js';
import { SHIPPED_CONFIG } from '../util/package-root.js';

const INGRESS_ALIASES = ['ingresses', 'ingressclasses'];
const GATEWAY_ALIASES = ['gatewayclasses', 'gateways'];
/** Any use of `resources` other than plain access to another store. A false match only turns the bypass off. */
const MAY_READ_INGRESSES = /\bresources\b(?!\.(?!ingress)\w)/;

let shippedConfig: RenderConfig | undefined;

/** What a configuration needs the API server to send for review. */
export function reviewScope(config: RenderConfig): ReviewScope {
  const resources = config.watchedResources.filter(({ review }) => review);
  const { controller } = config.extraContext;
  return {
    resources,
    controller: typeof controller === 'string' && selectsByClass(config) ? controller : undefined,
    gateways: gatewayScope(config),
    matches: (namespace, classes, gateways) => webhookMatches(resources, namespace, classes, gateways),
    singleMatch: (gateways) => singleWebhookMatch(resources, gateways),
  };
}

/**
 * Templates decide which Ingresses are served, and a custom one may ignore classes. So the class is only known to decide
 * while the shipped templates are the only ones that see Ingresses.
 */
function selectsByClass(config: RenderConfig): boolean {
  const shipped = (shippedConfig ??= loadConfig(SHIPPED_CONFIG));
  const known = new Set(ingressTemplates(shipped));
  return (
    isDeepStrictEqual(ingressWatches(config), ingressWatches(shipped)) &&
    keepsModules(config, shipped) &&
    ingressTemplates(config).every((text) => known.has(text))
  );
}

/** The class is only known to decide while shipped code handles Gateways and routes. */
function gatewayScope(config: RenderConfig): ReviewScope['gateways'] {
  const { controller } = config.extraContext;
  const resources = config.watchedResources.filter(({ alias }) => GATEWAY_ALIASES.includes(alias));
  if (typeof controller !== 'string' || resources.length !== GATEWAY_ALIASES.length) return undefined;
  const shipped = (shippedConfig ??= loadConfig(SHIPPED_CONFIG));
  const modules = (config.modules ?? []).filter(({ name }) => /^(gateway|httproute)-/.test(name));
  const isShipped = isDeepStrictEqual(gatewayTemplates(config), gatewayTemplates(shipped));
  return isShipped && keepsModules({ ...config, modules }, shipped)
    ? { controller, resources, applied: appliedResources(config) }
    : undefined;
}

function gatewayTemplates({ components }: RenderConfig): string[] {
  return components
    .filter(({ sources }) => [...GATEWAY_ALIASES, 'httproutes'].some((alias) => sources.includes(alias)))
    .map(({ template }) => template.text.trim());
}

/** Added modules do not matter: shipped code does not import them, and they see only what a custom template passes. */
function keepsModules({ modules = [] }: RenderConfig, shipped: RenderConfig): boolean {
  return modules.every(({ name, source }) => {
    const original = shipped.modules?.find((module) => module.name === name);
    return original === undefined || original.source.text.trim() === source.text.trim();
  });
}

/** Selectors on Ingresses are left out: they only narrow what is served. */
function ingressWatches({ watchedResources }: RenderConfig): Partial<WatchedResource>[] {
  return watchedResources.flatMap((watched): Partial<WatchedResource>[] => {
    const { alias, kind, ignoreFields } = watched;
    if (kind === 'Ingress') return [{ alias, ignoreFields }];
    return kind === 'IngressClass' ? [watched] : [];
  });
}

/** The text of every template that may see an Ingress or an IngressClass. */
function ingressTemplates({ components, snippets, outputs }: RenderConfig): string[] {
  const bySource = components
    .filter(
      ({ sources, bindings }) => bindings !== undefined || sources.some((alias) => INGRESS_ALIASES.includes(alias)),
    )
    .flatMap(({ template, bindings }) => (bindings === undefined ? [template] : [template, bindings]));
  const byLookup = [...components, ...snippets, ...outputs.map(({ content }) => content)]
    .flatMap((part) => ('template' in part ? [part.template] : []))
    .filter(({ text }) => MAY_READ_INGRESSES.test(text));
  return [...bySource, ...byLookup].map(({ text }) => text.trim());
}
