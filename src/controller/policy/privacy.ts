// Whether the annotations of an Ingress or a route keep the public from its Services (backend/private-services.ts).
import type { Settings } from '../annotations/table.js';
import type { Instance } from '../common/instance.js';
import { includesInternet } from '../common/ip-address.js';
import { isRequested as needsToken } from '../features/jwt/trust.js';
import type { AddressRule } from '../features/source-ranges/feature.js';

/** A deny list or the denial of some paths leaves a Service public. */
export function keepsPrivate({ extraContext }: Instance, settings: Settings): boolean {
  const { allowSourceRange: allow, denySourceRange: deny, configurationSnippet, serverSnippet } = settings;
  if (settings.blocked || (deny && includesInternet(deny))) return true;
  if (allow && !includesInternet(allow)) return true;
  if (!allow && admitsOnlySome((configurationSnippet?.access.length ? configurationSnippet : serverSnippet)?.access))
    return true;
  if (settings.authTlsSecret && (settings.authTlsVerifyClient ?? 'on') === 'on') return true;
  // With `satisfy: any`, an address on the list needs no authentication.
  if (allow && settings.satisfy) return false;
  const hasGlobalAuth = Boolean(extraContext.externalAuth?.global?.url) && settings.enableGlobalAuth !== false;
  return Boolean(settings.authSecret ?? settings.authUrl) || hasGlobalAuth || needsToken(settings);
}

function admitsOnlySome(rules: readonly AddressRule[] | undefined): boolean {
  const end = rules?.findIndex(({ allows, network }) => !allows && !network) ?? -1;
  if (!rules || end === -1) return false;
  const allowing = rules.slice(0, end).filter(({ allows }) => allows);
  return !includesInternet(allowing.map(({ network = '0.0.0.0/0' }) => network));
}
