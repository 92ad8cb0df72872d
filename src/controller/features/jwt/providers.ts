// extraContext.jwtProviders. Only the operator's settings and the providers' own documents decide which URLs are fetched.
import { type HttpAccessor, parseOnce, sortBy } from 'rendergate';
import { isMapping, quote } from '../../common/fields.js';
import { type ExtraContext, invalidSetting } from '../../common/settings.js';
import { parseJson } from './json.js';
import { type PublicKey, readJwks } from './keys.js';

export interface Provider {
  name: string;
  issuer: string;
  jwksUri: string | undefined;
}

const URL_PATTERN = /^https?:\/\/[^\s/?#@]+(\/[^\s#]*)?$/;
/** A provider can list the same keys in another order in each answer. */
const OPTIONS = { persistent: true, unordered: true };
const KEY_SET = { ...OPTIONS, steady: { list: 'keys', id: 'kid' } };
const DISCOVERY = { ...OPTIONS, rarely: true };

/** Throws for a provider whose keys cannot be found. */
export function providersOf({ jwtProviders = {} }: ExtraContext): Provider[] {
  return Object.entries(jwtProviders).map(([name, { issuer, jwksUri }]) => {
    if (jwksUri === undefined && !URL_PATTERN.test(issuer)) {
      const fix = 'set jwksUri, because discovery needs an issuer that is a URL';
      throw invalidSetting(`jwtProviders.${name}.issuer`, issuer, fix);
    }
    return { name, issuer, jwksUri };
  });
}

/**
 * Undefined until the provider has answered. Throws for an answer without usable keys. The render then fails, and is
 * repeated with the last accepted answer.
 */
export function fetchKeys(http: HttpAccessor, provider: Provider): PublicKey[] | undefined {
  const text = provider.jwksUri === undefined ? fetchDiscovered(http, provider) : http.fetch(provider.jwksUri, KEY_SET);
  if (text === undefined) return undefined;
  const keys = parseOnce(readJwks, text);
  if ('cause' in keys) throw new Error(`the key set of the JWT provider ${provider.name} ${keys.cause}`);
  // Replicas must agree on the order, or a change of leader would reload.
  return sortBy(keys, ({ id }) => id ?? '');
}

/** If the provider names a new URL, the keys from the old one stay until the new one answers. */
function fetchDiscovered(http: HttpAccessor, provider: Provider): string | undefined {
  const url = discover(http, provider);
  return url === undefined ? undefined : http.fetch(url, { ...KEY_SET, document: `keys of ${provider.issuer}` });
}

function discover(http: HttpAccessor, { name, issuer }: Provider): string | undefined {
  const text = http.fetch(`${issuer.replace(/\/$/, '')}/.well-known/openid-configuration`, DISCOVERY);
  if (text === undefined) return undefined;
  const invalid = (cause: string): Error => new Error(`the discovery document of the JWT provider ${name} ${cause}`);
  const document = parseOnce(parseJson, text);
  if (!isMapping(document)) throw invalid('is not a JSON object');
  if (document['issuer'] !== issuer) throw invalid(`has the issuer ${quote(document['issuer'])}; set that one`);
  const url = document['jwks_uri'];
  if (typeof url !== 'string') throw invalid('has no jwks_uri');
  return url;
}
