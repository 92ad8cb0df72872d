import { isDeepStrictEqual } from 'node:util';
import { parse, stringify } from 'yaml';
import { ACCEPT_LOSS_ANNOTATION } from '../config/annotations.js';
import { valueAt } from '../config/schema/schema-issues.js';
import { API_VERSION, KIND } from '../config/schema/schema.js';
import { classSettings } from './extra-classes.js';
import { nodeAddressSpec } from './haproxy-node.js';
import { DEFAULT_TLS_SECRET, HAPROXY_NAME, type InstallOptions, NAME, withoutEmpty } from './manifest.js';
import { describesProxy } from './proxy.js';
import { serviceContext } from './services.js';
import { sharedGatewayKey } from './shared-gateway.js';
import { overlay, type ParsedValues } from './values.js';
import { withWatchNamespaces } from './watch-namespaces.js';

type Install = Pick<InstallOptions, 'fullname' | 'namespace'>;

const HEAD = { apiVersion: API_VERSION, kind: KIND, metadata: { name: 'haproxy' } };

/** The RenderConfig that the values describe. It extends the shipped one. */
export function documentOfValues(parsed: ParsedValues, install: Install): Record<string, unknown> {
  const { mode } = parsed.values.admission;
  const spec = { extends: 'shipped', admission: { mode }, extraContext: installContext(parsed, install) };
  const withNodes = overlay(spec, nodeAddressSpec(parsed.values, install.namespace), 'keep');
  const document = withAcceptance({ ...HEAD, spec: overlay(withNodes, overrides(parsed), 'keep') }, parsed);
  return withWatchNamespaces(document, parsed.values.watchNamespaces, install.namespace) as Record<string, unknown>;
}

/** The user's own RenderConfig with the values applied. Its text is kept where they change nothing. */
export function applyValues(text: string, parsed: ParsedValues, install: Install): string {
  const own: unknown = parse(text.replaceAll(/\r\n?/g, '\n'), { merge: true });
  const isExtension = valueAt(own, ['spec', 'extends']) !== undefined;
  const extraContext = overlay(installContext(parsed, install), valueAt(own, ['spec', 'extraContext']) ?? {}, 'keep');
  const wired = isExtension ? overlay(own, { spec: { extraContext } }, 'keep') : own;
  const hasProxy = describesProxy(own);
  const withNodes = overlay(wired, { spec: hasProxy ? nodeAddressSpec(parsed.values, install.namespace) : {} }, 'keep');
  const overridden = overlay(withNodes, { spec: overrides(parsed, hasProxy) }, isExtension ? 'keep' : 'remove');
  const document = withWatchNamespaces(
    withAcceptance(overridden, parsed),
    parsed.values.watchNamespaces,
    install.namespace,
  );
  return isDeepStrictEqual(document, own) ? text : documentText(document);
}

export function documentText(document: unknown): string {
  return stringify(document, { lineWidth: 0, aliasDuplicateObjects: false });
}

function withAcceptance(document: unknown, { values: { acceptLoss } }: ParsedValues): unknown {
  if (acceptLoss === '') return document;
  return overlay(document, { metadata: { annotations: { [ACCEPT_LOSS_ANNOTATION]: acceptLoss } } }, 'keep');
}

/** What ties the shipped templates to one install. */
function installContext({ values }: ParsedValues, { fullname, namespace }: Install): object {
  const generated = `${namespace}/${DEFAULT_TLS_SECRET}`;
  const classes = Object.entries(values.extraIngressClasses).map(
    ([name, one]) => [name, classSettings(name, one, generated)] as const,
  );
  return {
    controller: `rendergate.dev/${fullname === NAME ? 'haproxy' : fullname}`,
    publishService: HAPROXY_NAME,
    ...(values.ingressClass.compatibility && { defaultCertificate: generated }),
    ...(classes.length > 0 && { extraIngressClasses: Object.fromEntries(classes) }),
    ...(values.sharedGateway.create && { sharedGateway: sharedGatewayKey(namespace) }),
    ...serviceContext(values),
  };
}

function overrides(
  { values: { config, extraContext, haproxy, gatewayAPI }, given }: ParsedValues,
  hasProxy = true,
): object {
  return withoutEmpty({
    ...config,
    ...(hasProxy &&
      !gatewayAPI.enabled && {
        watchedResources: overlay(config.watchedResources, { gateways: { enabled: false } }, 'keep'),
      }),
    admission: { ...config.admission, ...withoutEmpty({ mode: valueAt(given, ['admission', 'mode']) }) },
    extraContext: { ...extraContext, ...(hasProxy && haproxy.nbthread !== 0 && { nbthread: haproxy.nbthread }) },
  });
}
